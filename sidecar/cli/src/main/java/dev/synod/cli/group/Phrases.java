package dev.synod.cli.group;

import com.google.protobuf.Timestamp;
import dev.synod.cli.command.Spans;
import dev.synod.coordination.v1.ShardDetail;
import dev.synod.coordination.v1.ShardState;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.StringJoiner;

/** The words for shards and their times, which all views of groups share. */
final class Phrases {
    private Phrases() {}

    /** What has happened to shards, and what happens next. */
    static String story(ShardDetail detail) {
        var parts = new StringJoiner("; ");
        String where = detail.getFailedAt().isEmpty() ? "" : ", last on " + detail.getFailedAt();
        if (detail.getCrashes() > 0) {
            parts.add(detail.getCrashes() + (detail.getCrashes() == 1
                    ? " process has crashed soon after it started the work"
                    : " processes in a row have crashed soon after they started the work") + where);
        }
        if (detail.getFailures() > 0) {
            parts.add("the work has failed %s%s%s".formatted(
                    detail.getFailures() == 1 ? "once" : detail.getFailures() + " times in a row",
                    detail.getCrashes() > 0 ? "" : where,
                    detail.getError().isEmpty() ? "" : " (" + detail.getError() + ")"));
        }
        if (detail.getState() == ShardState.SHARD_STATE_WAITING) {
            parts.add("the work has returned without an error");
        }
        return parts.add(next(detail)).toString();
    }

    private static String next(ShardDetail detail) {
        if (detail.getState() == ShardState.SHARD_STATE_PAUSED) {
            return "nobody runs it until group resume";
        }
        if (detail.hasReservedUntilTime()) {
            return "reserved until %s for %s, which has left or is not ready (return_within)"
                    .formatted(time(detail.getReservedUntilTime()), detail.getTarget());
        }
        String place = detail.getTarget().isEmpty()
                ? "when a replica can take it"
                : "on " + detail.getTarget() + (detail.getIsTrial() ? ", as a trial" : "");
        if (detail.hasNextAttemptTime()) {
            return "next attempt at %s %s".formatted(time(detail.getNextAttemptTime()), place);
        }
        if (detail.getTarget().isEmpty()) {
            return "next attempt " + place;
        }
        if (detail.getIsRecovered()) {
            return "it works again " + place;
        }
        return detail.getFailures() + detail.getCrashes() > 0
                ? "the current attempt is " + place
                : "assigned to " + detail.getTarget() + (detail.getIsTrial() ? ", as a trial" : "");
    }

    /** A time of day for programs, in whole seconds. */
    static String instant(Timestamp time) {
        return Instant.ofEpochSecond(time.getSeconds()).toString();
    }

    /** A time of day, with its distance if it lies ahead. */
    static String time(Timestamp time) {
        Duration left = Duration.between(Instant.now(), Instant.ofEpochSecond(time.getSeconds()));
        return instant(time) + (left.isPositive() ? " (in " + Spans.rough(left) + ")" : "");
    }

    static String shards(List<Integer> numbers) {
        return (numbers.size() == 1 ? "shard " : "shards ") + ranges(numbers);
    }

    /** Ascending numbers, as in {@code 0-3,7}. */
    static String ranges(List<Integer> numbers) {
        var text = new StringJoiner(",");
        for (int first = 0, last = 0; last < numbers.size(); last++) {
            if (last + 1 == numbers.size() || numbers.get(last + 1) != numbers.get(last) + 1) {
                text.add(numbers.get(first) + (first == last ? "" : "-" + numbers.get(last)));
                first = last + 1;
            }
        }
        return text.toString();
    }
}
