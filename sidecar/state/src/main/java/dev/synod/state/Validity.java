package dev.synod.state;

import dev.synod.bytes.Bytes;
import dev.synod.paxos.Ballot;
import java.util.List;
import java.util.TreeSet;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The rules for valid commands, which do not depend on the state. A member checks a command before it
 * proposes it, and every member checks it again after decoding: the first one may run an older release or be
 * faulty.
 */
public final class Validity {
    private Validity() {}

    /** The refusal of an invalid command; null for a valid one. */
    public static Reply.@Nullable Refused refusalOf(Command command) {
        var checks = new Checks();
        command.list(checks);
        return checks.refused;
    }

    /** Checks fields until it finds an invalid one. */
    private static final class Checks implements Fields {
        private Reply.@Nullable Refused refused;

        @Override
        public <T> Fields add(Field<T> field, T value) {
            refused = refused == null ? field.rule().apply(value) : refused;
            return this;
        }

        @Override
        public Fields addAll(List<? extends Listed> parts) {
            if (refused == null && parts.size() > Limits.OPERATIONS_MAX) {
                refused = invalid(parts.size() + " compares, operations or fences",
                        "allowed: at most " + Limits.OPERATIONS_MAX + " of each");
            }
            for (int i = 0; i < parts.size() && refused == null; i++) {
                parts.get(i).list(this);
            }
            return this;
        }

        @Override
        public <T> Fields check(T value, Function<T, Reply.@Nullable Refused> rule) {
            refused = refused == null ? rule.apply(value) : refused;
            return this;
        }
    }

    static Reply.@Nullable Refused request(Request request, boolean needsSession) {
        if (request.session() == 0) {
            if (needsSession) {
                return new Reply.Refused(Refusal.SESSION_NOT_FOUND,
                        "the command names no session; open one first");
            }
            return request.id() == 0 && request.ackedBelow() == 0 // equals() of a record is slow without C2
                    ? null
                    : invalid("request " + request.id() + " has no session", "an id needs one");
        }
        if (request.session() < 0 || request.ackedBelow() < 0 || request.ackedBelow() > request.id()) {
            return invalid("request " + request, "allowed: 0 <= ackedBelow <= id, and a session above 0");
        }
        return null;
    }

    /** One revision has one change of a key, or watches could not tell which was the last (etcd's rule). */
    static Reply.@Nullable Refused branch(List<Operation> operations) {
        if (operations.size() < 2) {
            return null;
        }
        var put = new TreeSet<String>();
        for (Operation operation : operations) {
            if (operation instanceof Operation.Put p && !put.add(p.key())) {
                return duplicate(p.key());
            }
        }
        for (Operation operation : operations) {
            if (operation instanceof Operation.Delete d) {
                String key = put.ceiling(d.range().from());
                if (key != null && d.range().contains(key)) {
                    return duplicate(key);
                }
            }
        }
        return null;
    }

    private static Reply.Refused duplicate(String key) {
        return new Reply.Refused(Refusal.DUPLICATE_KEY,
                "key \"" + key + "\" is put twice, or put and deleted, in one branch; allowed: once");
    }

    /** The refusal of an invalid range; null for a valid one. */
    public static Reply.@Nullable Refused range(KeyRange range) {
        return Names.isBound(range.from()) && Names.isBound(range.end())
                ? null
                : new Reply.Refused(Refusal.NAME_INVALID, """
                        a bound of a range of keys is too long or not ASCII; allowed: at most %s characters \
                        below U+0080""".formatted(Limits.BOUND_BYTES_MAX));
    }

    /**
     * The refusal of an invalid name; null for a valid one.
     *
     * @param what the kind of thing that it names, for the text
     */
    public static Reply.@Nullable Refused name(String what, String name) {
        return Names.isName(name)
                ? null
                : new Reply.Refused(Refusal.NAME_INVALID,
                        "%s %s is not a valid name; allowed: 1 to %s characters of [A-Za-z0-9._/-]"
                                .formatted(what, quoted(name), Limits.NAME_BYTES_MAX));
    }

