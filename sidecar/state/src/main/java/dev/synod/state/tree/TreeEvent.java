package dev.synod.state.tree;

import dev.synod.state.StateEvent;
import java.util.List;

/**
 * A change that watches report. Changes of access control lists are not reported.
 *
 * @param kind what happened
 * @param path the path of the node
 * @param revision the revision of the change
 * @param acl the access control list of the node, or the one that it had when it was deleted: clients that
 *     may not read the node are not notified
 * @param parentAcl the access control list of its parent, for watches of the parent's children
 */
public record TreeEvent(Kind kind, String path, long revision, List<Acl> acl, List<Acl> parentAcl)
        implements StateEvent.OfStore {
    /** What happened to a node. */
    public enum Kind {
        /** It was created. */
        CREATED,
        /** Its data was replaced. */
        CHANGED,
        /** It was deleted. */
        DELETED
    }
}
