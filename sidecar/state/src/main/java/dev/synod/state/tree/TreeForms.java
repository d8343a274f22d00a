package dev.synod.state.tree;

import dev.synod.bytes.ByteReader;
import dev.synod.bytes.ByteWriter;
import dev.synod.bytes.Bytes;
import dev.synod.bytes.MalformedException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The forms in bytes of elements and operations. Each thing has one form: what is read and written again
 * gives the same bytes.
 */
public final class TreeForms {
    // The number of a type never changes, and is never used again. Those of elements go on where the other
    // elements of the state end, and are the order in a snapshot.
    static final int NODE = 8;
    private static final int FAMILY = 9;
    private static final int STREAM = 10;
    static final int CLOCK = 11;

    private static final int CREATE = 0;
    private static final int DELETE = 1;
    private static final int SET_DATA = 2;
    private static final int SET_ACL = 3;
    private static final int CHECK = 4;

    private static final Lifetime[] LIFETIMES = Lifetime.values();

    /** The bytes of a node after its access control list. */
    static final int NODE_NUMBERS_BYTES = 5 * Long.BYTES + 2 * Integer.BYTES + 1;

    /** Fewest bytes of an access control entry: its permissions and two texts. */
    private static final int ACL_BYTES_MIN = Integer.BYTES + 2 * Short.BYTES;

    /** Fewest bytes of an identity: two texts. */
    public static final int IDENTITY_BYTES_MIN = 2 * Short.BYTES;

    /** Fewest bytes of the operations of a transaction: their number. */
    public static final int OPERATIONS_BYTES_MIN = Integer.BYTES;

    /** Fewest bytes of an operation: its type and a path. */
    private static final int OPERATION_BYTES_MIN = 1 + Short.BYTES;

    private TreeForms() {}

    // Elements.

    /** The number of an element's type. */
    public static int typeOf(TreeElement element) {
        return switch (element) {
            case TreeElement.OfNode e -> NODE;
            case TreeElement.OfFamily e -> FAMILY;
            case TreeElement.OfStream e -> STREAM;
            case TreeElement.OfClock e -> CLOCK;
        };
    }

    /** Writes an element: a byte for the type, then what the element holds. */
    public static void write(ByteWriter w, TreeElement element) {
        w.writeByte(typeOf(element));
        switch (element) {
            case TreeElement.OfNode e -> writeNode(w, e);
            case TreeElement.OfFamily e -> {
                writePath(w, e.path());
                w.writeInt(e.creates());
                w.writeLong(e.pzxid());
            }
            case TreeElement.OfStream e -> {
                w.writeLong(e.session());
                w.writeLong(e.attachment());
                w.writeLong(e.number());
            }
            case TreeElement.OfClock e -> w.writeLong(e.millis());
        }
    }

    /**
     * Reads an element behind its type.
     *
     * @throws MalformedException when the bytes are the form of none
     */
    public static TreeElement readElement(ByteReader r, int type) {
        return switch (type) {
            case NODE -> readNode(r);
            case FAMILY -> new TreeElement.OfFamily(readPath(r), r.readInt(), r.readLong());
            case STREAM -> new TreeElement.OfStream(r.readLong(), r.readLong(), r.readLong());
            case CLOCK -> new TreeElement.OfClock(r.readLong());
            default -> throw new MalformedException("an unknown type of element");
        };
    }

    private static void writeNode(ByteWriter w, TreeElement.OfNode node) {
        writePath(w, node.parent());
        writePath(w, node.name());
        writeData(w, node.data());
        writeAcl(w, node.acl());
        w.writeLong(node.czxid());
        w.writeLong(node.mzxid());
        w.writeLong(node.ctimeMillis());
        w.writeLong(node.mtimeMillis());
        w.writeInt(node.version());
        w.writeInt(node.aclVersion());
        w.writeByte(node.lifetime().ordinal());
        w.writeLong(node.owner());
    }

    private static TreeElement.OfNode readNode(ByteReader r) {
        return readNumbers(r, readPath(r), readPath(r), readData(r), readAcl(r));
    }

