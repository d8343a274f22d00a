package dev.synod.node.agent;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.synod.node.front.grpc.ServedCoordinator;
import dev.synod.node.socket.Sockets;
import io.grpc.health.v1.HealthCheckResponse.ServingStatus;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class UpstreamTest {
    /** Provides the event loop. */
    private final ServedCoordinator served = new ServedCoordinator(Sockets.NIO);
    private final ScriptedMember member = new ScriptedMember(served.group());
    /** Look-ups that wait until the test lets them continue. */
    private final LinkedBlockingQueue<CompletableFuture<Boolean>> lookUps = new LinkedBlockingQueue<>();
    private final List<String> warnings = new CopyOnWriteArrayList<>();
    /** The only name that has an address. */
    private volatile String resolvable = "first";
    private Upstream upstream;

    @BeforeEach
    void open() {
        int port = member.address().getPort();
        upstream = new Upstream(
                List.of(InetSocketAddress.createUnresolved("first", port),
                        InetSocketAddress.createUnresolved("second", port)),
                this::addresses, () -> null, served.loop(), () -> {}, warnings::add);
        served.coordinator.play(upstream::begin);
    }

    private InetAddress[] addresses(String name) {
        if (name.equals("first")) {
            var lookUp = new CompletableFuture<Boolean>();
            lookUps.add(lookUp);
            lookUp.join();
        }
        return name.equals(resolvable)
                ? new InetAddress[] {InetAddress.getLoopbackAddress()}
                : new InetAddress[0];
    }

    @AfterEach
    void close() {
        served.coordinator.play(upstream::close);
        member.close();
        served.close();
        assertThat(served.defects()).isEmpty();
    }

    private CompletableFuture<Boolean> lookUp() throws InterruptedException {
        CompletableFuture<Boolean> next = lookUps.poll(10, TimeUnit.SECONDS);
        assertThat(next).as("a look-up within 10 s").isNotNull();
        return next;
    }

    private static void find(CompletableFuture<Boolean> lookUp) {
        lookUp.complete(true);
    }

    private boolean connected() {
        return CompletableFuture.supplyAsync(() -> upstream.current() != null, served.group()).join();
    }

    @Test
    void aLookUpThatHungUntilAnotherWasMadeLeavesNoConnectionBehind() throws Exception {
        find(lookUp());
        ScriptedMember.Watch taken = member.watch();
        taken.say(ServingStatus.SERVING);
        await().until(this::connected);
        taken.say(ServingStatus.NOT_SERVING);
        CompletableFuture<Boolean> hung = lookUp();
        taken.say(ServingStatus.SERVING);
        await().until(this::connected);
        taken.say(ServingStatus.NOT_SERVING);
        find(lookUp());
        ScriptedMember.Watch tried = member.watch();

        find(hung);

        tried.awaitGone();
    }

    @Test
    @Tag("long") // waits for the growing pauses between rounds
    void eachOutageIsLoggedOnceWhicheverMemberWasTriedLast() throws Exception {
        failRoundsUntilWarning(1);
        failRound("second");
        assertThat(warnings).singleElement().asString().contains("first:", "it is not ready");

        find(lookUp());
        ScriptedMember.Watch used = member.watch();
        used.say(ServingStatus.SERVING);
        await().until(this::connected);
        used.say(ServingStatus.NOT_SERVING);

        failRoundsUntilWarning(2);
    }

    private void failRoundsUntilWarning(int number) throws Exception {
        for (int round = 0; round < 10 && warnings.size() < number; round++) {
            failRound("first");
        }
        assertThat(warnings).hasSize(number);
    }

    /** Runs a round in which only {@code name} has an address, and its member is not ready. */
    private void failRound(String name) throws Exception {
        CompletableFuture<Boolean> lookUp = lookUp();
        resolvable = name;
        find(lookUp);
        ScriptedMember.Watch tried = member.watch();
        tried.say(ServingStatus.NOT_SERVING);
        tried.awaitGone();
        assertThat(connected()).isFalse(); // also waits until the event loop has ended the round
    }
}
