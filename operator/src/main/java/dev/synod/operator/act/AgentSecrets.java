package dev.synod.operator.act;

import dev.synod.crd.Agents;
import dev.synod.operator.api.ApiFailures;
import dev.synod.operator.api.Key;
import dev.synod.operator.model.AccessObjects;
import dev.synod.operator.model.AgentCertificate;
import dev.synod.operator.model.DesiredObjects;
import dev.synod.operator.model.Names;
import dev.synod.operator.queue.Task;
import dev.synod.operator.queue.Turns;
import dev.synod.operator.tls.AgentStage;
import dev.synod.operator.tls.Credentials;
import dev.synod.operator.tls.StageProgress;
import dev.synod.operator.tls.StageProgress.Target;
import io.fabric8.kubernetes.client.KubernetesClientException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Gives a turn to the Secret of each agent that has a name in the access rules or in
 * {@code spec.agents.allow}. The pass of a cluster only says which stage these Secrets must have, and asks
 * which ones lack it. It sends no request for them, so no team can delay a step. Thread-safe.
 */
public final class AgentSecrets {
    private static final Logger LOG = LoggerFactory.getLogger(AgentSecrets.class);

    /**
     * The operator may not watch Secrets, so it finds a changed or deleted one only by reading it again. A
     * team has four objects: two Secrets beside the cluster, and two objects beside its binding.
     */
    public static final Duration CHECK_TEAM = Duration.ofMinutes(5);

    /** For a Secret that pods mount directly, and that no binding replaces. */
    private static final Duration CHECK_MOUNTED = Duration.ofMinutes(1);
    private static final int NAMED_MAX = 10;

    private final AgentSecretKeeper keeper;
    private final CertificateProblems problems;
    private final Turns turns;
    private final InstantSource clock;
    private final Map<Names, Followed> clusters = new ConcurrentHashMap<>();
    private volatile Copies copies = Copies.NONE;

    /** The bindings, which copy the Secret of their namespace. */
    public interface Copies {
        /** There are no bindings. */
        Copies NONE = new Copies() {
            @Override
            public Optional<List<Key>> of(Names cluster, Instant createdUntil) {
                return Optional.of(List.of());
            }

            @Override
            public void follow(Names cluster, String namespace) {}
        };

        /** The bindings for a cluster that existed at this time; empty if they are not known now. */
        Optional<List<Key>> of(Names cluster, Instant createdUntil);

        /** Notifies the bindings in a namespace that the result of {@link #find} has changed. */
        void follow(Names cluster, String namespace);
    }

    /**
     * What the last turn found in a Secret.
     *
     * @param isRead false if all attempts to read it have failed so far
     * @param credentials null if agents cannot use it
     * @param stage the progress of its stage; null if it lacks the one that was current
     * @param problem why the turn has failed; empty if it has not
     * @param failingSince the first of the turns that have failed in a row; null if the last one has not
     */
    public record Found(boolean isRead, @Nullable Credentials credentials, @Nullable StageProgress stage,
            String problem, @Nullable Instant failingSince) {
        private static final Found UNREAD = new Found(false, null, null, "", null);

        private static Found of(@Nullable Credentials credentials, @Nullable StageProgress stage) {
            return new Found(true, credentials, stage, "", null);
        }

        private Found failing(String why, Found before, Instant now) {
            return new Found(isRead, credentials, stage, why,
                    Objects.requireNonNullElse(before.failingSince, now));
        }
    }

    /**
     * What the last pass of a cluster has asked for.
     *
     * @param agents by the names of their Secrets
     * @param found by the same names; shared with later instances for the same cluster
     */
    private record Followed(DesiredObjects desired, Map<String, AgentCertificate> agents, AgentStage stage,
            StageProgress progress, Map<String, Found> found) {}

