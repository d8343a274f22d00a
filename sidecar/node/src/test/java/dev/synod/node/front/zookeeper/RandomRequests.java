package dev.synod.node.front.zookeeper;

import dev.synod.bytes.SeededRandom;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import org.apache.jute.Record;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.MultiOperationRecord;
import org.apache.zookeeper.Op;
import org.apache.zookeeper.data.ACL;
import org.apache.zookeeper.data.Id;
import org.apache.zookeeper.proto.AddWatchRequest;
import org.apache.zookeeper.proto.AuthPacket;
import org.apache.zookeeper.proto.CheckVersionRequest;
import org.apache.zookeeper.proto.CheckWatchesRequest;
import org.apache.zookeeper.proto.CreateRequest;
import org.apache.zookeeper.proto.CreateTTLRequest;
import org.apache.zookeeper.proto.DeleteRequest;
import org.apache.zookeeper.proto.ExistsRequest;
import org.apache.zookeeper.proto.GetACLRequest;
import org.apache.zookeeper.proto.GetAllChildrenNumberRequest;
import org.apache.zookeeper.proto.GetChildren2Request;
import org.apache.zookeeper.proto.GetChildrenRequest;
import org.apache.zookeeper.proto.GetDataRequest;
import org.apache.zookeeper.proto.GetEphemeralsRequest;
import org.apache.zookeeper.proto.ReconfigRequest;
import org.apache.zookeeper.proto.RemoveWatchesRequest;
import org.apache.zookeeper.proto.SetACLRequest;
import org.apache.zookeeper.proto.SetDataRequest;
import org.apache.zookeeper.proto.SetWatches;
import org.apache.zookeeper.proto.SetWatches2;
import org.apache.zookeeper.proto.SyncRequest;
import org.jspecify.annotations.Nullable;

/** Requests by seed, over so few paths that they meet, with a share of everything that is not valid. */
final class RandomRequests {
    /** How many requests ago a client that sets its watches again has seen the tree last. */
    private static final int AGE_MAX = 100;

    /** Sequential nodes that are deleted sooner or later; without others, there would be more and more. */
    private static final int SEQUENTIALS_MAX = 50;

    private static final int LARGE_BYTES = 20_000;

    /** A request with its number in the protocol. Watches are set again with an age instead of a zxid. */
    record Request(int opcode, @Nullable Record body) {
        @Override
        public String toString() {
            if (body instanceof MultiOperationRecord operations) {
                var text = new StringBuilder().append(opcode);
                operations.forEach(each -> text.append("; ").append(each.getType()).append(' ')
                        .append(each.toRequestRecord().toString().strip()));
                return text.toString();
            }
            return opcode + " " + String.valueOf(body).strip();
        }
    }

    private static final String ANNA = "anna:Wap/fLaD11BLJBT+7fkDcVxaT7c=";
    private static final List<ACL> OPEN = Collections.singletonList(acl(31, "world", "anyone"));
    private static final List<List<ACL>> ACLS = List.of(
            List.of(acl(31, "auth", "")),
            List.of(acl(1, "world", "anyone"), acl(31, "digest", ANNA)),
            List.of(acl(31, "digest", ANNA), acl(31, "digest", ANNA)),
            List.of(acl(15, "ip", "127.0.0.0/8")), List.of(acl(31, "ip", "10.0.0.1")),
            List.of(acl(5, "world", "anyone"), acl(16, "auth", "")),
            List.of(acl(27, "world", "anyone")), List.of(acl(23, "world", "anyone")),
            List.of(acl(0, "world", "anyone"), acl(30, "digest", ANNA)),
            List.of(), List.of(acl(31, "world", "nobody")), List.of(acl(31, "digest", "anna")),
            List.of(acl(31, "kerberos", "anna")), List.of(acl(31, "ip", "127.0.0.0/33")));
    private static final List<String> PATHS = List.of("/a", "/a", "/a/b", "/a/b", "/a/b/c", "/a/b/c/d", "/b",
            "/b/é€", "/a-b", "/a.b", "/e", "/e/child");
    private static final List<String> ODD = List.of("/", "/zookeeper", "/zookeeper/config", "a", "", "/a/",
            "//", "/a//b", "/a/../b", "/.", "/a/\0", "/a/\u0007", "/none/a", "/zookeeper/a", "/b/\uE000",
            "/b/ ", "/a/" + "long".repeat(200));

    private final SeededRandom random;
    private final List<String> sequentials = new ArrayList<>();

    RandomRequests(SeededRandom random) {
        this.random = random;
    }

    private static ACL acl(int permissions, String scheme, String id) {
        return new ACL(permissions, new Id(scheme, id));
    }

    /** Sequential nodes that exist, which later requests are about too. */
    void learn(List<String> paths) {
        sequentials.addAll(paths);
    }

