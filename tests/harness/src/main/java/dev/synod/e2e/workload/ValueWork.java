package dev.synod.e2e.workload;

import dev.synod.client.Coordination;
import java.util.Random;

/**
 * Writes and reads at a constant rate. Half of the operations use keys of this run, in turn, and the others
 * use keys that all pods share. The shared keys change every ten seconds, so that the history of each key
 * remains short enough for the search, and are used again after an hour, so that the state does not grow
 * without limit.
 */
final class ValueWork implements Work {
    private static final int OWN_PLACES = 64;
    private static final int SHARED_KEYS = 3;
    private static final long BUCKET_MILLIS = 10_000;
    private static final long BUCKETS = 360;

    private final Journalled journalled;
    private final String prefix;
    private final String pod;
    private final long everyMillis;
    private final Random random = new Random();
    private int written;

    ValueWork(Journal journal, String prefix, String pod, long everyMillis) {
        this.prefix = prefix;
        journalled = new Journalled(journal);
        this.pod = pod;
        this.everyMillis = everyMillis;
    }

    @Override
    public long once(Coordination coordination) {
        return once(ValueApi.of(coordination));
    }

    long once(ValueApi values) {
        switch (random.nextInt(10)) {
            case 0, 1 -> journalled.put(values, shared());
            case 2 -> {
                String key = shared();
                long found = journalled.read(values, key);
                journalled.swap(values, key, found);
            }
            case 3, 4 -> journalled.read(values, shared());
            default -> journalled.put(values, prefix + "own/" + pod + "/" + written++ % OWN_PLACES);
        }
        return everyMillis;
    }

    private String shared() {
        long bucket = System.currentTimeMillis() / BUCKET_MILLIS % BUCKETS;
        return prefix + "shared/" + bucket + "/" + random.nextInt(SHARED_KEYS);
    }
}
