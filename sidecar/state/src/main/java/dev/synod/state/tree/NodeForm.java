package dev.synod.state.tree;

import dev.synod.bytes.ByteReader;
import dev.synod.bytes.Bytes;
import dev.synod.state.pages.Cursor;
import java.util.List;

/**
 * Reads single parts of a node in its pages, so that a check of its version does not copy a megabyte. As
 * {@link TreeForms} writes it, a node has a key, its data, its access control list, and its numbers.
 */
final class NodeForm {
    private final Cursor row;
    private final Key key;
    private final boolean hasData;
    private final int dataLength;
    private final int aclAt;
    private final int numbersAt;

    NodeForm(Cursor row, Key key) {
        this.row = row;
        this.key = key;
        var start = new ByteReader(row.copy(key.length(), 1 + Integer.BYTES));
        hasData = start.readBoolean();
        dataLength = hasData ? start.readInt() : 0;
        aclAt = key.length() + start.position() + dataLength;
        numbersAt = row.length() - TreeForms.NODE_NUMBERS_BYTES;
    }

    boolean hasData() {
        return hasData;
    }

    int dataLength() {
        return dataLength;
    }

    Bytes data() {
        return Bytes.of(row.copy(aclAt - dataLength, dataLength));
    }

    boolean hasOpenAcl() {
        return numbersAt - aclAt == 1;
    }

    List<Acl> acl() {
        return TreeForms.readAcl(new ByteReader(row.copy(aclAt, numbersAt - aclAt)));
    }

    TreeElement.OfNode withoutData(List<Acl> acl) {
        var numbers = new ByteReader(row.copy(numbersAt, TreeForms.NODE_NUMBERS_BYTES));
        return TreeForms.readNumbers(numbers, key.group(), key.name(), null, acl);
    }
}
