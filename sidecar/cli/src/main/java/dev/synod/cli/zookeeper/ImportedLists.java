package dev.synod.cli.zookeeper;

import dev.synod.admin.failure.CommandException;
import dev.synod.admin.failure.ExitStatus;
import dev.synod.state.tree.Acl;
import dev.synod.state.tree.Acls;
import dev.synod.state.tree.TreeLimits;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;

/** Checks that the access control lists of a ZooKeeper server lock nobody out when they are imported. */
final class ImportedLists {
    private final Consumer<String> warnings;
    private final Set<String> reportedSchemes = new HashSet<>();

    ImportedLists(Consumer<String> warnings) {
        this.warnings = warnings;
    }

    /** Throws if a list cannot be copied, or gives a permission that no client of Synod can get. */
    void check(String path, List<Acl> acl) {
        // Lists and texts that are too long are read as empty.
        if (acl.isEmpty()
                || acl.stream().anyMatch(entry -> entry.scheme().isEmpty() || entry.id().isEmpty())) {
            throw new CommandException(ExitStatus.DATA, """
                    the access control list of %s is too long: a node of Synod has at most %s entries with \
                    ids of at most %s bytes; shorten it on the ZooKeeper server"""
                    .formatted(path, TreeLimits.ACL_ENTRIES_MAX, TreeLimits.ACL_TEXT_BYTES_MAX));
        }
        int reachable = 0;
        for (Acl entry : acl) {
            if (entry.scheme().equals("digest") && entry.id().endsWith(":x")) {
                throw new CommandException(ExitStatus.DENIED, """
                        the ZooKeeper server hides the password in the entry %s of %s, so a copy would lock \
                        its owner out: add --auth-file with digest:USER:PASSWORD of a user who may \
                        administer the node, or of the superuser"""
                        .formatted(ZkAcl.text(entry), path));
            }
            reachable |= Acls.isValid(entry) ? entry.permissions() : 0;
        }
        for (Acl entry : acl) {
            if ((entry.permissions() & Acl.ALL & ~reachable) != 0) {
                throw new CommandException(ExitStatus.DATA, """
                        no client of Synod can satisfy the entry %s of %s, and no other entry gives its \
                        permissions: add an entry with the scheme digest, ip or world on the ZooKeeper \
                        server"""
                        .formatted(ZkAcl.text(entry), path));
            }
            if (!Acls.isValid(entry) && reportedSchemes.add(entry.scheme())) {
                warnings.accept("""
                        entries such as %s of %s are copied, but have no effect: their clients must use \
                        another entry of the list"""
                        .formatted(ZkAcl.text(entry), path));
            }
        }
    }
}