    /** Writes with {@code keeper}, in the turns of this queue. */
    public AgentSecrets(AgentSecretKeeper keeper, CertificateProblems problems, Turns turns,
            InstantSource clock) {
        this.keeper = keeper;
        this.problems = problems;
        this.turns = turns;
        this.clock = clock;
    }

    /** Sets the bindings. Call it before the first pass. */
    public void copyTo(Copies bindings) {
        copies = bindings;
    }

    /**
     * The certificates of the names in the current rules and in earlier ones, and of allowed namespaces.
     *
     * @param earlier the names of agents since the cluster was created
     */
    static Map<String, AgentCertificate> all(DesiredObjects desired, List<String> earlier) {
        Names names = desired.names();
        List<AgentCertificate> all = new ArrayList<>();
        earlier.forEach(agent -> all.add(AgentCertificate.ofRules(names, agent, false)));
        AccessObjects.agents(desired.spec())
                .forEach(agent -> all.add(AgentCertificate.ofRules(names, agent, true)));
        desired.agents().allow().forEach(entry -> all.add(AgentCertificate.of(names, entry)));
        Map<String, AgentCertificate> bySecret = new TreeMap<>();
        all.forEach(agent -> bySecret.put(agent.secret(), agent));
        return bySecret;
    }

    /**
     * Asks for the turns that a new stage or a new agent needs. Only the pass of the cluster may call this,
     * after the members' Secret lists the allowed namespaces.
     */
    void follow(DesiredObjects desired, Map<String, AgentCertificate> agents, AgentStage stage) {
        Names names = desired.names();
        Followed before = followed(names, desired.owner().getUid());
        boolean isNewStage = before == null || !before.stage().equals(stage);
        StageProgress progress = before == null ? new StageProgress() : before.progress();
        if (before != null && isNewStage) {
            progress = progress.next(targets(before).orElse(List.of()));
        }
        Followed now = new Followed(desired, agents, stage, progress,
                before == null ? new ConcurrentHashMap<>() : before.found());
        // What was found for another name of the agent must not reach a binding.
        now.found().keySet().removeIf(secret -> before == null || !agents.containsKey(secret)
                || !agents.get(secret).equals(before.agents().get(secret)));
        clusters.put(names, now);
        agents.forEach((secret, agent) -> {
            if (before != null && !agent.equals(before.agents().get(secret))) {
                turns.changed(new Turn(this, names, secret));
            } else if (isNewStage) {
                turns.routine(new Turn(this, names, secret));
            }
        });
        if (before != null) {
            // The turn of a removed agent ends its problem.
            before.agents().keySet().stream().filter(secret -> !agents.containsKey(secret))
                    .forEach(secret -> turns.changed(new Turn(this, names, secret)));
            // Another Synod namespace needs no other certificate, so no turn would notify the bindings.
            Set<Agents.Allowed> unchanged = Set.copyOf(before.desired().agents().allow());
            desired.agents().allow().stream().filter(team -> !unchanged.contains(team))
                    .forEach(team -> copies.follow(names, team.namespace()));
        }
        reportUnwritable(now);
    }

    private @Nullable Followed followed(Names names, String uid) {
        Followed cluster = clusters.get(names);
        return cluster != null && cluster.desired().owner().getUid().equals(uid) ? cluster : null;
    }

    /** The Secrets for which the stage of the last {@link #follow} has to wait. */
    List<String> awaited(Names names) {
        Followed cluster = clusters.get(names);
        Optional<List<Target>> all = cluster == null ? Optional.empty() : targets(cluster);
        if (cluster == null || all.isEmpty()) {
            return List.of("the list of bindings");
        }
        List<Target> awaited =
                cluster.progress().awaited(all.get(), clock.instant().minus(cluster.stage().settle()));
        if (!awaited.isEmpty()) {
            LOG.info("{}/{}: the next stage of the authority waits for the Secrets {}", names.namespace(),
                    names.cluster(), named(awaited));
        }
        return awaited.stream().map(Target::secret).toList();
    }

