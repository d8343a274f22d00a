package dev.synod.node.front.zookeeper;

import dev.synod.node.front.zookeeper.RandomRequests.Request;
import dev.synod.state.tree.ErrorCode;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.apache.jute.Record;
import org.apache.zookeeper.MultiResponse;
import org.apache.zookeeper.OpResult;
import org.apache.zookeeper.data.Stat;
import org.apache.zookeeper.proto.Create2Response;
import org.apache.zookeeper.proto.CreateResponse;
import org.apache.zookeeper.proto.ErrorResponse;
import org.apache.zookeeper.proto.ExistsResponse;
import org.apache.zookeeper.proto.GetACLResponse;
import org.apache.zookeeper.proto.GetAllChildrenNumberResponse;
import org.apache.zookeeper.proto.GetChildren2Response;
import org.apache.zookeeper.proto.GetChildrenResponse;
import org.apache.zookeeper.proto.GetDataResponse;
import org.apache.zookeeper.proto.GetEphemeralsResponse;
import org.apache.zookeeper.proto.SetACLResponse;
import org.apache.zookeeper.proto.SetDataResponse;
import org.apache.zookeeper.proto.SyncResponse;
import org.apache.zookeeper.proto.WatcherEvent;
import org.apache.zookeeper.proto.WhoAmIResponse;
import org.jspecify.annotations.Nullable;

/**
 * The answers of one server as texts that can be compared with those of another. A zxid becomes the request
 * that caused it, and a session the number of its client. Of the times, only what is equal at both is shown.
 */
final class ShownAnswers {
    /** An answer without its xid, which is checked already. */
    record Answer(Request request, int error, long zxid, @Nullable Record body, int bytesLeft) {}

    /** What stands for the end of a session; its nodes are deleted in any order. */
    static final String END = "end of a session";

    private final TreeMap<Long, String> changes = new TreeMap<>(Map.of(0L, "the start"));
    private final Map<Long, String> owners = new HashMap<>(Map.of(0L, "nobody"));

    private List<String> sequentials = new ArrayList<>();

    void client(long session, int number) {
        owners.put(session, "client " + number);
    }

    /** A session with ephemeral nodes ended. */
    void end(long zxid, int number) {
        changes.put(zxid, END + " before request " + number);
    }

    /** Reads an answer. What it changed has to be known before answers and notifications are shown. */
    Answer read(int number, Request request, RawClient.Reply reply) throws IOException {
        Record body = reply.header().getErr() == 0 ? bodyOf(request.opcode()) : null;
        if (body != null) {
            body.deserialize(reply.body(), "");
        }
        if (reply.header().getErr() == 0 && changes(request.opcode(), body)) {
            changes.put(reply.header().getZxid(), "request " + number);
        }
        if (body instanceof CreateResponse created && created.getPath().matches(".*\\d{10}")) {
            sequentials.add(created.getPath());
        }
        return new Answer(request, reply.header().getErr(), reply.header().getZxid(), body,
                reply.bytes().available());
    }

    /** The paths of new sequential nodes since the last call. */
    List<String> takeSequentials() {
        List<String> taken = sequentials;
        sequentials = new ArrayList<>();
        return taken;
    }

    private static @Nullable Record bodyOf(int opcode) {
        return switch (opcode) {
            case Opcode.CREATE -> new CreateResponse();
            case Opcode.CREATE_2, Opcode.CREATE_CONTAINER, Opcode.CREATE_TTL -> new Create2Response();
            case Opcode.SET_DATA -> new SetDataResponse();
            case Opcode.SET_ACL -> new SetACLResponse();
            case Opcode.EXISTS -> new ExistsResponse();
            case Opcode.GET_DATA -> new GetDataResponse();
            case Opcode.GET_CHILDREN -> new GetChildrenResponse();
            case Opcode.GET_CHILDREN_2 -> new GetChildren2Response();
            case Opcode.GET_ACL -> new GetACLResponse();
            case Opcode.GET_ALL_CHILDREN_NUMBER -> new GetAllChildrenNumberResponse();
            case Opcode.GET_EPHEMERALS -> new GetEphemeralsResponse();
            case Opcode.WHO_AM_I -> new WhoAmIResponse();
            case Opcode.SYNC -> new SyncResponse();
            case Opcode.ADD_WATCH -> new ErrorResponse();
            case Opcode.MULTI, Opcode.MULTI_READ -> new MultiResponse();
            default -> null;
        };
    }

