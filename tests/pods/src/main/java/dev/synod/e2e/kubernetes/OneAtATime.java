package dev.synod.e2e.kubernetes;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Checks a rule for the operator: it must not delete the pod of a ready voter while another voter is away,
 * for whatever reason. A voter is away from the moment when its pod is deleted or its member ends until the
 * member with this number is ready again. A voter that was never ready does not count. Kubernetes may report
 * readiness some seconds late, so the member itself is asked before an error is reported. A scenario
 * announces its own deletions by UID, so that this does not cover the next pod with the same name. The caller
 * must synchronize.
 */
final class OneAtATime {
    /**
     * The maximum age of the operator's information. It may not know yet what the scenario deleted during
     * this time, but it always knows its own deletions.
     */
    static final Duration LOOK = Duration.ofSeconds(5);

    private final String cluster;
    private final Predicate<String> serves;
    private final Map<String, Place> places = new TreeMap<>();
    private final Set<String> announced = new HashSet<>();
    private final List<String> takenDown = new ArrayList<>();
    private final List<Found> found = new ArrayList<>();
    private int voters;
    private boolean recovering;

    /** The known state of the voter with one number. */
    private static final class Place {
        private String uid = "";
        private boolean going;
        private boolean serves;
        private boolean hasServed;
        private boolean byOperator;
        private long awaySince;

        private boolean isAway() {
            return hasServed && (going || !serves);
        }

        private void leave(boolean operator, long nanos) {
            if (!isAway()) {
                awaySince = nanos;
            }
            byOperator |= operator;
        }
    }

    private record Found(String uid, String text) {}

    /** @param serves asks the member in a pod whether it is ready */
    OneAtATime(String cluster, int voters, Predicate<String> serves) {
        this.cluster = cluster;
        this.serves = serves;
        this.voters = voters;
    }

    /** Sets the desired number of voters. Pods with higher numbers may be deleted. */
    void voters(int asked) {
        voters = asked;
        places.keySet().removeIf(name -> !isVoter(name)); // it will not come back
    }

    /** Announces that the scenario deletes this pod, or has just deleted it. */
    void announce(String uid) {
        announced.add(uid);
        found.removeIf(each -> each.uid().equals(uid)); // the event arrived before this announcement
    }

    /** Withdraws the announcement. */
    void withdraw(String uid) {
        announced.remove(uid);
    }

    /** Announces a recovery from a lost quorum: pods may be recreated until no voter is away. */
    void recovers() {
        recovering = true;
    }

    /** Reports that a pod exists. */
    void there(String name, String uid, boolean serves, long nanos) {
        if (!isVoter(name)) {
            return;
        }
        Place place = places.computeIfAbsent(name, each -> new Place());
        if (!place.uid.isEmpty() && !place.uid.equals(uid) && !place.going) {
            gone(name, place.uid, nanos); // its deletion caused no event
        }
        if (!serves && place.serves && !place.going) {
            place.leave(false, nanos);
        }
        place.uid = uid;
        place.going = false;
        place.serves = serves;
        if (serves) {
            place.hasServed = true;
            place.byOperator = false;
            recovering &= places.values().stream().anyMatch(Place::isAway);
        }
    }

    /** Reports that a pod is being deleted. A second report, when it is gone, changes nothing. */
    void gone(String name, String uid, long nanos) {
        Place place = isVoter(name) ? places.computeIfAbsent(name, each -> new Place()) : null;
        if (place == null || (place.uid.equals(uid) && place.going)
                || (!place.uid.isEmpty() && !place.uid.equals(uid))) {
            return;
        }
        boolean byOperator = !announced.contains(uid);
        boolean served = place.serves;
        place.uid = uid;
        place.leave(byOperator, nanos);
        place.going = true;
        place.serves = false;
        if (byOperator) {
            takenDown.add(name);
            String other = served && !recovering ? away(place, nanos) : null;
            if (other != null) {
                found.add(new Found(uid, name + " was deleted by the operator while " + other));
            }
        }
    }

    private @Nullable String away(Place but, long nanos) {
        for (Map.Entry<String, Place> each : places.entrySet()) {
            Place place = each.getValue();
            long millis = (nanos - place.awaySince) / 1_000_000;
            if (place != but && place.isAway() && (place.byOperator || millis > LOOK.toMillis())
                    && !serves.test(each.getKey())) {
                return each.getKey() + " had been away for " + millis + " ms, "
                        + (place.byOperator ? "also because of the operator" : "not because of the operator");
            }
        }
        return null;
    }

    /** The violations since the last call. */
    List<String> found() {
        List<String> all = found.stream().map(Found::text).toList();
        found.clear();
        return all;
    }

    /** The pods of voters that the operator has deleted so far, in order. */
    List<String> takenDown() {
        return List.copyOf(takenDown);
    }

    boolean isVoter(String pod) {
        return pod.matches(cluster + "-[0-9]+")
                && Integer.parseInt(pod.substring(cluster.length() + 1)) < voters;
    }
}
