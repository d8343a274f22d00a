package dev.synod.simulation.check;

import java.util.Map;
import java.util.TreeMap;

/**
 * An external store that a lock protects, as applications should build it: it accepts a write only if its
 * token is not below the greatest one so far. Each token belongs to one grant, whatever clocks and pauses do
 * (P1). Otherwise the store would accept the writes of two clients with one token.
 */
public final class FencedRegister {
    private record Written(long token, String writer) {}

    private final Map<String, Written> newest = new TreeMap<>();
    private long rejected;

    /** Creates an empty store. */
    public FencedRegister() {}

    /**
     * A write under the lock.
     *
     * @return whether the store accepted it
     * @throws Violation if another client has used the same token
     */
    public boolean write(String lock, long token, String writer) {
        Written last = newest.get(lock);
        if (last != null && last.token() == token && !last.writer().equals(writer)) {
            throw new Violation("P1", writer + " and " + last.writer() + " both write under " + lock
                    + " by token " + token);
        }
        if (last != null && last.token() > token) {
            rejected++;
            return false;
        }
        newest.put(lock, new Written(token, writer));
        return true;
    }

    /** The number of writes that came too late. */
    public long rejected() {
        return rejected;
    }
}
