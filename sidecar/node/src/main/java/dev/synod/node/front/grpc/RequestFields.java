package dev.synod.node.front.grpc;

import com.google.protobuf.ByteString;
import com.google.protobuf.Duration;
import com.google.rpc.BadRequest;
import dev.synod.api.ScopedNames;
import dev.synod.bytes.Bytes;
import dev.synod.coordination.v1.ErrorReason;
import dev.synod.member.Consistency;
import dev.synod.node.core.Turns;
import dev.synod.node.rpc.CallTurn;
import dev.synod.node.rpc.Errors;
import dev.synod.node.rpc.NameCheck;
import dev.synod.node.rpc.RecordCheck;
import dev.synod.node.rpc.SessionKeyFilter;
import dev.synod.state.Command;
import dev.synod.state.Domain;
import dev.synod.state.Fence;
import dev.synod.state.GroupNames;
import dev.synod.state.KeyRange;
import dev.synod.state.KeySelection;
import dev.synod.state.Label;
import dev.synod.state.Limits;
import dev.synod.state.Operation;
import dev.synod.state.Reply;
import dev.synod.state.Request;
import dev.synod.state.SessionKey;
import dev.synod.state.Validity;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Reads the fields of a request, and collects those that are invalid. It returns a harmless value for an
 * invalid field, and {@link #check} ends the call before that value is used.
 */
final class RequestFields {
    private static final int PAGE_MAX = 1_000;
    private static final int PAGE_DEFAULT = 100;
    private static final long SECONDS_MAX = 365L * 24 * 3600;

    private final SessionIds sessions;
    private final Map<Long, Long> found;
    private final SessionKeyFilter keyFilter;
    private final CallTurn turn;
    private final List<BadRequest.FieldViolation> wrong = new ArrayList<>();
    /** Ids of sessions that must be looked up in the state. */
    private @Nullable Set<Long> unknown;
    /** The stored forms of the names that begin with {@code @NAMESPACE/}. */
    private @Nullable Set<String> scoped;
    private Namespace named = Namespace.DEFAULT;
    private ErrorReason reason = ErrorReason.ERROR_REASON_UNSPECIFIED;

    /**
     * Reads a request.
     *
     * @param found the result of {@link SessionIds#find} for the sessions in the request
     * @param keyFilter that of the client
     */
    RequestFields(SessionIds sessions, Map<Long, Long> found, SessionKeyFilter keyFilter, CallTurn turn) {
        this.turn = turn;
        this.sessions = sessions;
        this.found = found;
        this.keyFilter = keyFilter;
    }

    /** The client of the request. */
    SessionKeyFilter keyFilter() {
        return keyFilter;
    }

    /** The stored forms of the names that the request has given with a scope. */
    Set<String> scoped() {
        return scoped == null ? Set.of() : scoped;
    }

    /** The turn of the call, in a namespace whose names the request uses. */
    Turns.Turn turn() {
        return turn.in(named.name());
    }

    /**
     * Ends the call if a field is invalid. Throws {@link UnknownSessionsException} if sessions must be looked
     * up.
     */
    void check() {
        if (!wrong.isEmpty()) {
            throw Errors.invalid(reason, wrong);
        }
        if (unknown != null) {
            throw new UnknownSessionsException(unknown);
        }
    }

    /** Ends the call if a field or the whole command is invalid. */
    <C extends Command> C checked(C command) {
        check();
        Reply.Refused refused = Validity.refusalOf(command);
        if (refused != null) {
            throw Errors.refused(Namespace.shown(refused, command, scoped()));
        }
        return command;
    }

    void violation(ErrorReason why, String field, String text) {
        if (wrong.isEmpty()) {
            reason = why;
        }
        wrong.add(Errors.violation(field, text));
    }

    void invalid(String field, String text) {
        violation(ErrorReason.ERROR_REASON_ARGUMENT_INVALID, field, field + " " + text);
    }

    /** Reads a namespace. An empty name means {@code default}. */
    Namespace namespace(String name) {
        if (name.isEmpty()) {
            return Namespace.DEFAULT;
        }
        if (!isName("namespace", name)) {
            return Namespace.DEFAULT;
        }
        if (name.indexOf('/') >= 0) {
            violation(ErrorReason.ERROR_REASON_NAME_INVALID, "namespace",
                    "namespace \"%s\" contains a '/'; 1 to %s characters of [A-Za-z0-9._-] are allowed"
                            .formatted(name, Limits.NAME_BYTES_MAX));
            return Namespace.DEFAULT;
        }
        named = new Namespace(name);
        return named;
    }

    /** The turn belongs to the namespace that the access check has seen, or a client could use any. */
    private Namespace resolve(Namespace own, String given) {
        named = own.resolve(given);
        return named;
    }

    /** Reads a name in a request for the namespace {@code own}, and returns its stored form. */
    String name(Namespace own, String field, String given) {
        Namespace namespace = resolve(own, given);
        String name = ScopedNames.local(given);
        String stored = namespace.stored(name);
        if (ScopedNames.isScoped(given)) {
            scoped = scoped == null ? new HashSet<>() : scoped;
            scoped.add(stored);
        }
        if (accepts(field, NameCheck.refusal(field, given)) && stored.length() > Limits.NAME_BYTES_MAX) {
            violation(ErrorReason.ERROR_REASON_NAME_INVALID, field, """
                    %s has %s characters, and %s with "%s" of its namespace before it; allowed: at most %s \
                    together"""
                    .formatted(field, name.length(), stored.length(), namespace.stored(""),
                            Limits.NAME_BYTES_MAX));
        }
        return stored;
    }

    /** Reads the key of a put. Only members write plans, which may use the reserve of a full state. */
    String keyOfPut(Namespace own, String field, String given) {
        String stored = name(own, field, given);
        if (GroupNames.isPlan(stored)) {
            violation(ErrorReason.ERROR_REASON_NAME_INVALID, field, field + """
                     is the plan of a group, which only members write; use another key, or synodctl group \
                    pause, resume or retry""");
        }
        return stored;
    }

    /** Reads a name without a namespace, such as an owner or a candidate. */
    String name(String field, String name) {
        isName(field, name);
        return name;
    }

    private boolean isName(String field, String name) {
        return accepts(field, Validity.name(field, name));
    }

    private boolean accepts(String field, Reply.@Nullable Refused refused) {
        if (refused != null) {
            violation(ErrorReason.ERROR_REASON_NAME_INVALID, field, refused.text());
        }
        return refused == null;
    }

    /**
     * Reads a prefix, and returns the range of names with it. An empty prefix, or only a scope, means all
     * names of the namespace.
     */
    KeyRange prefix(Namespace namespace, String field, String prefix) {
        return KeyRange.prefix(storedPrefix(namespace, field, prefix));
    }

    /** Reads a prefix, and returns its stored form. */
    String storedPrefix(Namespace own, String field, String prefix) {
        if (!ScopedNames.local(prefix).isEmpty()) {
            return name(own, field, prefix);
        }
        Namespace namespace = resolve(own, prefix);
        return isName(field, namespace.name()) ? namespace.stored("") : own.stored("");
    }

    /** Reads a range of keys. A range that is not set means all keys of the namespace. */
    KeyRange range(Namespace namespace, String field, dev.synod.coordination.v1.KeyRange range) {
        return switch (range.getRangeCase()) {
            case KEY -> KeyRange.of(name(namespace, field + ".key", range.getKey()));
            case PREFIX -> prefix(namespace, field + ".prefix", range.getPrefix());
            case BOUNDS -> bounds(namespace, field + ".bounds", range.getBounds());
            case RANGE_NOT_SET -> namespace.all();
        };
    }

    /** Reads the range of a deletion. It must be set, so that an empty request cannot delete all keys. */
    List<Operation> deletions(Namespace namespace, String field, dev.synod.coordination.v1.KeyRange range) {
        if (range.getRangeCase() == dev.synod.coordination.v1.KeyRange.RangeCase.RANGE_NOT_SET) {
            invalid(field, """
                    is not set; set a key, bounds or a prefix. An empty prefix means the whole namespace""");
        }
        KeyRange keys = range(namespace, field, range);
        refuseRecords(field, keys);
        return KeySelection.of(keys).deletions();
    }

    /** See {@link RecordCheck}. */
    void refuseRecords(String field, KeyRange written) {
        if (KeySelection.selectsRecords(written)) {
            violation(ErrorReason.ERROR_REASON_NAME_INVALID, field, RecordCheck.refusal(field));
        }
    }

    /** A range lies in one namespace, so both bounds must name the same one. */
    private KeyRange bounds(Namespace own, String field, dev.synod.coordination.v1.KeyRange.Bounds bounds) {
        if (!ScopedNames.scope(bounds.getFrom()).equals(ScopedNames.scope(bounds.getEnd()))) {
            invalid(field, """
                    do not begin with the same @NAMESPACE/; write it before both bounds, or before none. \
                    The bound @NAMESPACE/~ comes after all keys of that namespace""");
            return own.all();
        }
        Namespace namespace = resolve(own, bounds.getFrom());
        String end = bounds.getEnd().isEmpty()
                ? namespace.all().end()
                : namespace.stored(ScopedNames.local(bounds.getEnd()));
        var range = new KeyRange(namespace.stored(ScopedNames.local(bounds.getFrom())), end);
        Reply.Refused refused = Validity.range(range);
        if (refused != null) {
            violation(ErrorReason.ERROR_REASON_NAME_INVALID, field,
                    refused.text() + ", including the namespace and a '/'");
            return namespace.all();
        }
        return range;
    }

    /** Reads the request id of a call that needs a session. */
    Request request(long session, dev.synod.coordination.v1.Request request) {
        check();
        if (session == 0) {
            throw Errors.sessionNotFound(0);
        }
        return requestOrNone(session, request);
    }

    /**
     * Reads the request id of a call that may act for the session of another client. The reply to such a call
     * is not stored, because the request ids belong to the client of the session.
     */
    Request forced(long session, dev.synod.coordination.v1.Request request) {
        if (request.getRequestId() != 0) {
            invalid("request", "cannot be used together with force; remove one of them");
        }
        long number = any(session);
        if (number == SessionIds.ENDED) {
            throw Errors.sessionEnded();
        }
        return Request.unremembered(number);
    }

    /** Reads the request id of a call that may have no session. */
    Request requestOrNone(long session, dev.synod.coordination.v1.Request request) {
        long number = own("session_id", session);
        long id = request.getRequestId();
        long ackedBelow = request.getAckedBelow();
        if (session == 0 && (id != 0 || ackedBelow != 0)) {
            invalid("request", """
                    is set without session_id, but replies are stored with a session; set session_id, or \
                    remove request""");
            return Request.NONE;
        }
        natural("request.request_id", id);
        natural("request.acked_below", ackedBelow);
        if (ackedBelow > id) {
            invalid("request.acked_below",
                    "is %s, which is greater than request_id %s; allowed: at most request_id"
                            .formatted(ackedBelow, id));
        }
        return new Request(number, id, ackedBelow);
    }

    /**
     * Reads the session for which the client acts, and returns its number, or 0 if there is none. The call
     * ends with an error if the id does not prove that the session belongs to the client.
     */
    long own(String field, long id) {
        long number = find(field, id);
        if (number == SessionIds.KEY_NEEDED) {
            throw Errors.sessionKeyNeeded(field, id);
        }
        if (number == SessionIds.ENDED) {
            throw Errors.sessionEnded();
        }
        return number;
    }

    /** As {@link #own}, for a call that needs a session; returns {@link SessionIds#ENDED} if it has ended. */
    long proven(long id) {
        long number = find("session_id", id);
        check();
        if (number == 0) {
            throw Errors.sessionNotFound(0);
        }
        return number == SessionIds.KEY_NEEDED ? own("session_id", id) : number;
    }

    private long find(String field, long id) {
        if (id <= 0) {
            return natural(field, id);
        }
        long attached = sessions.attached(id);
        if (attached != 0) {
            return attached;
        }
        Long number = found.get(id);
        if (number == null) {
            unknown = unknown == null ? new HashSet<>() : unknown;
            unknown.add(id);
            return 0;
        }
        return number;
    }

    /**
     * Returns the number of a session from its key or its number, for calls that need no proof that the
     * session belongs to the client.
     *
     * @return {@link SessionIds#ENDED} if the session with this key has ended
     */
    long any(long id) {
        long number = SessionKey.isKey(id) ? find("session_id", id) : natural("session_id", id);
        check();
        if (number == 0) {
            throw Errors.sessionNotFound(0);
        }
        return number;
    }

    long natural(String field, long number) {
        if (number < 0) {
            invalid(field, "is " + number + "; allowed: 0 and more");
            return 0;
        }
        return number;
    }

    Bytes value(String field, ByteString value) {
        if (value.size() > Limits.VALUE_BYTES_MAX) {
            violation(ErrorReason.ERROR_REASON_VALUE_TOO_LARGE, field,
                    "%s has %s bytes; allowed: at most %s"
                            .formatted(field, value.size(), Limits.VALUE_BYTES_MAX));
            return Bytes.EMPTY;
        }
        return Bytes.of(value.toByteArray());
    }

    String text(String field, String text) {
        int bytes = text.getBytes(StandardCharsets.UTF_8).length;
        if (bytes > Limits.TEXT_BYTES_MAX) {
            invalid(field, "has " + bytes + " bytes of UTF-8; allowed: at most " + Limits.TEXT_BYTES_MAX);
            return "";
        }
        return text;
    }

    /** Reads the labels of a session, and sorts them. */
    List<Label> labels(Map<String, String> labels) {
        if (labels.size() > Limits.LABELS_MAX) {
            invalid("labels", "are " + labels.size() + "; allowed: at most " + Limits.LABELS_MAX);
            check();
        }
        List<Label> ordered = new ArrayList<>();
        new TreeMap<>(labels).forEach((key, value) -> ordered.add(
                new Label(text("labels key", key), text("labels[" + key + "]", value))));
        return ordered;
    }

    /** Reads a TTL, and returns it in milliseconds. */
    int ttlMillis(Duration ttl) {
        long millis = duration("ttl", ttl).toMillis();
        if (millis < Limits.TTL_MILLIS_MIN || millis > Limits.TTL_MILLIS_MAX) {
            invalid("ttl", "is " + millis + " ms; allowed: " + Limits.TTL_MILLIS_MIN + " to "
                    + Limits.TTL_MILLIS_MAX + " ms");
            return Limits.TTL_MILLIS_MIN;
        }
        return (int) millis;
    }

    /** Reads a duration that must not be negative. */
    java.time.Duration duration(String field, Duration duration) {
        if (duration.getSeconds() < 0 || duration.getNanos() < 0 || duration.getNanos() > 999_999_999) {
            invalid(field, "is negative or not normalized; allowed: 0 s and more");
            return java.time.Duration.ZERO;
        }
        // A year is long enough, and its nanoseconds still fit into a long.
        return java.time.Duration.ofSeconds(Math.min(duration.getSeconds(), SECONDS_MAX),
                duration.getNanos());
    }

    Fence fence(Namespace namespace, String field, dev.synod.coordination.v1.Fence fence) {
        Domain domain = switch (fence.getKind()) {
            case CLAIM_KIND_ELECTION -> Domain.ELECTION;
            case CLAIM_KIND_LOCK -> Domain.LOCK;
            case CLAIM_KIND_UNSPECIFIED, UNRECOGNIZED -> {
                invalid(field + ".kind", "is " + fence.getKindValue()
                        + "; allowed: CLAIM_KIND_LOCK and CLAIM_KIND_ELECTION");
                yield Domain.LOCK;
            }
        };
        if (fence.getFencingToken() <= 0) {
            invalid(field + ".fencing_token", "is " + fence.getFencingToken() + "; allowed: 1 and more");
        }
        return new Fence(domain, name(namespace, field + ".name", fence.getName()), fence.getFencingToken());
    }

    List<Fence> fences(Namespace namespace, List<dev.synod.coordination.v1.Fence> fences) {
        atMost("fences", fences.size());
        List<Fence> all = new ArrayList<>();
        for (int i = 0; i < fences.size(); i++) {
            all.add(fence(namespace, "fences[" + i + "]", fences.get(i)));
        }
        return all;
    }

    /** Ends the call at once if a list is too long, instead of collecting errors for a million fields. */
    void atMost(String field, int count) {
        if (count > Limits.OPERATIONS_MAX) {
            invalid(field, "of the transaction has %s items; allowed: at most %s. Use fewer keys"
                    .formatted(count, Limits.OPERATIONS_MAX));
            check();
        }
    }

    Consistency consistency(dev.synod.coordination.v1.ReadOptions read) {
        return switch (read.getConsistencyCase()) {
            case LINEARIZABLE, CONSISTENCY_NOT_SET -> Consistency.linearizable();
            case AT_LEAST_REVISION -> new Consistency.AtLeast(
                    natural("read.at_least_revision", read.getAtLeastRevision()));
            case STALE -> Consistency.stale();
        };
    }

    /** Reads the size of a page of names or sessions. */
    int pageSize(int pageSize) {
        int size = pageSizeOrAll(pageSize);
        return size == 0 ? PAGE_DEFAULT : size;
    }

    /** Reads the size of a page; 0 means as many items as fit. */
    int pageSizeOrAll(int pageSize) {
        if (pageSize < 0 || pageSize > PAGE_MAX) {
            invalid("page_size", "is " + pageSize + "; allowed: 0 to " + PAGE_MAX);
            return 0;
        }
        return pageSize;
    }

    /** Reads the token of the next page; null for the first page. */
    @Nullable
    Page page(String token, String listed) {
        if (token.isEmpty()) {
            return null;
        }
        Page page = Page.parse(token, listed);
        if (page == null) {
            invalid("page_token", """
                    does not belong to this list; use next_page_token of the previous page and keep all \
                    other fields, or remove it""");
        }
        return page;
    }

    /**
     * The rest of {@code range} after a page. A forged token cannot lead out of the range.
     */
    KeyRange rest(KeyRange range, @Nullable Page page) {
        if (page == null) {
            return range;
        }
        if (!range.contains(page.after())) {
            invalid("page_token", "is outside the listed range; use next_page_token of the previous page");
            return range;
        }
        return range.after(page.after());
    }
}
