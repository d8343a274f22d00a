package dev.synod.node.front.zookeeper;

import dev.synod.member.Member;
import dev.synod.member.tree.TreeAnswer;
import dev.synod.member.tree.TreeOutput;
import dev.synod.member.tree.TreePart;
import dev.synod.member.tree.TreeRequest;
import dev.synod.node.access.Access;
import dev.synod.node.access.AuditLog;
import dev.synod.node.access.Caller;
import dev.synod.node.access.Mode;
import dev.synod.node.access.PathRights;
import dev.synod.node.access.Proof;
import dev.synod.node.access.Rights;
import dev.synod.node.access.Verb;
import dev.synod.state.tree.Acls;
import dev.synod.state.tree.CreateMode;
import dev.synod.state.tree.ErrorCode;
import dev.synod.state.tree.Paths;
import dev.synod.state.tree.Tree;
import dev.synod.state.tree.TreeOperation;
import dev.synod.state.tree.TreeOutcome;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Iterator;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Checks what one connection asks and is sent against the current access rules of its client. A refused
 * request gets the same answer as one that an access control list refuses. On the event loop.
 */
final class PathCheck {
    /** Every client may read it, because Curator does so when it connects. No client can change it. */
    private static final String CONFIGURATION = "/zookeeper/config";

    private static final TreeRequest NOTHING = new TreeRequest.Settled(ErrorCode.OK, false);
    private static final TreeAnswer REFUSAL = new TreeAnswer.Nothing(ErrorCode.NO_AUTH);

    /**
     * A request after the check.
     *
     * @param request the allowed part, which the member answers in its turn
     * @param answer adds the refusals to the answer of the member
     */
    record Checked(TreeRequest request, UnaryOperator<TreeAnswer> answer) {}

    /**
     * A right that a session needs and does not have.
     *
     * @param isTakenAway whether this member has taken it away, so that it cannot be a new one
     * @param isGiven whether the client has got it since
     */
    record Lack(String operation, String path, boolean isTakenAway, BooleanSupplier isGiven) {}

    private final Access access;
    private final AuditLog audit;
    private Caller caller;

    /** @param caller the agent of the client, or {@link Caller#ANONYMOUS} on loopback */
    PathCheck(Access access, AuditLog audit, Caller caller) {
        this.access = access;
        this.audit = audit;
        this.caller = caller;
    }

    Caller caller() {
        return caller;
    }

    /**
     * Gives a client on loopback the name of its token. A client behind an agent keeps the name of the agent,
     * whose tokens this member does not know.
     *
     * @return false if the connection is refused
     */
    boolean identify(String token) {
        if (caller.proof() == Proof.CERTIFICATE) {
            return true;
        }
        Caller named = access.callerOf(token);
        caller = named == null ? Caller.ANONYMOUS : named;
        PathRights rights = rights();
        return named != null || rights.mode() == Mode.OPEN || !refuses(rights, "addAuth", "");
    }

    Checked check(TreeRequest request) {
        PathRights rights = rights();
        Checked checked = check(rights.enforced(), request);
        if (rights.mode() == Mode.AUDIT) {
            var _ = check(rights, checked.request()); // only logs
        }
        return checked;
    }

    private Checked check(PathRights rights, TreeRequest request) {
        if (rights.mode() == Mode.OPEN) {
            return unchanged(request);
        }
        return switch (request) {
            case TreeRequest.Change r -> change(rights, r);
            case TreeRequest.ReadAll r -> reads(rights, r);
            case TreeRequest.Read r -> accepts(rights, r) ? unchanged(r) : refused(REFUSAL);
            case TreeRequest.AddWatch r when mayRead(rights, r.path()) -> unchanged(r);
            case TreeRequest.AddWatch r ->
                    refuses(rights, "addWatch", r.path()) ? refused(REFUSAL) : unchanged(r);
            // Clients ignore an error of this request, so its notifications are checked instead.
            case TreeRequest.SetWatches r -> unchanged(r);
            case TreeRequest.FindWatch r -> unchanged(r);
            case TreeRequest.Sync r -> unchanged(r);
            case TreeRequest.Settled r -> unchanged(r);
            case TreeRequest.CloseSession r -> unchanged(r);
        };
    }

