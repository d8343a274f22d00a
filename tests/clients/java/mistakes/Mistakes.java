import dev.synod.client.*;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** The program for tests/clients/mistakes.txt. The runner replaces row 0 with those of the table. */
public final class Mistakes {
    private static final Coordination c = Coordination.builder().ttl(Duration.ofSeconds(60)).connect();
    private static final Values v = c.values();
    private static final Group rooms = c.group("rooms").shards(1);

    private interface Call {
        void run(String key) throws Exception;
    }

    private static long revision(String key) {
        return v.get(key).orElseThrow().modRevision();
    }

    private static void row(int number, Call call) {
        String outcome = "silent";
        try {
            call.run("row-%04d".formatted(number));
        } catch (CoordinationException | IllegalArgumentException | IllegalStateException
                | NullPointerException e) {
            outcome = "error " + e;
        } catch (Exception e) {
            outcome = "crash " + e;
        }
        System.out.println("row " + number + " " + outcome);
    }

    public static void main(String[] arguments) throws Exception {
        var elected = new CompletableFuture<Leadership>();
        try (c;
                LockHandle hold = c.lock("lock").acquire();
                LockSet set = c.lockAll(List.of("set")).acquire();
                Registration registration = v.register("registered", Value.EMPTY);
                Candidacy candidacy = c.election("election").candidate("one").start(new LeadershipListener() {
                    @Override
                    public void onElected(Leadership leadership) {
                        elected.complete(leadership);
                    }

                    @Override
                    public void onDeposed(Leadership leadership, Loss why) {}
                })) {
            elected.get();
            rooms.start(Shard::awaitSignal);
            row(0, key -> v.get(key));
        }
    }
}
