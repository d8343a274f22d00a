package dev.synod.cli.job;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.synod.cli.Run;
import dev.synod.node.AgentNode;
import dev.synod.node.core.Halt;
import dev.synod.node.core.StartException;
import dev.synod.node.settings.Setting;
import dev.synod.node.testing.LoopbackMember;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Deletes what removed namespaces have left, through an agent. */
@Tag("whole")
@Timeout(600)
final class JobPruneTest {
    /** A job with ten runs in 2020. */
    private static final String OLD = "synod-job 1\n@daily\tUTC\t3600\t1\tweb\t1577836800\t1577923200"
            + "\t0\t0\t0\t\t0\t0\t0\t" + ("\nSUCCEEDED\t1577836800\t0\t1\t17\t1577836800250\t31"
                    + "\tshop-backend-7d9c5b6f48-x2k4q\tSUCCEEDED\t0\t\t0\t0\t0\t0\t").repeat(10);

    @TempDir Path folder;

    private final List<String> halts = new CopyOnWriteArrayList<>();
    private LoopbackMember member;
    private AgentNode agent;

    @BeforeEach
    void start() throws StartException {
        Halt halt = (code, message, cause) -> halts.add(message);
        member = LoopbackMember
                .alone(LoopbackMember.settings(folder.resolve("volume"), "member", "127.0.0.1"), halt);
        agent = AgentNode.start(LoopbackMember.settings(folder.resolve("unused"), "agent", "127.0.0.1")
                .with(Setting.FORM, "agent").with(Setting.MEMBERS, member.address(Setting.LISTEN_PEERS))
                .with(Setting.NATIVE_SOCKET, folder.resolve("agent").toString()), halt);
    }

    @AfterEach
    void stop() {
        agent.close();
        member.close();
        assertThat(halts).isEmpty();
    }

    private String endpoint() {
        return "unix://" + folder.resolve("agent");
    }

    private Run ask(String line) {
        return Run.of((Object[]) ("--timeout 60s --endpoint " + endpoint() + " " + line).split(" ", -1));
    }

    private void put(String namespace, String prefix, int count, String text) {
        StoredValues.put(member,
                IntStream.range(0, count).mapToObj(i -> namespace + "/" + prefix + i).toList(), text);
    }

    @Test
    void onlyIdleJobsInTheScopeAreDeleted() {
        assertThat(ask("job run live --schedule @yearly --zone UTC --catch-up 8784h --once -- true").status())
                .isZero();
        for (int i = 0; i < 12; i++) {
            put("pr-" + i, "_synod-job/job-", 90, OLD);
        }
        put("default", "_synod-job/old-", 3, OLD);
        put("default", "_synod-job/invalid-", 1, "text");
        put("other", "value-", 1, OLD);
        assertThat(ask("job pause old-0").status()).isZero();

        assertThat(ask("job prune --idle 0s").status()).isEqualTo(64);
        assertThat(ask("job prune --idle 1h -A -n other").status()).isEqualTo(64);
        assertThat(ask("job prune --idle 999999h -A").err()).contains("deleted 0 of 1085 jobs");
        assertThat(ask("job prune job-89 --idle 1h -A --dry-run").out()).hasLineCount(13);
        assertThat(ask("job prune old-1 --idle 1h").out()).hasLineCount(2)
                .containsPattern("default +old-1 +2020-01-02T00:00:00Z");
        Run dry = ask("job prune --idle 1h -A --dry-run");
        Run real = ask("job prune --idle 1h -A");

        assertThat(real.out()).isEqualTo(dry.out());
        assertThat(real.err()).contains("so far", "deleted 1081 of 1084 jobs");
        assertThat(ask("job prune --idle 1h -A -o json").out()).contains("\"kept\": 3").doesNotContain("due");
        assertThat(ask("kv get value-0 -n other").status()).isZero();
    }

    @Test
    @Tag("long")
    void aStateThatThousandsOfNamespacesHaveFilledBecomesUsable() {
        assertThatThrownBy(() -> {
            for (int i = 0; i < 5_000; i++) {
                put("pr-" + i, "_synod-job/job-", 5, OLD);
            }
        }).hasMessageContaining("STATE_QUOTA");

        Run run = ask("job prune --idle 168h -A");

        assertThat(run.status()).as(run.err()).isZero();
        assertThat(run.out().lines().count()).isGreaterThan(1_900 * 5);
        assertThat(ask("job prune --idle 168h -A").err()).contains("deleted 0 of 0 jobs");
        put("shop", "value-", 100, OLD);
    }
}
