package dev.synod.node.leader;

import static org.assertj.core.api.Assertions.assertThat;

import dev.synod.node.leader.Exchange.Ending;
import dev.synod.node.leader.Player.Received;
import java.net.Socket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

/**
 * Plays each {@link Exchange} directly and through both routes, and compares what each side has received.
 * {@code -Dsynod.seed=N} sets the first seed.
 */
@Tag("slow")
@EnabledOnOs(value = OS.LINUX, disabledReason = "other kernels drop received bytes at a reset")
final class RandomExchangesTest {
    private static final long FIRST_SEED = Long.getLong("synod.seed", 0);
    private static final int SEEDS_AT_ONCE = 80;
    /** Longer than a route waits for a former leader, and than a closed connection lingers. */
    private static final Duration STALL = Duration.ofSeconds(3);

    private enum Way {
        DIRECT, LEADER, STANDBY
    }

    private record Outcome(Received byClient, Received byServer) {}

    @Test
    void bothSidesReceiveWhatTheyWouldReceiveDirectly() throws Exception {
        assertThat(differencesFrom(FIRST_SEED)).isEmpty();
    }

    @Test
    @Tag("long")
    void theSameHoldsForManySeeds() throws Exception {
        for (long round = 1; round <= 25; round++) {
            assertThat(differencesFrom(FIRST_SEED + round * SEEDS_AT_ONCE)).isEmpty();
        }
    }

    private static List<String> differencesFrom(long firstSeed) throws Exception {
        List<String> differences = new ArrayList<>();
        for (Future<List<String>> each : LongStream.range(firstSeed, firstSeed + SEEDS_AT_ONCE)
                .mapToObj(seed -> Player.start(() -> differences(seed))).toList()) {
            differences.addAll(each.get());
        }
        return differences;
    }

    private static List<String> differences(long seed) throws Exception {
        Exchange exchange = Exchange.of(seed);
        Outcome direct = play(seed, exchange, Way.DIRECT);
        List<String> differences = new ArrayList<>();
        for (Way way : List.of(Way.LEADER, Way.STANDBY)) {
            Outcome routed = play(seed, exchange, way);
            if (!routed.byClient.equals(direct.byClient)
                    || !isSameForServer(exchange, routed.byServer, direct.byServer)) {
                differences.add("seed %s, %s: %s, but directly %s; %s"
                        .formatted(seed, way, routed, direct, exchange));
            }
        }
        return differences;
    }

    /** A drain ends the connection to the server in its own way, and at once if the server has ended. */
    private static boolean isSameForServer(Exchange exchange, Received routed, Received direct) {
        if (!exchange.hasHandover()) {
            return routed.equals(direct);
        }
        if (routed.bytes() == direct.bytes()) {
            return routed.checksum() == direct.checksum();
        }
        return exchange.server().ending() == Ending.CLOSES_OUTPUT && routed.end() == Player.End.RESET
                && routed.bytes() >= exchange.server().beginsAfter();
    }

    private static Outcome play(long seed, Exchange exchange, Way way) throws Exception {
        try (var leader = new TestPod(2, TestPod.LONG, TestPod.LONG);
                var standby = new TestPod(2, TestPod.LONG, TestPod.LONG)) {
            standby.token = 0;
            standby.follow(leader.announcement(1));
            Socket socket = switch (way) {
                case DIRECT -> leader.connectToApplication();
                case LEADER -> leader.connectToRoute(0);
                case STANDBY -> standby.connectToRoute(0);
            };
            var begun = new CompletableFuture<Void>();
            var client = new Player(exchange.client(), socket, () -> begun.complete(null));
            var server = new Player(exchange.server(), leader.accept(0), () -> begun.complete(null));
            CompletableFuture<Void> elected = begun.thenCompose(_ -> {
                client.stall(way == Way.STANDBY ? STALL : Duration.ZERO);
                CompletableFuture<Void> drained = leader.drain(TestPod.LONG);
                standby.run(standby.route::leaveLeader);
                return drained;
            }).thenRunAsync(() -> standby.route.follow(null), standby.loop);

            Future<Received> byClient = Player.start(() -> client.play(server));
            Future<Received> byServer = Player.start(() -> server.play(client));
            var outcome = new Outcome(byClient.get(), byServer.get());
            if (begun.isDone()) {
                elected.orTimeout(1, TimeUnit.MINUTES).get();
            }
            return outcome;
        } catch (ExecutionException e) {
            throw new AssertionError("seed %s, %s: %s does not end".formatted(seed, way, exchange), e);
        }
    }
}