    private void reportUnwritable(Followed cluster) {
        targets(cluster).ifPresent(all -> {
            cluster.progress().retain(all);
            List<Target> missed = cluster.progress().leftBehind(all);
            boolean isHarmful = !missed.isEmpty() && cluster.stage().isReplacing();
            problems.report(cluster.desired().names(), "stage", isHarmful ? notWritten(missed) : null);
        });
    }

    private static Obstacle notWritten(List<Target> secrets) {
        return new Obstacle("CopiesNotWritten", """
                the authority is being replaced, and agents lose their connections if their Secrets cannot \
                be written: %s. The status of each binding has the reason""".formatted(named(secrets)));
    }

    private static String named(List<Target> secrets) {
        return secrets.stream().limit(NAMED_MAX).map(Target::secret)
                .collect(Collectors.joining(", ", "", secrets.size() > NAMED_MAX ? " and more" : ""));
    }

    /**
     * All Secrets that must get the stage; empty if the bindings are not known. A newer binding begins with
     * the stage, and a team that creates one after the other must not delay the next.
     */
    private Optional<List<Target>> targets(Followed cluster) {
        Names names = cluster.desired().names();
        return copies.of(names, cluster.stage().since()).map(bindings -> {
            List<Target> all = new ArrayList<>();
            cluster.agents().forEach((secret, agent) -> all.add(new Target(agent.name(), secret)));
            for (Key binding : bindings) {
                AgentCertificate original = cluster.agents().get(names.clientIn(binding.namespace()));
                if (original != null) {
                    all.add(new Target(original.name(), BindingKeeper.copyOf(binding)));
                }
            }
            return all;
        });
    }

    /** Notes that a binding has nothing to copy, so that the current stage does not wait for it. */
    public void skip(Names names, Key binding) {
        Followed cluster = clusters.get(names);
        AgentCertificate original =
                cluster == null ? null : cluster.agents().get(names.clientIn(binding.namespace()));
        if (cluster != null && original != null) {
            cluster.progress().has(new Target(original.name(), BindingKeeper.copyOf(binding)), Instant.MIN);
        }
    }

    /**
     * The line of a team in the Secret of the members; empty if it has none, or before the first pass.
     *
     * @param uid of the cluster
     */
    public Optional<Agents.Allowed> accepted(Names names, String uid, String namespace) {
        return Optional.ofNullable(followed(names, uid))
                .flatMap(cluster -> cluster.desired().agents().allowed(namespace));
    }

    /**
     * The likely Synod namespaces of a team that waits for one; empty for any other team.
     *
     * @param uid of the cluster
     */
    public Optional<String> undecided(Names names, String uid, String namespace) {
        return Optional.ofNullable(followed(names, uid))
                .map(cluster -> cluster.desired().teams().undecided().get(namespace));
    }

    /**
     * What a binding can copy.
     *
     * @param uid of the cluster
     * @param isWaiting whether the binding is not ready, so that the Secret should be read soon
     */
    public Found find(Names names, String uid, Agents.Allowed entry, boolean isWaiting) {
        Followed cluster = followed(names, uid);
        if (cluster == null) {
            return Found.UNREAD;
        }
        AgentCertificate wanted = AgentCertificate.of(names, entry);
        if (!wanted.equals(cluster.agents().get(wanted.secret()))) {
            return Found.of(null, null); // the members do not accept it yet
        }
        Found found = cluster.found().get(wanted.secret());
        if (found == null) {
            if (isWaiting) {
                turns.changed(new Turn(this, names, wanted.secret()));
            }
            return Found.UNREAD;
        }
        // The key leaves the namespace of the cluster, so it must not have any other rights.
        Credentials stored = found.credentials();
        return stored == null || stored.own().shows(wanted.subject())
                ? found
                : new Found(true, null, null, found.problem(), found.failingSince());
    }

    /** Ends the turns for a cluster that no longer exists. */
    void forget(Names names) {
        clusters.remove(names);
    }

