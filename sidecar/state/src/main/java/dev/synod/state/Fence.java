package dev.synod.state;

import dev.synod.bytes.ByteReader;

/**
 * A fencing token, and the lock or election that it was granted for.
 *
 * @param domain whether it is a lock or an election
 * @param name name of the lock or election
 * @param token the revision of the grant
 */
public record Fence(Domain domain, String name, long token) implements Fields.Listed {
    static final int BYTES_MIN = 1 + Short.BYTES + Long.BYTES;

    Fence(ByteReader r) {
        this(Field.DOMAIN.read(r), Field.FENCE.read(r), Field.TOKEN.read(r));
    }

    @Override
    public void list(Fields fields) {
        fields.add(Field.DOMAIN, domain).add(Field.FENCE, name).add(Field.TOKEN, token);
    }
}
