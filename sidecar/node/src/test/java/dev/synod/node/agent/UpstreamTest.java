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
        resolvable = "second";
        find(lookUp());
        ScriptedMember.Watch tried = member.watch();

        find(hung);
        taken.say(ServingStatus.SERVING);

        tried.awaitGone();
    }

    @Test
    void aMemberThatAnswersAfterItsTurnIsUsedWithoutAnotherConnection() throws Exception {
        find(lookUp());
        ScriptedMember.Watch slow = member.watch();
        find(lookUp());
        lookUp(); // the second round has ended

        slow.say(ServingStatus.SERVING);

        await().until(this::connected);
    }

    @Test
    void aMemberThatWasNotReadyIsUsedAsSoonAsItIs() throws Exception {
        find(lookUp());
        ScriptedMember.Watch electing = member.watch();
        electing.say(ServingStatus.NOT_SERVING);
        lookUp();

        electing.say(ServingStatus.SERVING);

        await().until(this::connected);
    }

    @Test
    void aStarvedMemberGetsFewerCallsAndIsUsedAgainWithoutAnotherConnection() throws Exception {
        CompletableFuture<Boolean> answers = member.starve();
        find(lookUp());
        member.watch().say(ServingStatus.SERVING);
        lookUp(); // the link is silent, and this round never finds another member
        assertThat(connected()).isFalse();

        answers.complete(true);

        await().until(this::connected);
        assertThat(callsMax()).isLessThan(CallWindow.CALLS_MAX);
        await().until(() -> callsMax() == CallWindow.CALLS_MAX);
    }

    private int callsMax() {
        return CompletableFuture.supplyAsync(upstream::callsMax, served.group()).join();
    }

    @Test
    @Tag("long") // waits for the growing pauses between rounds
    void eachOutageIsLoggedOnceWhicheverMemberWasTriedLast() throws Exception {
        find(lookUp());
        ScriptedMember.Watch first = member.watch();
        first.say(ServingStatus.NOT_SERVING);
        CompletableFuture<Boolean> next = failRoundsUntilWarning(1);
        resolvable = "second";
        find(next);
        member.watch().say(ServingStatus.NOT_SERVING);
        next = lookUp();
        assertThat(warnings).singleElement().asString().contains("first:", "it is not ready");

        resolvable = "first";
        first.say(ServingStatus.SERVING);
        await().until(this::connected);
        find(next);
        first.say(ServingStatus.NOT_SERVING);

        failRoundsUntilWarning(2);
    }

    /** Returns the look-up of the round after the warning. */
    private CompletableFuture<Boolean> failRoundsUntilWarning(int number) throws Exception {
        CompletableFuture<Boolean> next = lookUp();
        for (int round = 0; round < 10 && warnings.size() < number; round++) {
            find(next);
            next = lookUp();
        }
        assertThat(warnings).hasSize(number);
        return next;
    }
}
