package dev.synod.node.front.grpc;

import dev.synod.coordination.v1.StuckWork;
import dev.synod.node.front.grpc.Survey.Gauge;
import dev.synod.node.front.grpc.Survey.Sample;
import dev.synod.node.loop.MemberHost;
import dev.synod.node.rpc.Uncaught;
import dev.synod.state.KeyRange;
import dev.synod.state.KeyValue;
import dev.synod.state.Label;
import dev.synod.state.StateMachine;
import io.prometheus.metrics.model.snapshots.Labels;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * The passes of a {@link Survey} over all {@link StuckRecords}. A pass counts the stuck work, and deletes the
 * reports whose grants have ended.
 */
final class StuckSurvey {
    private static final Gauge STUCK = new Gauge("synod_work_stuck",
            "holds whose work still runs one TTL after it was told to stop, by kind and name");
    private static final int SLICE_VALUES = 64;
    private static final int REMOVALS_MAX = 16;

    private final MemberHost host;
    private final TeamLabel teams;
    /** The commands that are under way. */
    private int removals;

    private final class Pass implements Survey.Pass {
        private final ArrayDeque<KeyRange> unread = new ArrayDeque<>();
        /** The series of the current namespace, by their stored names. */
        private final Map<String, Map<Labels, Integer>> counts = new TreeMap<>();
        private final NamedSeries named = new NamedSeries();
        private final TroubleFindings findings;
        private double unnamed;

        Pass(TroubleFindings findings) {
            this.findings = findings;
        }

        @Override
        public boolean readSlice(StateMachine state) {
            var records = new StuckRecords(state);
            for (int left = SLICE_VALUES; left > 0 && !unread.isEmpty();) {
                KeyRange keys = unread.remove();
                List<KeyValue> values = records.values(keys, left);
                List<KeyValue> outdated = new ArrayList<>();
                for (KeyValue value : values) {
                    StuckWork work = records.work(value);
                    if (work == null) {
                        outdated.add(value);
                    } else {
                        count(work);
                        findings.stuck(work);
                    }
                }
                remove(outdated);
                if (values.size() == left) {
                    unread.addFirst(keys.after(values.getLast().key()));
                } else {
                    endNamespace();
                }
                left -= Math.max(1, values.size());
            }
            return !unread.isEmpty();
        }

        private void count(StuckWork work) {
            String kind = work.getKind().name().substring("KIND_".length()).toLowerCase(Locale.ROOT);
            // Prometheus sets the label "namespace" itself.
            Labels labels =
                    Labels.of("kind", kind, "work_namespace", work.getNamespace(), "work_name",
                            work.getName());
            String stored = new Namespace(work.getNamespace()).stored(work.getName());
            Labels team = teams.of(stored,
                    () -> work.getClaimant().getLabelsOrDefault(Label.KUBERNETES_NAMESPACE, ""));
            counts.computeIfAbsent(stored, _ -> new HashMap<>()).merge(labels.merge(team), 1, Integer::sum);
        }

        private void endNamespace() {
            counts.forEach((name, series) -> named
                    .offer(name, false, 0, series.entrySet().stream()
                            .map(it -> new Sample(STUCK, it.getKey(), it.getValue())).toList())
                    .forEach(left -> unnamed += left.value()));
            counts.clear();
        }

        @Override
        public List<Sample> samples() {
            // Prometheus treats an empty label as a missing one.
            var others =
                    new Sample(STUCK, Labels.of("kind", "", "work_namespace", "", "work_name", ""), unnamed);
            return Stream.concat(named.samples(), Stream.of(others)).toList();
        }
    }

    StuckSurvey(MemberHost host, TeamLabel teams) {
        this.host = host;
        this.teams = teams;
    }

    Survey.Pass begin(StateMachine state, TroubleFindings findings) {
        var pass = new Pass(findings);
        new StuckRecords(state).namespaces("").forEach(it -> pass.unread.add(StuckRecords.keys(it)));
        return pass;
    }

    /** The next pass finds the values that this one leaves. */
    private void remove(List<KeyValue> values) {
        if (!values.isEmpty() && removals < REMOVALS_MAX) {
            removals++;
            Uncaught.then(host.coordinator().submit(StoredJobs.replacement(values, null), Survey.PERIOD),
                    answer -> removals--);
        }
    }
}