    /** Reads the last {@link #NODE_NUMBERS_BYTES} of a node. */
    static TreeElement.OfNode readNumbers(ByteReader r, String parent, String name, @Nullable Bytes data,
            List<Acl> acl) {
        return new TreeElement.OfNode(parent, name, data, acl, r.readLong(), r.readLong(), r.readLong(),
                r.readLong(), r.readInt(), r.readInt(), readLifetime(r), r.readLong());
    }

    private static Lifetime readLifetime(ByteReader r) {
        int number = r.readByte();
        if (number >= LIFETIMES.length) {
            throw new MalformedException("an unknown lifetime of a node");
        }
        return LIFETIMES[number];
    }

    // Operations.

    /** Writes the operations of a transaction. */
    public static void writeOperations(ByteWriter w, List<TreeOperation> operations) {
        w.writeNaturalInt(operations.size());
        operations.forEach(operation -> writeOperation(w, operation));
    }

    /**
     * Reads the operations of a transaction.
     *
     * @throws MalformedException when the bytes are no such list
     */
    public static List<TreeOperation> readOperations(ByteReader r) {
        int count = r.readCount(OPERATION_BYTES_MIN);
        List<TreeOperation> operations = new ArrayList<>(count);
        while (operations.size() < count) {
            operations.add(readOperation(r));
        }
        return Collections.unmodifiableList(operations);
    }

    /** Writes nodes of another tree. */
    public static void writeImport(ByteWriter w, TreeImport imported) {
        w.writeLong(imported.number());
        w.writeNaturalInt(imported.known().size());
        imported.known().forEach(node -> {
            writePath(w, node.path());
            w.writeInt(node.aclVersion());
        });
        writeUnnumberedImport(w, imported);
    }

    /**
     * Reads nodes of another tree.
     *
     * @throws MalformedException when the bytes are none
     */
    public static TreeImport readImport(ByteReader r) {
        long number = r.readLong();
        if (number < 1) {
            throw new MalformedException("an import has the number " + number + "; the first is 1");
        }
        int count = r.readCount(Short.BYTES + Integer.BYTES);
        List<TreeImport.Known> known = new ArrayList<>(count);
        while (known.size() < count) {
            known.add(new TreeImport.Known(readPath(r), r.readInt()));
        }
        TreeImport nodes = readUnnumberedImport(r);
        return new TreeImport(nodes.revision(), number, Collections.unmodifiableList(known), nodes.deleted(),
                nodes.elements());
    }

    /** Writes an import in the form of level 3. */
    public static void writeUnnumberedImport(ByteWriter w, TreeImport imported) {
        w.writeLong(imported.revision());
        w.writeNaturalInt(imported.deleted().size());
        imported.deleted().forEach(path -> writePath(w, path));
        w.writeNaturalInt(imported.elements().size());
        imported.elements().forEach(element -> write(w, element));
    }

    /**
     * Reads an import in the form of level 3.
     *
     * @throws MalformedException when the bytes are none
     */
    public static TreeImport readUnnumberedImport(ByteReader r) {
        long revision = r.readLong();
        int paths = r.readCount(Short.BYTES);
        List<String> deleted = new ArrayList<>(paths);
        while (deleted.size() < paths) {
            deleted.add(readPath(r));
        }
        int count = r.readCount(1);
        List<TreeElement> elements = new ArrayList<>(count);
        while (elements.size() < count) {
            elements.add(readElement(r, r.readByte()));
        }
        return new TreeImport(revision, Collections.unmodifiableList(deleted),
                Collections.unmodifiableList(elements));
    }