    private static boolean changes(int opcode, @Nullable Record body) {
        return switch (opcode) {
            case Opcode.CREATE, Opcode.CREATE_2, Opcode.CREATE_CONTAINER, Opcode.CREATE_TTL, Opcode.DELETE,
                    Opcode.SET_DATA, Opcode.SET_ACL -> true;
            case Opcode.MULTI -> {
                boolean changed = false;
                for (OpResult result : (MultiResponse) Objects.requireNonNull(body)) {
                    changed |= !(result instanceof OpResult.CheckResult
                            || result instanceof OpResult.ErrorResult);
                }
                yield changed;
            }
            default -> false;
        };
    }

    /** The request that caused a notification; null for one that a client missed before. */
    @Nullable
    String causeOf(long zxid) {
        return changes.get(zxid);
    }

    String show(long zxid, WatcherEvent event) {
        return "event " + event.getType() + " " + event.getPath() + " state " + event.getState() + " by "
                + changes.get(zxid);
    }

    String show(Answer answer) {
        if (answer.error() == ErrorCode.UNIMPLEMENTED.number()
                || answer.error() == ErrorCode.AUTH_FAILED.number()) {
            return "error " + answer.error(); // ZooKeeper shows no state before it closes the connection
        }
        String state = " after " + changes.floorEntry(answer.zxid()).getValue();
        String left = answer.bytesLeft() == 0 ? "" : " and " + answer.bytesLeft() + " more bytes";
        return answer.error() == 0 ? show(answer.body()) + left + state : "error " + answer.error() + state;
    }

    private String show(@Nullable Record body) {
        return switch (body) {
            case CreateResponse r -> r.getPath();
            case Create2Response r -> r.getPath() + show(r.getStat());
            case SetDataResponse r -> show(r.getStat());
            case SetACLResponse r -> show(r.getStat());
            case ExistsResponse r -> show(r.getStat());
            case GetDataResponse r -> Arrays.toString(r.getData()) + show(r.getStat());
            case GetChildrenResponse r -> sorted(r.getChildren());
            case GetChildren2Response r -> sorted(r.getChildren()) + show(r.getStat());
            case GetACLResponse r ->
                    sorted(r.getAcl().stream().map(acl -> acl.toString().strip()).toList())
                            + show(r.getStat());
            case GetAllChildrenNumberResponse r -> "" + r.getTotalNumber();
            case GetEphemeralsResponse r -> sorted(r.getEphemerals());
            case WhoAmIResponse r -> r.getClientInfo().stream()
                    .map(each -> each.getAuthScheme() + " " + each.getUser()).sorted().toList().toString();
            case SyncResponse r -> r.getPath();
            case ErrorResponse r -> "" + r.getErr();
            case MultiResponse r -> show(r);
            case null, default -> "done";
        };
    }

    private String show(MultiResponse response) {
        var text = new StringBuilder();
        for (OpResult result : response) {
            text.append(result.getType()).append(' ').append(switch (result) {
                case OpResult.CreateResult r -> r.getPath() + (r.getStat() == null ? "" : show(r.getStat()));
                case OpResult.SetDataResult r -> show(r.getStat());
                case OpResult.GetDataResult r -> Arrays.toString(r.getData()) + show(r.getStat());
                case OpResult.GetChildrenResult r -> sorted(r.getChildren());
                case OpResult.ErrorResult r -> "error " + r.getErr();
                default -> "done";
            }).append("; ");
        }
        return text.toString();
    }

    /** ZooKeeper lists names, and the identities that stand for {@code auth}, in any order. */
    private static String sorted(List<String> names) {
        return names.stream().sorted().toList().toString();
    }

    private String show(Stat stat) {
        boolean neverSet = stat.getMzxid() == stat.getCzxid();
        return " [created " + changes.get(stat.getCzxid()) + ", data " + changes.get(stat.getMzxid())
                + ", children " + changes.get(stat.getPzxid()) + ", versions " + stat.getVersion() + " "
                + stat.getCversion() + " " + stat.getAversion() + ", owner "
                + owners.get(stat.getEphemeralOwner()) + ", size " + stat.getDataLength() + ", "
                + stat.getNumChildren() + " children"
                + (neverSet && stat.getMtime() != stat.getCtime() ? ", times differ" : "") + "]";
    }
}
