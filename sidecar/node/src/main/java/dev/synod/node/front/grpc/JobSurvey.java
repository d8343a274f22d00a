package dev.synod.node.front.grpc;

import dev.synod.coordination.v1.JobState;
import dev.synod.job.JobRecord;
import dev.synod.member.ClientUsage;
import dev.synod.node.front.grpc.Survey.Sample;
import dev.synod.node.loop.MemberHost;
import dev.synod.node.rpc.Uncaught;
import dev.synod.state.KeyRange;
import dev.synod.state.KeyValue;
import dev.synod.state.Session;
import dev.synod.state.StateMachine;
import io.prometheus.metrics.model.snapshots.Labels;
import io.prometheus.metrics.model.snapshots.MetricSnapshots;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * The passes of a {@link Survey} over all records of jobs, for {@link JobGauge}. So the metrics also report
 * jobs whose clients are all gone. It also removes what deleted jobs have left, when that has expired.
 *
 * <p>Clients can store any number of values under the prefix. So a pass keeps only counts and the most urgent
 * jobs.
 */
final class JobSurvey {
    private static final int SLICE_VALUES = 64;
    private static final int SLICE_SESSIONS = 256;
    /** Further clients are counted together, which limits the number of time series. */
    private static final int CLIENTS_MAX = 50;

    private final MemberHost host;
    private final TeamLabel teams;
    /** The commands that are under way. */
    private int removals;

    private final class Pass implements Survey.Pass {
        private final ArrayDeque<KeyRange> unread = new ArrayDeque<>();
        private final Map<Labels, Integer> counts = new TreeMap<>();
        private final Set<String> clients = new HashSet<>();
        private String lastTeam = "";
        private final NamedSeries named = new NamedSeries();
        private final TroubleFindings findings;
        private final Iterator<Session> sessions;
        /**
         * The teams of open sessions, by their identities and their client names. A job has no session
         * between its runs, but its record names the client that wrote it.
         */
        private final Map<String, String> teamsOfClients = new HashMap<>();

        Pass(List<Session> sessions, TroubleFindings findings) {
            this.findings = findings;
            this.sessions = sessions.iterator();
        }

        private void readSessions() {
            for (int i = 0; i < SLICE_SESSIONS && sessions.hasNext(); i++) {
                Session session = sessions.next();
                String team = TeamLabel.ofSession(session);
                if (!team.isEmpty()) {
                    teamsOfClients.merge(session.identity(), team, TeamLabel::common);
                    teamsOfClients.merge(ClientUsage.nameOf(session.identity()), team, TeamLabel::common);
                }
            }
        }

        @Override
        public boolean readSlice(StateMachine state) {
            readSessions();
            if (sessions.hasNext()) {
                return true;
            }
            var jobs = new StoredJobs(state);
            for (int left = SLICE_VALUES; left > 0 && !unread.isEmpty();) {
                KeyRange keys = unread.remove();
                List<KeyValue> values = jobs.values(keys, left);
                if (values.size() == left) {
                    unread.addFirst(keys.after(values.getLast().key()));
                }
                left -= Math.max(1, values.size());
                for (KeyValue value : values) {
                    StoredJobs.Entry job = jobs.entry(value);
                    if (job != null) {
                        count(job);
                        findings.job(job);
                    } else {
                        removeIfExpired(value, jobs.nowSeconds());
                    }
                }
            }
            return !unread.isEmpty();
        }

        private void count(StoredJobs.Entry job) {
            JobRecord record = job.record();
            String writer = record == null ? "" : record.writer();
            String client = ClientUsage.nameOf(writer);
            // One team may have used up the names, so each other one gets a name for its first problem.
            String team = job.name().substring(0,
                    job.name().indexOf('/', job.name().indexOf('/') + 1) + 1);
            boolean isFirstProblem = job.state() != JobState.JOB_STATE_OK && !team.equals(lastTeam);
            if (clients.size() < (isFirstProblem ? 2 : 1) * CLIENTS_MAX && clients.add(client)
                    && clients.size() > CLIENTS_MAX) {
                lastTeam = team;
            }
            String state = job.state().name().substring("JOB_STATE_".length()).toLowerCase(Locale.ROOT);
            Labels labels = labels(clients.contains(client) ? client : ClientUsage.OTHER, state);
            Labels owner = teams.of(job.name(),
                    () -> teamsOfClients.getOrDefault(writer, teamsOfClients.getOrDefault(client, "")));
            counts.merge(labels.merge(owner), 1, Integer::sum);
            name(job, owner, labels);
        }

        private void name(StoredJobs.Entry job, Labels team, Labels labels) {
            JobRecord record = Objects.requireNonNullElse(job.record(), JobRecord.NONE);
            boolean isWell = !JobGauge.isStopping(record.runs())
                    && (job.state() == JobState.JOB_STATE_OK || job.state() == JobState.JOB_STATE_PAUSED);
            // By their next time, abandoned jobs come after those in use.
            named.offer(job.name(), isWell, isWell ? 0 : record.next(),
                    JobGauge.of(job.name(), team, labels, record.runs()));
        }

        @Override
        public List<Sample> samples() {
            return Stream.concat(named.samples(), counts.entrySet().stream()
                    .map(it -> new Sample(JobGauge.COUNT, it.getKey(), it.getValue()))).toList();
        }
    }

    JobSurvey(MemberHost host, TeamLabel teams) {
        this.host = host;
        this.teams = teams;
    }

    Survey.Pass begin(StateMachine state, TroubleFindings findings) {
        var pass = new Pass(state.sessions(), findings);
        new StoredJobs(state).keyPrefixes("").forEach(prefix -> pass.unread.add(KeyRange.prefix(prefix)));
        return pass;
    }

    /** The next pass finds the values that this one leaves. */
    private void removeIfExpired(KeyValue value, long nowSeconds) {
        JobRecord rest = StoredJobs.record(value);
        if (rest != null && rest.deleted(nowSeconds) == null && removals < SLICE_VALUES) {
            removals++;
            Uncaught.then(host.coordinator().submit(StoredJobs.replacement(value, null), Survey.PERIOD),
                    answer -> removals--);
        }
    }

    private static Labels labels(String client, String state) {
        return Labels.of("client", client, "state", state);
    }

    static MetricSnapshots metric(List<Sample> samples) {
        // Every member has this series, and queries may rely on it.
        var uncounted = new Sample(JobGauge.COUNT, labels(ClientUsage.nameOf(""), "uncounted"), 0);
        return Survey.metrics(Stream.concat(samples.stream(), Stream.of(uncounted)).toList());
    }
}