    private static void writeOperation(ByteWriter w, TreeOperation operation) {
        switch (operation) {
            case TreeOperation.Create o -> {
                w.writeByte(CREATE);
                writePath(w, o.path());
                writeData(w, o.data());
                writeAcl(w, o.acl());
                w.writeInt(o.flags());
                w.writeLong(o.ttlMillis());
            }
            case TreeOperation.Delete o -> {
                w.writeByte(DELETE);
                writePath(w, o.path());
                w.writeInt(o.version());
            }
            case TreeOperation.SetData o -> {
                w.writeByte(SET_DATA);
                writePath(w, o.path());
                writeData(w, o.data());
                w.writeInt(o.version());
            }
            case TreeOperation.SetAcl o -> {
                w.writeByte(SET_ACL);
                writePath(w, o.path());
                writeAcl(w, o.acl());
                w.writeInt(o.version());
            }
            case TreeOperation.Check o -> {
                w.writeByte(CHECK);
                writePath(w, o.path());
                w.writeInt(o.version());
            }
        }
    }

    private static TreeOperation readOperation(ByteReader r) {
        return switch (r.readByte()) {
            case CREATE -> new TreeOperation.Create(readPath(r), readData(r), readAcl(r), r.readInt(),
                    r.readLong());
            case DELETE -> new TreeOperation.Delete(readPath(r), r.readInt());
            case SET_DATA -> new TreeOperation.SetData(readPath(r), readData(r), r.readInt());
            case SET_ACL -> new TreeOperation.SetAcl(readPath(r), readAcl(r), r.readInt());
            case CHECK -> new TreeOperation.Check(readPath(r), r.readInt());
            default -> throw new MalformedException("an unknown type of operation on the tree");
        };
    }

    // Parts.

    /** Writes something that a client has proved about itself. */
    public static void writeIdentity(ByteWriter w, AuthId identity) {
        w.writeText(identity.scheme(), TreeLimits.ACL_TEXT_BYTES_MAX);
        w.writeText(identity.id(), TreeLimits.ACL_TEXT_BYTES_MAX);
    }

    /** Reads something that a client has proved about itself. */
    public static AuthId readIdentity(ByteReader r) {
        return new AuthId(r.readText(TreeLimits.ACL_TEXT_BYTES_MAX),
                r.readText(TreeLimits.ACL_TEXT_BYTES_MAX));
    }

    /** Writes a path, which need not be valid. */
    public static void writePath(ByteWriter w, String path) {
        w.writeText(path, TreeLimits.PATH_BYTES_MAX);
    }

    /** Reads a path, which need not be valid. */
    public static String readPath(ByteReader r) {
        return r.readText(TreeLimits.PATH_BYTES_MAX);
    }

    private static void writeData(ByteWriter w, @Nullable Bytes data) {
        w.writeBoolean(data != null);
        if (data != null) {
            w.writeSizedBytes(data);
        }
    }

    private static @Nullable Bytes readData(ByteReader r) {
        return r.readBoolean() ? r.readSizedBytes() : null;
    }

    /** Most lists are the open one, which takes one byte. */
    private static void writeAcl(ByteWriter w, List<Acl> acl) {
        boolean isOpen = acl.equals(Acls.OPEN);
        w.writeBoolean(isOpen);
        if (isOpen) {
            return;
        }
        w.writeNaturalInt(acl.size());
        for (Acl entry : acl) {
            w.writeInt(entry.permissions());
            w.writeText(entry.scheme(), TreeLimits.ACL_TEXT_BYTES_MAX);
            w.writeText(entry.id(), TreeLimits.ACL_TEXT_BYTES_MAX);
        }
    }

    static List<Acl> readAcl(ByteReader r) {
        if (r.readBoolean()) {
            return Acls.OPEN;
        }
        int count = r.readCount(ACL_BYTES_MIN);
        List<Acl> acl = new ArrayList<>(count);
        while (acl.size() < count) {
            acl.add(new Acl(r.readInt(), r.readText(TreeLimits.ACL_TEXT_BYTES_MAX),
                    r.readText(TreeLimits.ACL_TEXT_BYTES_MAX)));
        }
        if (count > TreeLimits.ACL_ENTRIES_MAX || acl.equals(Acls.OPEN)) {
            throw new MalformedException("an access control list in a form that is never written");
        }
        return Collections.unmodifiableList(acl);
    }
}