    private record Turn(AgentSecrets all, Names names, String secret) implements Task {
        @Override
        public String namespace() {
            return names.namespace();
        }

        @Override
        public Outcome run() {
            try {
                return all.keep(names, secret);
            } catch (KubernetesClientException e) {
                return new Outcome.Failed(ApiFailures.message(e));
            }
        }

        @Override
        public String toString() {
            return "Secret " + new Key(names.namespace(), secret);
        }
    }

    private Task.Outcome keep(Names names, String secret) {
        Followed cluster = clusters.get(names);
        AgentCertificate agent = cluster == null ? null : cluster.agents().get(secret);
        if (cluster == null || agent == null) {
            keeper.forget(names, secret);
            if (cluster != null) {
                problems.report(names, holder(secret), null);
            }
            return new Task.Outcome.Done();
        }
        Found before = cluster.found().getOrDefault(secret, Found.UNREAD);
        Found found = attempt(cluster, agent, before);
        cluster.found().put(secret, found);
        if (!found.equals(before)) {
            cluster.desired().agents().allow().stream().map(Agents.Allowed::namespace)
                    .filter(team -> names.clientIn(team).equals(secret))
                    .forEach(team -> copies.follow(names, team));
        }
        if (!found.problem().isEmpty()) {
            return new Task.Outcome.Failed(found.problem());
        }
        boolean isOfTeam = cluster.desired().agents().allow().stream().anyMatch(
                team -> names.clientIn(team.namespace()).equals(secret)
                        || names.client(team.agent()).equals(secret));
        return new Task.Outcome.Again(isOfTeam || !agent.isAsked() ? CHECK_TEAM : CHECK_MOUNTED);
    }

    /** Requests to an issuer report their problems under the name of the Secret itself. */
    private static String holder(String secret) {
        return "secret " + secret;
    }

    private Found attempt(Followed cluster, AgentCertificate agent, Found before) {
        Names names = cluster.desired().names();
        String holder = holder(agent.secret());
        Found stored = before;
        try {
            AgentSecretKeeper.Stored read = keeper.read(cluster.desired(), agent, cluster.stage());
            stored = Found.of(read.credentials(), null);
            AgentSecretKeeper.Kept kept = keeper.keep(cluster.desired(), agent, cluster.stage(), read);
            problems.report(names, holder, null);
            return noted(cluster, agent, kept, before);
        } catch (Obstacle e) {
            problems.report(names, holder, e);
            cluster.progress().failed(agent.name());
            return Found.of(null, null).failing(String.valueOf(e.getMessage()), before, clock.instant());
        } catch (KubernetesClientException e) {
            if (!ApiFailures.concernsTheObject(e)) {
                throw e;
            }
            String problem =
                    "Secret %s cannot be read or written: %s".formatted(agent.secret(),
                            ApiFailures.message(e));
            problems.reportIfLasting(names, holder, new Obstacle("SecretNotWritten", problem));
            cluster.progress().failed(agent.name());
            // A binding that is ready must stay so, unless the Secret is known to be missing.
            return stored.failing(problem, before, clock.instant());
        }
    }

    private Found noted(Followed cluster, AgentCertificate agent, AgentSecretKeeper.Kept kept, Found before) {
        Credentials credentials = kept.credentials();
        if (kept.hasStage()) {
            cluster.progress().has(new Target(agent.name(), agent.secret()),
                    credentials == null ? Instant.MIN : credentials.written());
        }
        Found found = Found.of(credentials, kept.hasStage() ? cluster.progress() : null);
        if (!kept.isWaiting()) {
            return found;
        }
        // Only a refusal counts against the team. An issuer that is down must not cut anybody off.
        if (keeper.isRefused(cluster.desired().names(), agent)) {
            cluster.progress().failed(agent.name());
        }
        return found.failing("the issuer has not signed the certificate yet", before, clock.instant());
    }
}
