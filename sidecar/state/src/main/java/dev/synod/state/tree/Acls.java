package dev.synod.state.tree;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Which access control lists are valid, and what they permit. */
public final class Acls {
    /** Permits everybody everything. Most nodes have it. */
    public static final List<Acl> OPEN = List.of(new Acl(Acl.ALL, "world", "anyone"));

    /** Permits everybody to read. */
    static final List<Acl> READABLE = List.of(new Acl(Acl.READ, "world", "anyone"));

    private Acls() {}

    /** Whether {@code acl} gives a client with these identities one of {@code permissions}. */
    public static boolean permits(List<Acl> acl, int permissions, List<AuthId> client) {
        for (Acl entry : acl) {
            if ((entry.permissions() & permissions) != 0 && isWorld(entry)) {
                return true;
            }
        }
        for (AuthId identity : client) {
            if (identity.scheme().equals(AuthId.SUPER)) {
                return true;
            }
            for (Acl entry : acl) {
                if ((entry.permissions() & permissions) != 0 && matches(entry, identity)) {
                    return true;
                }
            }
        }
        return false;
    }

    private static boolean isWorld(Acl entry) {
        return entry.scheme().equals("world") && entry.id().equals("anyone");
    }

    private static boolean matches(Acl entry, AuthId identity) {
        return entry.scheme().equals(identity.scheme())
                && (entry.id().equals(identity.id())
                        || entry.scheme().equals("ip") && Addresses.contains(entry.id(), identity.id()));
    }

    /**
     * The list that a node gets when a client asks for {@code acl}: without repeated entries, and with the
     * client's own identities in place of {@code auth}.
     *
     * @return null when the list is not valid
     */
    static @Nullable List<Acl> settled(List<Acl> acl, List<AuthId> client) {
        if (acl.equals(OPEN)) {
            return OPEN;
        }
        List<Acl> settled = new ArrayList<>();
        for (int i = 0; i < acl.size(); i++) {
            Acl entry = acl.get(i);
            if (acl.indexOf(entry) < i) {
                continue;
            }
            if (entry.scheme().equals("auth")) {
                int before = settled.size();
                for (AuthId identity : client) {
                    if (identity.scheme().equals("digest")) {
                        settled.add(new Acl(entry.permissions(), identity.scheme(), identity.id()));
                    }
                }
                if (settled.size() == before) {
                    return null;
                }
            } else if (isValid(entry)) {
                settled.add(entry);
            } else {
                return null;
            }
        }
        if (settled.isEmpty() || settled.size() > TreeLimits.ACL_ENTRIES_MAX) {
            return null;
        }
        return settled.equals(OPEN) ? OPEN : Collections.unmodifiableList(settled);
    }

    /** Whether an entry can be stored as it is, and some client can match it. */
    public static boolean isValid(Acl entry) {
        return switch (entry.scheme()) {
            case "world" -> isWorld(entry);
            case "digest" -> entry.id().split(":").length == 2; // as ZooKeeper does, also for "user:x:"
            case "ip" -> Addresses.isValid(entry.id());
            default -> false;
        };
    }
}