    /** Whether the client may be notified. Its watch may be older than the rules. */
    boolean accepts(TreeOutput.Notified notified) {
        PathRights rights = rights();
        if (!mayHear(rights.enforced(), notified)) {
            return false;
        }
        return rights.mode() != Mode.AUDIT || mayHear(rights, notified)
                || !refuses(rights, "notification", notified.path());
    }

    private static boolean mayHear(PathRights rights, TreeOutput.Notified notified) {
        return notified.change() == TreeOutput.Change.CHILDREN
                ? mayRead(rights, notified.path())
                : maySee(rights, notified.path());
    }

    /** What the watch behind a refused notification lacks. */
    Lack lack(TreeOutput.Notified refused) {
        return lack("notification", refused.path(), rights -> mayHear(rights, refused));
    }

    /** What the ephemeral nodes and the watches of a session lack; null if the client may keep them all. */
    @Nullable
    Lack lack(Member member, long session) {
        PathRights rights = rights();
        Lack lack = lack(rights.enforced(), member, session);
        Lack audited = lack == null && rights.mode() == Mode.AUDIT ? lack(rights, member, session) : null;
        if (audited != null) {
            var _ = refuses(rights, audited.operation(), audited.path()); // only logs
        }
        return lack;
    }

    /** Prefers a right that was taken away. */
    private @Nullable Lack lack(PathRights rights, Member member, long session) {
        if (rights.mode() == Mode.OPEN) {
            return null;
        }
        if (access.isRemoved(caller)) {
            return new Lack("addAuth", "", true, () -> false);
        }
        Lack found = null;
        for (String path : Tree.of(member.state()).ephemerals(session)) {
            if (!rights.allow(Verb.WRITE, path) && (found == null || !found.isTakenAway())) {
                found = lack("ephemeral", path, other -> other.allow(Verb.WRITE, path));
            }
        }
        // A watch that needs more than this is found by its first notification.
        for (String path : member.part(TreePart.class).watchedPaths(session)) {
            if (!maySee(rights, path) && (found == null || !found.isTakenAway())) {
                found = lack("watch", path, other -> maySee(other, path));
            }
        }
        return found;
    }

    private Lack lack(String operation, String path, Predicate<PathRights> suffice) {
        return lack(access, caller, operation, path, rights -> suffice.test(rights.paths().enforced()));
    }

    /** Static, because the result may outlast the connection. */
    private static Lack lack(Access access, Caller client, String operation, String path,
            Predicate<Rights> suffice) {
        return new Lack(operation, path, access.lag().had(client, suffice),
                () -> suffice.test(access.rightsOf(client)));
    }

    /** Logs that a session ends. */
    void refuse(Lack lack) {
        var _ = refuses(rights().enforced(), lack.operation(), lack.path());
    }

    /** Whether the client may send a four-letter word. Some list the paths of all clients. */
    boolean accepts(String word) {
        Verb needed = switch (word) {
            case "dump", "wchc", "wchp" -> Verb.READ;
            case "srst", "crst" -> Verb.WRITE;
            default -> null;
        };
        PathRights rights = rights();
        if (needed == null || rights.allowAll(needed)) {
            return true;
        }
        return !refuses(rights.enforced().allowAll(needed) ? rights : rights.enforced(), word, Paths.ROOT);
    }

    /** Whether the client may see the address and the session of a connection of {@code other}. */
    boolean maySeeConnectionsOf(Caller other) {
        return other.equals(caller) || rights().enforced().allowAll(Verb.READ);
    }

    private PathRights rights() {
        return access.rightsOf(caller).paths();
    }

    private static Checked unchanged(TreeRequest request) {
        return new Checked(request, UnaryOperator.identity());
    }

    private static Checked refused(TreeAnswer answer) {
        return new Checked(NOTHING, nothing -> answer);
    }

    /** Logs a request that no rule allows, and returns whether it is refused. */
    private boolean refuses(PathRights rights, String operation, String path) {
        String method = "ZooKeeper/" + operation;
        if (rights.mode() == Mode.AUDIT) {
            audit.wouldBeRefused(caller.shownName(), method, path, "PERMISSION_DENIED");
            return false;
        }
        audit.refused(caller.shownName(), method, path, "PERMISSION_DENIED");
        return true;
    }

