package dev.synod.simulation.agents;

import dev.synod.simulation.check.Violation;
import dev.synod.state.Cause;
import dev.synod.state.KeyValue;
import dev.synod.state.StateEvent;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Compares what sets and keys were told with the chosen log. It knows their promises, but not their rules.
 *
 * <ul>
 *   <li>{@code one-holder}: no two sets work under one lock, unless both share it or it was broken.
 *   <li>{@code key-grant}: a key is stored once, and is granted with that revision.
 *   <li>{@code key-exists}: only its drop, the end of its session or another writer removes a key.
 *   <li>{@code left-behind}: nothing is left of a set or a key that has reported so.
 * </ul>
 *
 * The log may lag behind an answer. So the last rule is checked when the log has a key that was requested
 * after that report.
 */
final class HoldOracle {
    /** What is known of one key. Times are positions in the order of the calls of this oracle. */
    private static final class Binding {
        final KeyWork work;
        final long requestedAt;
        long endedAt = Long.MAX_VALUE;
        long storedRevision;

        Binding(KeyWork work, long requestedAt) {
            this.work = work;
            this.requestedAt = requestedAt;
        }
    }

    private final PromiseOracle promises;
    private final List<SetWork> granted = new ArrayList<>();
    private final TreeMap<Long, SetWork> idleAt = new TreeMap<>();
    private final TreeSet<Long> brokenTokens = new TreeSet<>();
    private final TreeMap<String, Binding> byValue = new TreeMap<>();
    private final TreeMap<String, KeyValue> byKey = new TreeMap<>();
    private final TreeSet<Long> forcedRevisions = new TreeSet<>();
    private long time;

    HoldOracle(PromiseOracle promises) {
        this.promises = promises;
        promises.onEvent(this::happened);
    }

    // ---- sets ---------------------------------------------------------------------------------------------

    void granted(SetWork set) {
        granted.removeIf(rival -> !rival.isAlive());
        for (SetWork rival : granted) {
            set.names.forEach(name -> checkHolders(set, rival, name));
        }
        granted.add(set);
    }

    private void checkHolders(SetWork set, SetWork rival, String name) {
        long older = Math.min(set.heldToken(name), rival.heldToken(name));
        if (older != 0 && !(set.isShared && rival.isShared) && !brokenTokens.contains(older)) {
            throw new Violation("one-holder", set + " and " + rival + " both work under " + name);
        }
    }

    void idle(SetWork set) {
        granted.remove(set);
        idleAt.put(++time, set);
    }

    // ---- keys ---------------------------------------------------------------------------------------------

    void binds(KeyWork work) {
        byValue.put(work.value, new Binding(work, ++time));
    }

    void checkGrant(KeyWork work) {
        long stored = bindingOf(work).storedRevision;
        if (stored != 0 && work.grantedRevision() != 0 && stored != work.grantedRevision()) {
            throw new Violation("key-grant",
                    work + " was stored at " + stored + ", but granted with " + work.grantedRevision());
        }
    }

    void ended(KeyWork work) {
        bindingOf(work).endedAt = ++time;
    }

    /** The key in the chosen log; null if it is missing. */
    @Nullable
    KeyValue value(String key) {
        return byKey.get(key);
    }

    /** Whether the key was stored, and has been replaced or deleted since then. */
    boolean hasChanged(KeyWork work) {
        Binding binding = bindingOf(work);
        return binding.storedRevision != 0 && bindingOf(byKey.get(work.key)) != binding;
    }

    /** An administrator tries to delete the key that has this revision. */
    void deletesByForce(long revision) {
        forcedRevisions.add(revision);
    }

    private Binding bindingOf(KeyWork work) {
        return Objects.requireNonNull(byValue.get(work.value));
    }

    private @Nullable Binding bindingOf(@Nullable KeyValue value) {
        return value == null ? null : byValue.get(new String(value.value().array(), StandardCharsets.UTF_8));
    }

    // ---- the log ------------------------------------------------------------------------------------------

    private void happened(StateEvent event) {
        if (event instanceof StateEvent.LockLeft left && left.cause() == Cause.BROKEN) {
            brokenTokens.add(left.token());
        } else if (event instanceof StateEvent.ValuePut put && put.key().startsWith(HoldPods.KEYS)) {
            stored(put.value());
        } else if (event instanceof StateEvent.ValueDeleted gone && byKey.containsKey(gone.key())) {
            deleted(Objects.requireNonNull(byKey.remove(gone.key())));
        }
    }

    private void stored(KeyValue value) {
        Binding binding = bindingOf(value);
        if (binding != null) {
            if (binding.storedRevision != 0) {
                throw new Violation("key-grant", binding.work + " was stored twice");
            }
            binding.storedRevision = value.modRevision();
            checkGrant(binding.work);
            checkEndedBefore(binding.requestedAt);
        }
        byKey.put(value.key(), value);
    }

    private void checkEndedBefore(long requestedAt) {
        for (KeyValue value : byKey.values()) {
            Binding binding = bindingOf(value);
            if (binding != null && binding.endedAt < requestedAt) {
                throw new Violation("left-behind", binding.work + " exists after its end");
            }
        }
        while (!idleAt.isEmpty() && idleAt.firstKey() < requestedAt) {
            SetWork set = idleAt.pollFirstEntry().getValue();
            if (set.names.stream().anyMatch(name -> promises.state().claimsLock(name, set.claimant()))) {
                throw new Violation("left-behind", set + " has a claim after its end");
            }
        }
    }

    private void deleted(KeyValue value) {
        Binding binding = bindingOf(value);
        if (binding != null && !binding.work.isDropped() && !forcedRevisions.contains(value.modRevision())
                && promises.state().session(value.session()) != null) {
            throw new Violation("key-exists", binding.work + " was deleted while it was held");
        }
    }

    /** What is in the cluster although all work has ended; null if there is nothing. */
    @Nullable
    String leftBehind(List<String> locks) {
        for (String name : locks) {
            if (!promises.state().lock(name).holders().isEmpty()) {
                return "nobody releases " + name + ": " + promises.state().lock(name).holders();
            }
        }
        return byKey.values().stream().filter(value -> bindingOf(value) != null).findFirst()
                .map(value -> "nobody deletes the key " + value.key()).orElse(null);
    }
}
