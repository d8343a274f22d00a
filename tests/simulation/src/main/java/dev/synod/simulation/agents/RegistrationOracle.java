package dev.synod.simulation.agents;

import dev.synod.simulation.check.Violation;
import dev.synod.state.KeyValue;
import dev.synod.state.StateEvent;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Objects;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Checks the writes of registrations in the chosen log. It knows their promises, but not their rules.
 *
 * <ul>
 *   <li>{@code registered-last}: a registration replaces the key of another one only with its first write in
 *   a session, and only if it has not stored the key in a previous session. Two registrations of one lost
 *   session count as one process.
 *   <li>{@code registered-value}: a registration never replaces its value with an earlier one.
 *   <li>{@code key-exists}: only its drop, its pod, the end of its session or force removes its key.
 * </ul>
 */
final class RegistrationOracle {
    static final List<String> KEYS = List.of("registered/0", "registered/1");

    private final PromiseOracle promises;
    /** By the name and the session. */
    private final TreeMap<String, RegistrationWork> works = new TreeMap<>();
    private final TreeSet<String> haveWritten = new TreeSet<>();
    /** The names of the registrations that may delete their keys. */
    private final TreeSet<String> mayDelete = new TreeSet<>();
    private final TreeMap<String, KeyValue> byKey = new TreeMap<>();
    private final TreeSet<Long> forcedRevisions = new TreeSet<>();

    RegistrationOracle(PromiseOracle promises) {
        this.promises = promises;
        promises.onEvent(this::happened);
    }

    void registers(RegistrationWork work) {
        works.put(work.name + " " + work.session(), work);
    }

    void mayDelete(RegistrationWork work) {
        mayDelete.add(work.name);
    }

    /** An administrator tries to delete the key that has this revision. */
    void deletesByForce(long revision) {
        forcedRevisions.add(revision);
    }

    /** The key in the chosen log; null if it is missing. */
    @Nullable
    KeyValue value(String key) {
        return byKey.get(key);
    }

    /** Whether the key has the latest value of a registration, belongs to another one, or is rightly gone. */
    boolean isSettled(RegistrationWork work) {
        KeyValue value = byKey.get(work.key);
        if (value == null || value.session() == 0) {
            return !work.isWanted();
        }
        return !nameOf(value).equals(work.name)
                || work.isWanted() && value.session() == work.session() && textOf(value).equals(work.value());
    }

    /** A key that exists although all registrations have ended; null if there is none. */
    @Nullable
    String leftBehind() {
        return byKey.values().stream().filter(value -> value.session() != 0).findFirst()
                .map(value -> "nobody deletes the key " + value.key()).orElse(null);
    }

    private void happened(StateEvent event) {
        if (event instanceof StateEvent.ValuePut put && KEYS.contains(put.key())) {
            KeyValue previous = byKey.put(put.key(), put.value());
            if (put.value().session() != 0) {
                checkWrite(put.value(), previous);
            }
        } else if (event instanceof StateEvent.ValueDeleted gone && byKey.containsKey(gone.key())) {
            checkDeletion(Objects.requireNonNull(byKey.remove(gone.key())));
        }
    }

    private void checkWrite(KeyValue value, @Nullable KeyValue previous) {
        String id = nameOf(value) + " " + value.session();
        RegistrationWork work = Objects.requireNonNull(works.get(id));
        boolean mayTake = haveWritten.add(id) && !work.continues;
        if (previous == null || previous.session() == 0) {
            return;
        }
        if (!nameOf(previous).equals(work.name) && !mayTake && !work.hadSession(previous.session())) {
            throw new Violation("registered-last", work + " has taken the key from " + nameOf(previous));
        }
        if (nameOf(previous).equals(work.name) && !mayTake && versionOf(value) < versionOf(previous)) {
            throw new Violation("registered-value", work + " has replaced " + textOf(previous));
        }
    }

    private void checkDeletion(KeyValue value) {
        if (value.session() != 0 && !mayDelete.contains(nameOf(value))
                && !forcedRevisions.contains(value.modRevision())
                && promises.state().session(value.session()) != null
                && works.values().stream().noneMatch(
                        other -> !other.name.equals(nameOf(value)) && other.hadSession(value.session()))) {
            throw new Violation("key-exists", textOf(value) + " was deleted while it was registered");
        }
    }

    private static String textOf(KeyValue value) {
        return new String(value.value().array(), StandardCharsets.UTF_8);
    }

    private static String nameOf(KeyValue value) {
        return textOf(value).substring(0, textOf(value).lastIndexOf(' '));
    }

    private static long versionOf(KeyValue value) {
        return Long.parseLong(textOf(value).substring(nameOf(value).length() + 1));
    }
}
