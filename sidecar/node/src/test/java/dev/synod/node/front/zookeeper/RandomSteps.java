package dev.synod.node.front.zookeeper;

import dev.synod.bytes.SeededRandom;
import dev.synod.node.front.zookeeper.RandomRequests.Request;
import java.util.ArrayList;
import java.util.List;

/** What several clients do one after the other, by seed. */
final class RandomSteps {
    static final int CLIENTS = 3;
    private static final int REQUESTS_MAX = 64;

    private static final List<String> CREDENTIALS = List.of("anna:secret", "bert:secret", "super:secret");

    /** What one client does while the others wait. */
    sealed interface Step {
        int client();
    }

    /** Sends requests without waiting for answers. */
    record Ask(int client, List<Request> requests) implements Step {}

    /** Proves who it is. */
    record Prove(int client, String credentials) implements Step {}

    /** Sends a request that ends its connection, and continues the session on another connection. */
    record Fail(int client, Request request) implements Step {}

    /**
     * Continues its session on another connection.
     *
     * @param closes whether it closes the first connection, and does not leave this to the server
     * @param errs whether it first tries with a wrong password
     */
    record Resume(int client, boolean closes, boolean errs) implements Step {}

    /** Ends its session. Another client takes its place. */
    record End(int client) implements Step {}

    private final SeededRandom random;
    private final RandomRequests requests;

    RandomSteps(SeededRandom random, RandomRequests requests) {
        this.random = random;
        this.requests = requests;
    }

    /** The next step, with at most {@code requestsMax} requests. */
    Step next(int requestsMax) {
        int client = random.below(CLIENTS);
        return switch (random.below(50)) {
            case 0 -> new End(client);
            case 1 -> {
                boolean closes = random.chance(0.5);
                yield new Resume(client, closes, closes && random.chance(0.3));
            }
            case 2 -> new Prove(client, CREDENTIALS.get(random.below(CREDENTIALS.size())));
            case 3 -> new Fail(client, requests.fatal());
            default -> new Ask(client, several(Math.min(requestsMax, 1 + random.below(REQUESTS_MAX))));
        };
    }

    private List<Request> several(int count) {
        List<Request> several = new ArrayList<>();
        while (several.size() < count) {
            Request next = requests.next();
            if (KnownDifferences.contain(next)) {
                continue;
            }
            several.add(next);
            if (next.opcode() == Opcode.SET_ACL) {
                break; // ZooKeeper may look at the previous list for requests that follow at once
            }
        }
        return several;
    }
}
