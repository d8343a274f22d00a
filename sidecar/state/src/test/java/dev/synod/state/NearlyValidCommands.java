package dev.synod.state;

import dev.synod.bytes.Bytes;
import dev.synod.bytes.SeededRandom;
import dev.synod.state.tree.Acl;
import dev.synod.state.tree.Acls;
import dev.synod.state.tree.AuthId;
import dev.synod.state.tree.Lifetime;
import dev.synod.state.tree.Tree;
import dev.synod.state.tree.TreeCommand;
import dev.synod.state.tree.TreeElement;
import dev.synod.state.tree.TreeImport;
import dev.synod.state.tree.TreeNode;
import dev.synod.state.tree.TreeOperation;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Random commands of all types, many of them with extreme numbers, long names or damaged bytes. */
final class NearlyValidCommands {
    private static final List<Long> EXTREMES =
            List.of(0L, 1L, -1L, Long.MAX_VALUE, Long.MAX_VALUE - 1, Long.MIN_VALUE, 1L << 31, 1L << 40);
    private static final List<Acl> DIGEST = List.of(new Acl(Acl.ALL, "digest", "anna:x"));
    private static final List<List<Acl>> ACLS = List.of(Acls.OPEN, DIGEST, List.of(),
            List.of(new Acl(Acl.ALL, "auth", "")), List.of(new Acl(-1, "ip", "10.0.0.0/8")),
            List.of(new Acl(Acl.ALL, "ip", "::1/129")), List.of(new Acl(Acl.READ, "world", "anyone")));
    private static final List<List<AuthId>> CLIENTS = List.of(List.of(),
            List.of(new AuthId("digest", "anna:x"), new AuthId("ip", "10.1.1.1")),
            List.of(new AuthId(AuthId.SUPER, "")));
    private static final List<String> PATHS =
            List.of("/", "/a", "/a/b", "/a/b/c", "/b", "/" + "x".repeat(2_040),
                    "/a/" + "\u20ac".repeat(1_300), "/a/" + "y".repeat(4_090), "/" + "z".repeat(4_095), "",
                    "a", "/a/",
                    "//", "/..", "/zookeeper", "/zookeeper/quota", "/zookeeper/a", "/a\0", "/\ud83d\ude00");

    private final SeededRandom random;
    private final RandomCommands others;

    NearlyValidCommands(SeededRandom random) {
        this.random = random;
        this.others = new RandomCommands(random.child("others"));
    }

    /** An encoded command, which may be invalid. */
    Bytes next(StateMachine state) {
        Bytes command = CommandCodec.encode(switch (random.below(12)) {
            case 0, 1, 2, 3 -> change(state);
            case 4 -> new TreeCommand.ImportTree(imported(state)).asCommand();
            case 5 -> new TreeCommand.PlantTree(new TreeImport(revision(state), deleted(), elements(state)))
                    .asCommand();
            case 6 -> random.chance(0.5)
                    ? new TreeCommand.SetTreeClock(random.nextLong() >>> 1).asCommand()
                    : new TreeCommand.PruneTree(oneOf(PATHS), revision(state)).asCommand();
            default -> others.next(state);
        });
        return random.chance(0.2) ? damaged(command) : command;
    }

    private Bytes damaged(Bytes command) {
        byte[] bytes = command.array().clone();
        if (random.chance(0.5)) {
            bytes[random.below(bytes.length)] = (byte) random.nextLong();
        } else {
            long number = extreme();
            int at = 1 + random.below(bytes.length);
            for (int i = at; i < Math.min(bytes.length, at + Long.BYTES); i++) {
                bytes[i] = (byte) (number >> Byte.SIZE * (i - at));
            }
        }
        return Bytes.of(bytes);
    }

    private Command change(StateMachine state) {
        List<Session> sessions = state.sessions();
        if (sessions.isEmpty()) {
            return others.next(state);
        }
        Session session = sessions.get(random.below(sessions.size()));
        long number = Tree.of(state).lastWrite(session.id(), session.attachGeneration()) + 1;
        return new TreeCommand.ChangeTree(session.id(), session.attachGeneration(), number, oneOf(CLIENTS),
                some(() -> some(this::operation))).asCommand();
    }

    private TreeOperation operation() {
        String path = oneOf(PATHS);
        int version = random.chance(0.7) ? TreeOperation.ANY_VERSION : (int) extreme();
        return switch (random.below(8)) {
            case 0 -> new TreeOperation.Delete(path, version);
            case 1 -> new TreeOperation.SetData(path, data(), version);
            case 2 -> new TreeOperation.SetAcl(path, acl(), version);
            case 3 -> new TreeOperation.Check(path, version);
            default -> {
                int flags = random.below(8);
                yield new TreeOperation.Create(path, data(), acl(), flags,
                        flags == 5 || flags == 6
                                ? 1 + random.below(1_000)
                                : random.chance(0.95) ? -1 : extreme());
            }
        };
    }

    private TreeImport imported(StateMachine state) {
        long revision = revision(state);
        List<TreeElement> elements = elements(state);
        List<String> deleted = deleted();
        List<TreeImport.Known> known = new ArrayList<>();
        for (String path : PATHS) {
            TreeNode node = Tree.of(state).find(path);
            if (node != null && random.chance(0.9)) {
                known.add(new TreeImport.Known(path, node.stat().aclVersion()));
            }
        }
        return new TreeImport(revision, Math.max(1, Tree.of(state).nextImport(revision)), known, deleted,
                elements);
    }

    private List<String> deleted() {
        return random.chance(0.7) ? List.of() : some(() -> oneOf(PATHS));
    }

    private List<TreeElement> elements(StateMachine state) {
        return some(() -> {
            String path = oneOf(PATHS);
            int slash = path.lastIndexOf('/');
            String parent = slash <= 0 ? "/" : path.substring(0, slash);
            return switch (random.below(12)) {
                case 0, 1, 2 -> new TreeElement.OfFamily(path, (int) extreme(), extreme());
                case 3 -> new TreeElement.OfStream(1, extreme(), extreme());
                default -> new TreeElement.OfNode(path.equals("/") ? "" : parent, path.substring(slash + 1),
                        data(), acl(), extreme(), revision(state), extreme(), extreme(), (int) extreme(),
                        (int) extreme(), Lifetime.values()[random.below(Lifetime.values().length)],
                        random.chance(0.5) ? 0 : extreme());
            };
        });
    }

    private long revision(StateMachine state) {
        return random.chance(0.8) ? state.revision() : extreme();
    }

    private List<Acl> acl() {
        return random.chance(0.8) ? Acls.OPEN : oneOf(ACLS);
    }

    private @Nullable Bytes data() {
        return random.chance(0.2) ? null : Bytes.of(new byte[random.chance(0.95) ? 3 : 20_000]);
    }

    private long extreme() {
        return oneOf(EXTREMES);
    }

    private <T> T oneOf(List<T> list) {
        return list.get(random.below(list.size()));
    }

    private <T> List<T> some(Supplier<T> source) {
        List<T> some = new ArrayList<>();
        do {
            some.add(source.get());
        } while (random.chance(0.4));
        return some;
    }
}