    Request next() {
        if (sequentials.size() > SEQUENTIALS_MAX) {
            return new Request(Opcode.DELETE,
                    new DeleteRequest(sequentials.remove(random.below(sequentials.size())), -1));
        }
        return switch (random.below(20)) {
            case 0, 1, 2, 3 -> create();
            case 4, 5 -> new Request(Opcode.DELETE, new DeleteRequest(path(), version()));
            case 6, 7 -> new Request(Opcode.SET_DATA, new SetDataRequest(path(), data(), version()));
            case 8 -> random.chance(0.5)
                    ? new Request(Opcode.SET_ACL, new SetACLRequest(path(), acl(), version()))
                    : new Request(Opcode.GET_ACL, new GetACLRequest(path()));
            case 9, 10, 11 -> new Request(Opcode.MULTI, multi());
            case 12 -> new Request(Opcode.EXISTS, new ExistsRequest(path(), random.chance(0.5)));
            case 13 -> new Request(Opcode.GET_DATA, new GetDataRequest(path(), random.chance(0.5)));
            case 14 -> new Request(Opcode.GET_CHILDREN, new GetChildrenRequest(path(), random.chance(0.5)));
            case 15 ->
                    new Request(Opcode.GET_CHILDREN_2, new GetChildren2Request(path(), random.chance(0.5)));
            case 16 -> random.chance(0.5)
                    ? new Request(Opcode.GET_ALL_CHILDREN_NUMBER, new GetAllChildrenNumberRequest(path()))
                    : new Request(Opcode.GET_EPHEMERALS, new GetEphemeralsRequest(path()));
            case 17, 18 -> watch();
            default -> switch (random.below(6)) {
                case 0 -> new Request(Opcode.SYNC, new SyncRequest(path()));
                case 1 -> new Request(Opcode.WHO_AM_I, null);
                case 2 -> new Request(Opcode.PING, null);
                case 3 -> new Request(Opcode.RECONFIG, new ReconfigRequest("", "", "", -1));
                default -> new Request(Opcode.MULTI_READ, reads());
            };
        };
    }

    /** A request after which the server closes the connection. */
    Request fatal() {
        return switch (random.below(3)) {
            case 0 -> new Request(Opcode.CHECK, new CheckVersionRequest(path(), version()));
            case 1 -> new Request(Opcode.AUTH, new AuthPacket(0, "kerberos", new byte[3]));
            default -> new Request(99, null);
        };
    }

    private Request watch() {
        return switch (random.below(6)) {
            case 0, 1 -> new Request(Opcode.ADD_WATCH, new AddWatchRequest(path(), random.below(2)));
            case 2 -> new Request(Opcode.CHECK_WATCHES,
                    new CheckWatchesRequest(path(), 1 + random.below(5)));
            case 3 -> new Request(Opcode.REMOVE_WATCHES,
                    new RemoveWatchesRequest(path(), 1 + random.below(5)));
            case 4 -> new Request(Opcode.SET_WATCHES,
                    new SetWatches(random.below(AGE_MAX), paths(), paths(), paths()));
            default -> new Request(Opcode.SET_WATCHES_2,
                    new SetWatches2(random.below(AGE_MAX), paths(), paths(), paths(), paths(), paths()));
        };
    }

    private List<String> paths() {
        List<String> paths = new ArrayList<>();
        while (random.chance(0.4)) {
            paths.add(path());
        }
        return paths;
    }

    private Request create() {
        if (random.chance(0.1)) {
            return new Request(Opcode.CREATE, new CreateRequest("/e", data(), OPEN, 1));
        }
        return switch (random.below(4)) {
            case 0 -> new Request(Opcode.CREATE,
                    new CreateRequest(newPath(), data(), acl(), random.below(8) - 1));
            case 1 -> new Request(Opcode.CREATE_2,
                    new CreateRequest(newPath(), data(), acl(), random.below(4)));
            case 2 -> new Request(Opcode.CREATE_CONTAINER, new CreateRequest(newPath(), data(), acl(), 4));
            default -> new Request(Opcode.CREATE_TTL, new CreateTTLRequest(newPath(), data(), acl(),
                    5 + random.below(2), random.chance(0.8) ? 1_000_000_000L : random.below(2) * (1L << 40)));
        };
    }

    private MultiOperationRecord multi() {
        List<Op> operations = new ArrayList<>();
        while (random.chance(operations.isEmpty() ? 0.95 : 0.6)) {
            operations.add(switch (random.below(6)) {
                case 0, 1 -> Op.create(newPath(), data(), acl(), random.below(5));
                case 2 -> Op.create(newPath(), data(), acl(), CreateMode.PERSISTENT_WITH_TTL, 1_000_000_000L);
                case 3 -> Op.delete(path(), version());
                case 4 -> Op.setData(path(), data(), version());
                default -> Op.check(path(), version());
            });
        }
        return new MultiOperationRecord(operations);
    }

    private MultiOperationRecord reads() {
        List<Op> reads = new ArrayList<>();
        do {
            reads.add(random.chance(0.5) ? Op.getData(path()) : Op.getChildren(path()));
        } while (random.chance(0.5));
        return new MultiOperationRecord(reads);
    }

    /** The node {@code /e} is always ephemeral, so that requests for children below it are refused. */
    private String newPath() {
        String path = path();
        return path.equals("/e") ? "/e/child" : path;
    }

    private String path() {
        if (!sequentials.isEmpty() && random.chance(0.1)) {
            return sequentials.get(random.below(sequentials.size()));
        }
        return random.chance(0.1) ? ODD.get(random.below(ODD.size())) : PATHS.get(random.below(PATHS.size()));
    }

    private int version() {
        return random.chance(0.7) ? -1 : random.below(6) - 2;
    }

    private byte @Nullable [] data() {
        if (random.chance(0.1)) {
            return null;
        }
        byte[] data = new byte[random.chance(0.01) ? random.below(LARGE_BYTES) : random.below(5)];
        Arrays.fill(data, (byte) random.below(100));
        return data;
    }

    private List<ACL> acl() {
        return random.chance(0.85) ? OPEN : ACLS.get(random.below(ACLS.size()));
    }
}
