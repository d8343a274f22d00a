package dev.synod.state.tree;

import dev.synod.bytes.ByteWriter;
import dev.synod.bytes.Bytes;
import dev.synod.state.Place;
import dev.synod.state.StoreElement;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** An immutable piece of the tree. A snapshot consists of them, in the order of {@link Tree#forEach}. */
public sealed interface TreeElement extends StoreElement {
    @Override
    default Place place() {
        int type = TreeForms.typeOf(this);
        return switch (this) {
            case OfNode e -> new Place(type, 0, e.parent(), 0, e.name());
            case OfFamily e -> new Place(type, 0, e.path(), 0, "");
            case OfStream e -> new Place(type, e.session(), "", 0, "");
            case OfClock e -> new Place(type, 0, "", 0, "");
        };
    }

    @Override
    default void write(ByteWriter writer) {
        TreeForms.write(writer, this);
    }

    /**
     * A node, without what its children change.
     *
     * @param parent path of its parent; empty for the root
     * @param name empty for the root
     * @param czxid revision that created it
     * @param mzxid revision that changed its data last
     * @param owner the session of an ephemeral node, the milliseconds that a TTL node lives, otherwise 0
     */
    record OfNode(
            String parent, String name, @Nullable Bytes data, List<Acl> acl, long czxid, long mzxid,
            long ctimeMillis, long mtimeMillis, int version, int aclVersion, Lifetime lifetime, long owner)
            implements TreeElement {

        /** The whole path. */
        public String path() {
            return name.isEmpty() ? Paths.ROOT : Paths.join(parent, name);
        }

        OfNode withData(@Nullable Bytes next, long revision, long millis) {
            return new OfNode(parent, name, next, acl, czxid, revision, ctimeMillis, millis, version + 1,
                    aclVersion, lifetime, owner);
        }

        OfNode withAcl(List<Acl> next) {
            return new OfNode(parent, name, data, next, czxid, mzxid, ctimeMillis, mtimeMillis, version,
                    aclVersion + 1, lifetime, owner);
        }

        OfNode holding(@Nullable Bytes next) {
            return new OfNode(parent, name, next, acl, czxid, mzxid, ctimeMillis, mtimeMillis, version,
                    aclVersion, lifetime, owner);
        }
    }

    /**
     * What the children of a node change. It is an element of its own, so that creating a child does not hash
     * the data of the parent; only nodes that ever had a child have one.
     *
     * @param path the path of the node
     * @param creates number of children that were ever created, which numbers sequential nodes. It wraps
     *     around, as in ZooKeeper
     * @param pzxid revision that created or deleted a child last
     */
    record OfFamily(String path, int creates, long pzxid) implements TreeElement {}

    /**
     * The last write of a session that was carried out. It is an element of its own, so that a write does not
     * hash the whole session.
     *
     * @param session its number; 0 for imports, whose writes are counted in the same way
     * @param attachment attach generation that sent the write; the revision that was read for an import
     * @param number the number of the write, from 1 for each attachment
     */
    record OfStream(long session, long attachment, long number) implements TreeElement {}

    /** The time for what follows. The leader writes it into the log, so that it is equal on all members. */
    record OfClock(long millis) implements TreeElement {}
}
