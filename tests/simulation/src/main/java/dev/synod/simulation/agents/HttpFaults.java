package dev.synod.simulation.agents;

import dev.synod.claim.Standing;
import dev.synod.job.Control;
import dev.synod.job.HttpJob;
import dev.synod.job.InvalidJobException;
import dev.synod.job.JobRecord;
import dev.synod.job.RunnerHost;
import dev.synod.job.RunnerHost.Role;
import dev.synod.simulation.check.Violation;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * The pods of {@link Theme#JOBS}, and their faults: one episode at a time. The first pod leads. The election
 * itself is a model, and so is the person who answers an alert with a forced stop.
 */
final class HttpFaults {
    private static final long MILLISECOND_NANOS = 1_000_000;
    private static final int MEMBERS = 3;
    /** Pods return within this time after an outage. Until then, no member knows that they want the job. */
    private static final long RECOVERY_MILLIS = 25_000;

    private enum Episode {
        QUORUM_IS_LOST,
        POD_IS_CUT_OFF,
        LEADER_HANDS_OVER,
        POD_STOPS,
        AGENT_RESTARTS,
        LEADER_IS_NOT_READY,
        STOP_IS_FORCED,
        STATE_IS_FULL,
        ALL_PODS_ARE_REMOVED,
        POD_IS_COPIED,
        NEW_POD_IS_NEVER_READY,
        NO_POD_IS_READY;

        String text() {
            return "job: " + name().toLowerCase(Locale.ROOT).replace('_', ' ');
        }
    }

    private final Pods pods;
    private final PromiseOracle promises;
    private final HttpJob job;
    private final HttpOracle oracle;
    private final List<HttpAgent> agents = new ArrayList<>();
    private final JobAdministrator administrator;
    private final StateFiller filler;
    private boolean isCalm = true;
    private boolean isFilling;
    /** A pod that has just become ready may still wait for others to take a run. */
    private long yieldingUntilMillis;
    private long prunesFromNanos;

    HttpFaults(Pods pods, PromiseOracle promises) {
        this.pods = pods;
        this.promises = promises;
        String line = "%s schedule='@every %ss' port=80 path=/ attempts=%s retries=%s time-limit=20s%s%s"
                .formatted(JobOracle.NAME, JobOracle.PERIOD_SECONDS, JobOracle.ATTEMPTS, JobOracle.RETRIES,
                        pods.any(List.of("", "", " signal=none", " signal=close")),
                        pods.random().chance(0.6) ? " replica=leader" : "");
        try {
            this.job = HttpJob.parseAll(line, new TreeMap<>()).getFirst();
        } catch (InvalidJobException e) {
            throw new IllegalStateException(e);
        }
        this.oracle = new HttpOracle(job);
        this.administrator = new JobAdministrator(pods, promises);
        this.filler = new StateFiller(pods, promises, administrator.pod(), 16, 25);
    }

    /** The names under which the episodes and the commands of people are counted. */
    static List<String> effects() {
        return Stream.concat(Arrays.stream(Episode.values()).map(Episode::text),
                Stream.of(JobAdministrator.PRUNES, JobAdministrator.REPEATS)).toList();
    }

    void begin() {
        promises.onEvent(oracle::happened);
        for (long left = pods.random().between(1, 3); left > 0; left--) {
            agents.add(new HttpAgent(pods, job, promises, oracle));
        }
        agents.getFirst().role = Role.LEADER;
        pods.after(15_000, this::strike);
        pods.after(1_000, this::watch);
    }

    private void watch() {
        pods.after(1_000, this::watch);
        if (isFilling && !pods.outside().isHealed()) {
            filler.fill();
        } else {
            filler.clear();
        }
        if (pods.outside().isHealed()) {
            return;
        }
        if (isCalm) {
            oracle.calmSecond();
        }
        long nowSeconds = agents.getFirst().stream().trueMillis() / 1_000;
        if (oracle.record().state(nowSeconds) == JobRecord.State.OVERDUE && pods.random().chance(0.2)) {
            force();
        }
        if (pods.outside().facts().nowNanos() >= prunesFromNanos) {
            administrator.prune(nowSeconds);
        }
        if ((isCalm || isFilling) && pods.random().chance(0.1)) {
            administrator.repeatPastTime(nowSeconds);
        }
    }

    private void force() {
        HttpStream stream = pods.any(agents).stream();
        if (!stream.isGuaranteed()) {
            return;
        }
        stream.read(value -> {
            JobRecord record = JobRecord.parse(value.text());
            try {
                if (record != null) {
                    stream.replace(value, Control.FORCE_STOP.apply(record, value.revision(),
                            stream.trueMillis() / 1_000, "somebody"));
                }
            } catch (InvalidJobException e) {
                throw new IllegalStateException(e);
            }
        }, error -> {});
    }

    private void strike() {
        if (pods.outside().isHealed()) {
            return;
        }
        Episode episode = pods.any(List.of(Episode.values()));
        HttpAgent agent = agents.stream().filter(HttpAgent::hasRequest).findFirst().orElse(pods.any(agents));
        pods.count(episode.text());
        pods.outside().note(episode.ordinal(), () -> "!! " + episode.text() + "; " + agent);
        long millis = pods.random().between(1_000, 30_000);
        isCalm = false;
        if (List.of(Episode.QUORUM_IS_LOST, Episode.POD_IS_CUT_OFF, Episode.POD_STOPS, Episode.AGENT_RESTARTS)
                .contains(episode)) {
            prunesFromNanos =
                    pods.outside().facts().nowNanos() + (millis + RECOVERY_MILLIS) * MILLISECOND_NANOS;
        }
        switch (episode) {
            case QUORUM_IS_LOST -> {
                int spared = pods.random().below(MEMBERS + 1);
                for (int machine = 0; machine < MEMBERS; machine++) {
                    if (machine != spared) {
                        pods.outside().pause(machine, millis * MILLISECOND_NANOS);
                    }
                }
                endAfter(millis, () -> {});
            }
            case POD_IS_CUT_OFF -> {
                agent.process().links().cutOff(true);
                pods.cutAll(agent.process().host(), true);
                endAfter(millis, () -> agent.process().links().cutOff(false));
            }
            case LEADER_HANDS_OVER -> {
                agents.getFirst().role = Role.LEAVING;
                endAfter(millis / 3, this::handOver);
            }
            case POD_STOPS -> {
                agent.stage = RunnerHost.Stage.FINISHING;
                pods.after(millis / 6, () -> agent.stage = RunnerHost.Stage.OUT_OF_TIME);
                pods.after(millis / 4, () -> agent.stage = RunnerHost.Stage.ENDING);
                endAfter(millis / 3, () -> restart(agent));
            }
            case AGENT_RESTARTS -> endAfter(0, () -> restart(agent));
            case LEADER_IS_NOT_READY -> failChecks(agents.getFirst());
            case STOP_IS_FORCED -> endAfter(0, this::force);
            case STATE_IS_FULL -> {
                isFilling = true;
                endAfter(30_000 + millis, () -> isFilling = false);
            }
            case ALL_PODS_ARE_REMOVED -> removeAll();
            case POD_IS_COPIED -> addPod(true);
            case NEW_POD_IS_NEVER_READY -> addPod(false);
            case NO_POD_IS_READY -> makeAllUnready();
        }
    }

    /** A copy gets no run. A pod that is not ready gets only one on trial while a ready one waits. */
    private void addPod(boolean isCopy) {
        var added = new HttpAgent(pods, job, promises, oracle);
        added.standing.observe(isCopy, isCopy);
        added.role = Role.LEADER;
        long trialMillis = pods.nowMillis() + 60_000;
        int[] trials = {1};
        added.beforeRun = () -> {
            boolean isTrial = pods.nowMillis() >= trialMillis && trials[0]-- > 0;
            boolean isChecked = !pods.outside().isHealed() && pods.nowMillis() >= yieldingUntilMillis;
            boolean overtakes = !isTrial && isChecked && agents.stream()
                    .anyMatch(agent -> agent.standing.current() == Standing.READY
                            && agent.stream().isWaiting());
            if (isCopy || overtakes) {
                throw new Violation("job-standing", added + " starts a run as " + added.standing.current());
            }
        };
        endAfter(isCopy ? 30_000 : 75_000, added::kill);
    }

    private int warnings() {
        return agents.stream().mapToInt(agent -> agent.warnings).sum();
    }

    /** Runs continue. The pods stay unready for a while, so that the next faults meet them like that. */
    private void makeAllUnready() {
        agents.forEach(agent -> agent.standing.observe(false, false));
        pods.after(100_000, () -> {
            agents.forEach(agent -> agent.standing.observe(false, true));
            yieldingUntilMillis = pods.nowMillis() + 4_000;
        });
        long mark = oracle.record().mark();
        boolean wereIdle = agents.stream().noneMatch(HttpAgent::hasRequest);
        int warnings = warnings();
        endAfter(45_000, () -> {
            if (wereIdle && warnings() == warnings && !pods.outside().isHealed()
                    && agents.stream().noneMatch(HttpAgent::hasRequest) && oracle.record().mark() == mark) {
                throw new Violation("job-standing", "no pod is ready, and no run starts: " + oracle.record());
            }
        });
    }

    private void handOver() {
        agents.getFirst().role = Role.STANDBY;
        agents.add(agents.removeFirst());
        agents.getFirst().role = Role.LEADER;
    }

    private void restart(HttpAgent agent) {
        var next = new HttpAgent(pods, job, promises, oracle);
        next.role = agent.role;
        agents.set(agents.indexOf(agent), next);
        agent.kill();
    }

    private void removeAll() {
        agents.forEach(HttpAgent::kill);
        endAfter(60_000, () -> {
            if (!pods.outside().isHealed()) {
                oracle.wasUnwanted();
            }
            prunesFromNanos = pods.outside().facts().nowNanos() + RECOVERY_MILLIS * MILLISECOND_NANOS;
            List.copyOf(agents).forEach(this::restart);
        });
    }

    /** A new standby refuses a run too, after the leader. */
    private void failChecks(HttpAgent leader) {
        leader.isReady = false;
        pods.after(12_000, () -> {
            boolean isChecked = job.needsLeader() && agents.size() > 1
                    && agents.stream().noneMatch(HttpAgent::hasRequest);
            if (isChecked) {
                restart(agents.getLast());
            }
            boolean isLong = pods.random().chance(0.3);
            endAfter(isChecked && isLong ? 150_000 : 20_000, () -> {
                if (isChecked && !pods.outside().isHealed()) {
                    oracle.hasRefused(leader, isLong);
                }
                leader.isReady = true;
            });
        });
    }

    private void endAfter(long millis, Runnable last) {
        pods.after(millis, () -> {
            last.run();
            isCalm = true;
            pods.after(pods.random().between(10_000, 25_000), this::strike);
        });
    }
}
