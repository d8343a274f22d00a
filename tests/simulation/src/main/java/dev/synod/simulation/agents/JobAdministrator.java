package dev.synod.simulation.agents;

import dev.synod.bytes.Bytes;
import dev.synod.job.Control;
import dev.synod.job.InvalidJobException;
import dev.synod.job.JobRecord;
import dev.synod.state.Command;
import dev.synod.state.Compare;
import dev.synod.state.Holder;
import dev.synod.state.KeyRange;
import dev.synod.state.KeyValue;
import dev.synod.state.Operation;
import dev.synod.state.Request;
import dev.synod.state.StateMachine;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Objects;

/**
 * The person beside the pods of {@link Theme#JOBS}, who prunes the job and repeats its past times. The model
 * reads the chosen log, and sends its commands to any member without a session.
 */
final class JobAdministrator {
    static final String PRUNES = "job is pruned";
    static final String REPEATS = "past time is triggered";

    /** Much less than an episode takes. */
    private static final long IDLE_SECONDS = 15;

    private final Pods pods;
    private final PromiseOracle promises;
    private final Pod pod;

    JobAdministrator(Pods pods, PromiseOracle promises) {
        this.pods = pods;
        this.promises = promises;
        this.pod = pods.newPod("administrator");
    }

    Pod pod() {
        return pod;
    }

    /** As {@code PruneJobs} does at a member. */
    void prune(long nowSeconds) {
        for (KeyValue value : stored()) {
            if (record(value).isIdle(IDLE_SECONDS, nowSeconds, token() != 0)) {
                pods.count(PRUNES);
                change(value, new Operation.Delete(KeyRange.of(JobOracle.KEY)));
            }
        }
    }

    /** As {@code job trigger --for} does. */
    void repeatPastTime(long nowSeconds) {
        long time = (nowSeconds / JobOracle.PERIOD_SECONDS - pods.random().between(1, 100))
                * JobOracle.PERIOD_SECONDS;
        for (KeyValue value : stored()) {
            JobRecord record = record(value);
            if (record.requests().trigger() != null) {
                return;
            }
            try {
                String text = Control
                        .triggerFor(time, record, value.modRevision(), nowSeconds, JobOracle.ASKS_FOR + time)
                        .text();
                pods.count(REPEATS);
                change(value,
                        new Operation.Put(JobOracle.KEY, Bytes.of(text.getBytes(StandardCharsets.UTF_8))));
            } catch (InvalidJobException e) {
                throw new IllegalStateException(e);
            }
        }
    }

    private StateMachine state() {
        return promises.state();
    }

    private List<KeyValue> stored() {
        return state().firstValues(KeyRange.of(JobOracle.KEY), 1, Integer.MAX_VALUE);
    }

    private long token() {
        List<Holder> holders = state().lock(JobOracle.NAME).holders();
        return holders.isEmpty() ? 0 : holders.getFirst().token();
    }

    private JobRecord record(KeyValue value) {
        return Objects.requireNonNull(JobRecord.parse(JobOracle.text(value))).heldWith(token());
    }

    private void change(KeyValue value, Operation operation) {
        var unchanged = new Compare.OfNumber(JobOracle.KEY, Compare.Target.MOD_REVISION,
                Compare.Relation.EQUAL, value.modRevision());
        pods.send(pod, new Command.Commit(Request.NONE, List.of(unchanged), List.of(operation), List.of(),
                List.of()));
    }
}
