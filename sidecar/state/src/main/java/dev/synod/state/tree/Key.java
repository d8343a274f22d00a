package dev.synod.state.tree;

import dev.synod.bytes.ByteReader;
import dev.synod.bytes.ByteWriter;
import dev.synod.bytes.LittleEndian;
import dev.synod.state.TeamPaths;
import dev.synod.state.pages.Cursor;
import dev.synod.state.pages.Probe;
import java.util.Arrays;

/**
 * The key of a row of a {@link Table}: a group and optionally a name, such as the path of a parent and the
 * name of its child. A row begins with one byte for its type, and then these texts, each after its length.
 *
 * <p>Texts are compared by their bytes in UTF-8. That is the order of their strings, which a snapshot needs,
 * because valid paths have no surrogates.
 */
final class Key implements Probe, Comparable<Key> {
    /** One more than a path has, for the slash after it. */
    private static final int TEXT_BYTES_MAX = TreeLimits.PATH_BYTES_MAX + 1;
    private static final int GROUP_AT = 1;

    /** The start of a row with this key. Only the rows of an index have its type, which is 0. */
    private final ByteWriter start;
    private final String group;
    private final String name;
    /** Where the name begins, or the end of a key without one. */
    private final int nameAt;

    /** A key without a name. It is equal to all rows of its group. */
    Key(String group) {
        this(group, "", false);
    }

    Key(String group, String name) {
        this(group, name, true);
    }

    private Key(String group, String name, boolean hasName) {
        this.group = group;
        this.name = name;
        start = new ByteWriter(GROUP_AT + 2 * Short.BYTES + group.length() + name.length());
        start.writeByte(0);
        start.writeText(group, TEXT_BYTES_MAX);
        nameAt = start.size();
        if (hasName) {
            start.writeText(name, TEXT_BYTES_MAX);
        }
    }

    String group() {
        return group;
    }

    String name() {
        return name;
    }

    /** See {@link TeamPaths#teamOf}. */
    String team() {
        return group.equals(TeamPaths.TEAMS) ? name : TeamPaths.teamOf(group);
    }

    /** The number of bytes of a row that belong to the key. */
    int length() {
        return start.size();
    }

    /** Writes the start of a row of an index. */
    void writeTo(ByteWriter row) {
        row.writeBytes(start.array(), 0, start.size());
    }

    @Override
    public int compareTo(byte[] array, int from) {
        int order = compareTexts(start.array(), GROUP_AT, array, from + GROUP_AT);
        return order != 0 || nameAt == start.size()
                ? order
                : compareTexts(start.array(), nameAt, array, from + nameAt);
    }

    /** Compares two keys that both have a name, or both have none. */
    @Override
    public int compareTo(Key other) {
        int order = group.compareTo(other.group);
        return order != 0 ? order : name.compareTo(other.name);
    }

    /** Whether the group of a row begins with the group of this key. */
    boolean isPrefixOf(Cursor row) {
        int length = LittleEndian.getShort(start.array(), GROUP_AT);
        int text = GROUP_AT + Short.BYTES;
        return LittleEndian.getShort(row.array(), row.from() + GROUP_AT) >= length
                && Arrays.equals(start.array(), text, text + length,
                        row.array(), row.from() + text, row.from() + text + length);
    }

    static int compareGroups(Cursor a, Cursor b) {
        return compareTexts(a.array(), a.from() + GROUP_AT, b.array(), b.from() + GROUP_AT);
    }

    static String groupOf(Cursor row) {
        return textAt(row.array(), row.from() + GROUP_AT);
    }

    /** The name of a row that has the group of this key. */
    String nameAt(byte[] array, int from) {
        return textAt(array, from + nameAt);
    }

    private static String textAt(byte[] array, int at) {
        return new ByteReader(array, at, array.length).readText(TEXT_BYTES_MAX);
    }

    private static int compareTexts(byte[] a, int aAt, byte[] b, int bAt) {
        int aLength = LittleEndian.getShort(a, aAt);
        int bLength = LittleEndian.getShort(b, bAt);
        int end = Short.BYTES + Math.min(aLength, bLength);
        for (int i = Short.BYTES; i < end; i++) { // for short texts, this is faster than Arrays.compare
            if (a[aAt + i] != b[bAt + i]) {
                return (a[aAt + i] & 0xFF) - (b[bAt + i] & 0xFF);
            }
        }
        return aLength - bLength;
    }
}
