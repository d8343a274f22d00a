package dev.synod.simulation.reference;

import dev.synod.bytes.Bytes;
import dev.synod.bytes.SeededRandom;
import dev.synod.state.tree.Acl;
import dev.synod.state.tree.Acls;
import dev.synod.state.tree.AuthId;
import dev.synod.state.tree.TreeOperation;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Transactions by seed, over so few paths that they meet, with a share of everything that is not valid. */
final class RandomOperations {
    static final List<AuthId> ANNA = List.of(new AuthId("digest", "anna:x"));
    static final List<AuthId> BOTH = List.of(new AuthId("ip", "10.0.0.1"),
            new AuthId("digest", "anna:x"), new AuthId("digest", "ben:y"));
    private static final List<List<AuthId>> CLIENTS = List.of(List.of(), List.of(), ANNA, BOTH,
            List.of(new AuthId(AuthId.SUPER, "")));

    private static final List<String> PATHS = List.of("/a", "/a", "/a/b", "/a/b", "/a/b/c", "/a/b/c/d", "/b",
            "/b/é€", "/b/..a", "/a-b", "/", "/zookeeper", "/zookeeper/config", "/zookeeper/quota/a");
    private static final List<String> WRONG = List.of("", "a", "/a/", "//", "/a//b", "/a/../b", "/.", "/a/\0",
            "/a/\u0007", "/a\uFFFD", "/a/\uE000", "/none/a");

    private static final List<List<Acl>> ACLS = List.of(
            List.of(new Acl(Acl.ALL, "auth", "")),
            List.of(new Acl(Acl.READ | Acl.CREATE, "world", "anyone"), new Acl(Acl.ALL, "digest", "anna:x")),
            List.of(new Acl(Acl.ALL, "digest", "ben:y"), new Acl(Acl.ALL, "digest", "ben:y")),
            List.of(new Acl(Acl.ALL, "world", "anyone"), new Acl(Acl.ALL, "world", "anyone")),
            List.of(), List.of(new Acl(Acl.ALL, "world", "nobody")),
            List.of(new Acl(Acl.ALL, "digest", "ben")),
            List.of(new Acl(Acl.ALL, "kerberos", "ben")));

    private final SeededRandom random;

    RandomOperations(SeededRandom random) {
        this.random = random;
    }

    List<AuthId> client() {
        return pick(CLIENTS);
    }

    String path() {
        return pick(random.chance(0.04) ? WRONG : PATHS);
    }

    List<TreeOperation> transaction() {
        List<TreeOperation> operations = new ArrayList<>();
        do {
            operations.add(operation());
        } while (random.chance(0.3));
        return operations;
    }

    private TreeOperation operation() {
        return switch (random.below(12)) {
            case 0, 1, 2, 3, 4 -> create();
            case 5, 6, 7 -> new TreeOperation.Delete(path(), version());
            case 8, 9 -> new TreeOperation.SetData(path(), data(), version());
            case 10 -> new TreeOperation.SetAcl(path(), acl(), version());
            default -> new TreeOperation.Check(path(), version());
        };
    }

    private TreeOperation create() {
        int flags = random.chance(0.5) ? 0 : random.below(8);
        long ttlMillis = flags == 5 || flags == 6 ? random.below(20) * 100L : -1;
        boolean nameless = flags == 2 && random.chance(0.3);
        return new TreeOperation.Create(nameless ? "/a/" : path(), data(), acl(), flags,
                random.chance(0.02) ? 7 : ttlMillis);
    }

    private int version() {
        return random.chance(0.7) ? TreeOperation.ANY_VERSION : random.below(4);
    }

    private @Nullable Bytes data() {
        return random.chance(0.1) ? null : Bytes.of(new byte[random.below(5)]);
    }

    private List<Acl> acl() {
        return random.chance(0.85) ? Acls.OPEN : pick(ACLS);
    }

    private <T> T pick(List<T> list) {
        return list.get(random.below(list.size()));
    }
}