    /** The printable part of a name, so that a hostile name cannot send control characters to a terminal. */
    private static String quoted(String name) {
        int shown = Math.min(name.length(), 64);
        var text = new StringBuilder("\"");
        for (int i = 0; i < shown; i++) {
            char c = name.charAt(i);
            text.append(c >= ' ' && c < 0x7F ? c : '?');
        }
        return text.append(shown < name.length() ? "...\"" : "\"").toString();
    }

    static Reply.@Nullable Refused value(Bytes value) {
        return value.length() <= Limits.VALUE_BYTES_MAX
                ? null
                : new Reply.Refused(Refusal.VALUE_TOO_LARGE, "the value has %s bytes; allowed: at most %s"
                        .formatted(value.length(), Limits.VALUE_BYTES_MAX));
    }

    static Reply.@Nullable Refused ttl(int ttlMillis) {
        return ttlMillis >= Limits.TTL_MILLIS_MIN && ttlMillis <= Limits.TTL_MILLIS_MAX
                ? null
                : invalid("a TTL of " + ttlMillis + " ms",
                        "allowed: " + Limits.TTL_MILLIS_MIN + " to " + Limits.TTL_MILLIS_MAX + " ms");
    }

    static Reply.@Nullable Refused text(String what, String text) {
        return Names.isText(text)
                ? null
                : invalid(what, "allowed: at most " + Limits.TEXT_BYTES_MAX + " bytes of UTF-8");
    }

    static Reply.@Nullable Refused labels(List<Label> labels) {
        if (labels.size() > Limits.LABELS_MAX) {
            return invalid(labels.size() + " labels", "allowed: at most " + Limits.LABELS_MAX);
        }
        for (int i = 0; i < labels.size(); i++) {
            Label label = labels.get(i);
            if (i > 0 && labels.get(i - 1).key().compareTo(label.key()) >= 0) {
                return invalid("the order of labels", "allowed: each key once, ascending");
            }
            Reply.Refused refused = first(text("label", label.key()), text("label", label.value()));
            if (refused != null) {
                return refused;
            }
        }
        return null;
    }

    static Reply.@Nullable Refused secret(Bytes hash) {
        return hash.length() == Limits.SECRET_HASH_BYTES
                ? null
                : invalid("a secret's hash of " + hash.length() + " bytes",
                        "allowed: " + Limits.SECRET_HASH_BYTES);
    }

    static Reply.@Nullable Refused holders(LockMode mode, int holdersMax) {
        boolean fits = switch (mode) {
            case EXCLUSIVE -> holdersMax == 1;
            case SHARED -> holdersMax == 0;
            case PERMIT -> holdersMax >= 1 && holdersMax <= Limits.HOLDERS_MAX;
        };
        return fits
                ? null
                : invalid(holdersMax + " holders of a lock held " + mode,
                        "allowed: 1 for EXCLUSIVE, 0 for SHARED, 1 to " + Limits.HOLDERS_MAX
                                + " for PERMIT");
    }

    static Reply.@Nullable Refused term(Ballot term) {
        return term.epoch() >= 0 && term.round() >= 0 && term.member() >= 0
                ? null
                : invalid("term " + term, "no part of it may be negative");
    }

    static Reply.@Nullable Refused natural(String what, long number) {
        return number >= 0 ? null : invalid(what + " " + number, "allowed: 0 and more");
    }

    /** The refusal of an invalid argument, with a text that says what is {@code allowed}. */
    public static Reply.Refused invalid(String what, String allowed) {
        return new Reply.Refused(Refusal.ARGUMENT_INVALID, what + " is not valid; " + allowed);
    }

    private static Reply.@Nullable Refused first(Reply.@Nullable Refused... refusals) {
        for (Reply.Refused refused : refusals) {
            if (refused != null) {
                return refused;
            }
        }
        return null;
    }
}
