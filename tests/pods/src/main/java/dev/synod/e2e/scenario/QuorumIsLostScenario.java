package dev.synod.e2e.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import dev.synod.crd.Annotations;
import dev.synod.crd.CoordinationClusterStatus.Truth;
import dev.synod.e2e.kubernetes.ClusterUnderTest;
import dev.synod.e2e.kubernetes.Examples;
import dev.synod.e2e.kubernetes.Scenario;
import dev.synod.e2e.kubernetes.Waiting;
import io.fabric8.kubernetes.api.model.SecretBuilder;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Base64;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Two of three volumes are lost permanently. The volumes are encrypted. */
@Tag(Scenario.LONG)
@Order(1)
final class QuorumIsLostScenario extends Scenario {
    private static final Duration UNTOUCHED = Duration.ofSeconds(FULL ? 600 : 30);
    private static final String KEY = "lost-key";

    private static String randomKey() {
        byte[] key = new byte[32];
        new SecureRandom().nextBytes(key);
        return Base64.getEncoder().encodeToString(key);
    }

    @Test
    void nothingIsChangedUntilAUserSelectsTheMemberToRecoverFrom() throws InterruptedException {
        ClusterUnderTest cluster = cluster("lost", 3);
        stage().client().resource(new SecretBuilder()
                .withNewMetadata().withName(KEY).withNamespace(stage().namespace()).endMetadata()
                .addToStringData("key", randomKey()).build()).create();
        cluster.create(3, "storage: {encryptionKeySecret: " + KEY + "}");
        cluster.awaitReady(3);
        // The leader has all acknowledged writes, and remains the leader after the loss of one other member.
        String survivor = cluster.leader();
        long lostAt = new Examples(stage()).revision(survivor);
        String id = cluster.memberIds().get(survivor);
        List<String> gone = Stream.of("lost-0", "lost-1", "lost-2")
                .filter(pod -> !pod.equals(survivor)).toList();
        gone.forEach(cluster::deleteVolume);
        figure("reported", Waiting.until("the loss to be reported", Duration.ofMinutes(3),
                () -> cluster.is("Available", Truth.False)
                        && cluster.why("Available").startsWith("QuorumLost"),
                () -> cluster.described() + cluster.why("Available")));
        int before = cluster.takenDown().size();
        Thread.sleep(UNTOUCHED.toMillis()); // the scenario needs this time to show that nothing happens
        assertThat(cluster.takenDown()).as("pods that the operator has deleted").hasSize(before);
        assertThat(cluster.memberIds()).containsEntry(survivor, id);
        assertThat(cluster.is("Available", Truth.False)).isTrue();

        gone.forEach(cluster::announceRecovery);
        cluster.annotate(Annotations.RECOVER_FROM, id);
        figure("to ready, recovered", cluster.awaitReady(3));
        assertThat(new Examples(stage()).revision("lost-0")).as("from the clock, and not ahead of it")
                .isBetween(lostAt + 60_000_000, ChronoUnit.MICROS.between(Instant.EPOCH, Instant.now()));
        measureFromHere();
        judge(cluster);
    }
}
