package dev.synod.simulation.check;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Checks P1 from the answers of clients alone: the tokens of a lock increase. If one grant was requested
 * after another one was answered, it has the greater token. No two grants have the same token.
 */
public final class TokenOrder {
    /** A grant as its client saw it. */
    private record Seen(String claimant, boolean alone, long token, long calledAt, long returnedAt) {}

    private final Map<String, List<Seen>> byLock = new TreeMap<>();

    /** Creates a check without any grants. */
    public TokenOrder() {}

    /**
     * A client was notified that it holds {@code lock}.
     *
     * @param claimant the client, which may be notified of a grant several times
     * @param alone whether it is the only holder. With other holders, a client that acquires the lock again
     *     may have an older token
     */
    public void granted(String lock, String claimant, boolean alone, long token, long calledAt,
            long returnedAt) {
        byLock.computeIfAbsent(lock, name -> new ArrayList<>())
                .add(new Seen(claimant, alone, token, calledAt, returnedAt));
    }

    /**
     * Checks all grants.
     *
     * @return their number
     * @throws Violation if the tokens do not increase
     */
    public int check() {
        int checked = 0;
        for (Map.Entry<String, List<Seen>> lock : byLock.entrySet()) {
            checkUnique(lock.getKey(), lock.getValue());
            checkRising(lock.getKey(), lock.getValue());
            checked += lock.getValue().size();
        }
        return checked;
    }

    private static void checkUnique(String lock, List<Seen> grants) {
        Map<Long, String> owners = new TreeMap<>();
        for (Seen grant : grants) {
            String other = owners.putIfAbsent(grant.token(), grant.claimant());
            if (other != null && !other.equals(grant.claimant())) {
                throw new Violation("P1", other + " and " + grant.claimant() + " were both granted " + lock
                        + " by token " + grant.token());
            }
        }
    }

    /**
     * Processes calls and returns in the order of time. Each call records the greatest token that was
     * returned before.
     */
    private static void checkRising(String lock, List<Seen> grants) {
        List<Seen> byCall = new ArrayList<>(grants);
        byCall.sort(Comparator.comparingLong(Seen::calledAt));
        List<Seen> byReturn = new ArrayList<>(grants);
        byReturn.sort(Comparator.comparingLong(Seen::returnedAt));
        int returned = 0;
        Seen greatest = null;
        for (Seen grant : byCall) {
            while (byReturn.get(returned).returnedAt() < grant.calledAt()) {
                Seen before = byReturn.get(returned++);
                greatest = greatest == null || before.token() > greatest.token() ? before : greatest;
            }
            boolean again = greatest != null && greatest.claimant().equals(grant.claimant());
            if (greatest != null && greatest.token() >= grant.token() && !again && grant.alone()) {
                throw new Violation("P1", grant.claimant() + " was granted " + lock + " by token "
                        + grant.token() + ", asked for after " + greatest.claimant() + " had token "
                        + greatest.token());
            }
        }
    }
}
