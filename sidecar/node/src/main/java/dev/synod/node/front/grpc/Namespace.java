package dev.synod.node.front.grpc;

import dev.synod.state.Command;
import dev.synod.state.KeyRange;
import dev.synod.state.Reply;

/**
 * A namespace, which is a hidden prefix of names: {@code a} in namespace {@code n} is stored as {@code n/a}.
 * A namespace must not contain a '/'. Otherwise {@code b} in {@code n/a} and {@code a/b} in {@code n} would
 * be the same name.
 *
 * @param name name of the namespace, without the '/'
 */
record Namespace(String name) {
    static final Namespace DEFAULT = new Namespace("default");

    /** The stored form of a name. */
    String stored(String shown) {
        return name + '/' + shown;
    }

    /** The name that applications see. */
    String shown(String stored) {
        return stored.substring(name.length() + 1);
    }

    /** All names in this namespace. */
    KeyRange all() {
        return KeyRange.prefix(stored(""));
    }

    /** The refusal of a command, with names as applications see them. */
    static Reply.Refused shown(Reply.Refused refused, Command command) {
        String text = refused.text();
        for (String stored : command.names()) {
            text = text.replace(stored, of(stored).shown(stored));
        }
        return new Reply.Refused(refused.reason(), text, refused.current());
    }

    /** The namespace of a stored name. */
    static Namespace of(String stored) {
        return new Namespace(stored.substring(0, stored.indexOf('/')));
    }
}
