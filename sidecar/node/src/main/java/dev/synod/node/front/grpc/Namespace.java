package dev.synod.node.front.grpc;

import dev.synod.api.ScopedNames;
import dev.synod.state.Command;
import dev.synod.state.KeyRange;
import dev.synod.state.Reply;
import java.util.Comparator;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * A namespace, which is a hidden prefix of names: {@code a} in namespace {@code n} is stored as {@code n/a}.
 * A namespace must not contain a '/'. Otherwise {@code b} in {@code n/a} and {@code a/b} in {@code n} would
 * be the same name.
 *
 * @param name name of the namespace, without the '/'
 * @param isScoped whether the request has written {@code @NAME/} before its name
 */
record Namespace(String name, boolean isScoped) {
    static final Namespace DEFAULT = new Namespace("default");

    Namespace(String name) {
        this(name, false);
    }

    /** The namespace of a name, a prefix or a bound in a request for this namespace. */
    Namespace resolve(String given) {
        return ScopedNames.isScoped(given) ? new Namespace(ScopedNames.namespace(name, given), true) : this;
    }

    /** The namespace of the keys of a range in a request for this namespace. */
    Namespace resolve(dev.synod.coordination.v1.KeyRange range) {
        return resolve(switch (range.getRangeCase()) {
            case KEY -> range.getKey();
            case PREFIX -> range.getPrefix();
            case BOUNDS -> range.getBounds().getFrom();
            case RANGE_NOT_SET -> "";
        });
    }

    /** The stored form of a name without a scope. */
    String stored(String local) {
        return name + '/' + local;
    }

    /** The name that applications see, in the form of their request. */
    String shown(String stored) {
        return isScoped ? '@' + stored : stored.substring(name.length() + 1);
    }

    /** All names in this namespace. */
    KeyRange all() {
        return KeyRange.prefix(stored(""));
    }

    /**
     * The refusal of a command, with names as applications see them.
     *
     * @param scoped the stored names that the request has given with a scope
     */
    static Reply.Refused shown(Reply.Refused refused, Command command, Set<String> scoped) {
        // One pass with the longest names first, because a stored name can be a part of another.
        String names = command.names().stream().filter(refused.text()::contains).distinct()
                .sorted(Comparator.comparingInt(String::length).reversed()).map(Pattern::quote)
                .collect(Collectors.joining("|"));
        if (names.isEmpty()) {
            return refused;
        }
        String text = Pattern.compile(names).matcher(refused.text()).replaceAll(found -> {
            String stored = found.group();
            String shown = scoped.contains(stored) ? '@' + stored : of(stored).shown(stored);
            return Matcher.quoteReplacement(shown);
        });
        return new Reply.Refused(refused.reason(), text, refused.current());
    }

    /** The namespace of a stored name. */
    static Namespace of(String stored) {
        return new Namespace(stored.substring(0, stored.indexOf('/')));
    }
}