    // ---- reads --------------------------------------------------------------------------------------------

    private boolean accepts(PathRights rights, TreeRequest.Read read) {
        String path = read.path();
        String denied = switch (read) {
            case TreeRequest.Exists r -> maySee(rights, path) ? null : "exists";
            case TreeRequest.GetData r -> mayRead(rights, path) ? null : "getData";
            case TreeRequest.GetChildren r -> mayRead(rights, path) ? null : "getChildren";
            case TreeRequest.GetAcl r -> mayRead(rights, path) ? null : "getACL";
            case TreeRequest.CountDescendants r -> mayRead(rights, path) ? null : "getAllChildrenNumber";
            case TreeRequest.GetEphemerals r -> null; // lists only what the client's own session created
        };
        return denied == null || !refuses(rights, denied, path);
    }

    private static boolean mayRead(PathRights rights, String path) {
        return rights.allow(Verb.READ, path) || path.equals(CONFIGURATION);
    }

    /** Whether the client may know that a node exists. Libraries ask this for the parents of their nodes. */
    private static boolean maySee(PathRights rights, String path) {
        return mayRead(rights, path) || rights.leadTo(Verb.READ, path) || rights.leadTo(Verb.WRITE, path);
    }

    /** Each of several reads succeeds or fails by itself. */
    private Checked reads(PathRights rights, TreeRequest.ReadAll request) {
        int count = request.reads().size();
        List<TreeRequest.Read> allowed = new ArrayList<>();
        BitSet refused = new BitSet();
        for (int i = 0; i < count; i++) {
            if (accepts(rights, request.reads().get(i))) {
                allowed.add(request.reads().get(i));
            } else {
                refused.set(i);
            }
        }
        return new Checked(new TreeRequest.ReadAll(allowed), answer -> {
            Iterator<TreeAnswer> read = ((TreeAnswer.OfReads) answer).answers().iterator();
            List<TreeAnswer> all = new ArrayList<>(count);
            for (int i = 0; i < count; i++) {
                all.add(refused.get(i) ? REFUSAL : read.next());
            }
            return new TreeAnswer.OfReads(all);
        });
    }

    // ---- changes ------------------------------------------------------------------------------------------

    /** One refused operation refuses the whole transaction. */
    private Checked change(PathRights rights, TreeRequest.Change request) {
        for (int i = 0; i < request.operations().size(); i++) {
            TreeOperation operation = request.operations().get(i);
            String denied = denied(rights, operation);
            if (denied != null && refuses(rights, denied, operation.path())) {
                return refused(new TreeAnswer.Changed(new TreeOutcome.Failed(i, ErrorCode.NO_AUTH)));
            }
        }
        return unchanged(request);
    }

    /** The name of an operation that no rule allows; null if it is allowed. */
    private static @Nullable String denied(PathRights rights, TreeOperation operation) {
        String path = operation.path();
        return switch (operation) {
            case TreeOperation.Create o -> mayCreate(rights, o) ? null : "create";
            case TreeOperation.Delete o -> rights.allow(Verb.WRITE, path) ? null : "delete";
            case TreeOperation.SetData o -> rights.allow(Verb.WRITE, path) ? null : "setData";
            case TreeOperation.SetAcl o -> rights.allow(Verb.WRITE, path) ? null : "setACL";
            case TreeOperation.Check o -> maySee(rights, path) ? null : "check";
        };
    }

    private static boolean mayCreate(PathRights rights, TreeOperation.Create create) {
        String path = create.path();
        CreateMode mode = CreateMode.of(create.flags());
        if (mode == null || mode.sequential) {
            // The number becomes part of the name: /a would create /a0000000001, which is not below /a.
            return rights.allow(Verb.WRITE, path.substring(0, Math.max(0, path.lastIndexOf('/'))));
        }
        // Libraries create missing parents. Other clients share these, so they must not limit anybody.
        return rights.allow(Verb.WRITE, path) || rights.leadTo(Verb.WRITE, path)
                && (mode == CreateMode.PERSISTENT || mode == CreateMode.CONTAINER)
                && (create.data() == null || create.data().length() == 0) && create.acl().equals(Acls.OPEN);
    }
}
