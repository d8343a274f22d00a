package dev.synod.operator.reconcile;

import dev.synod.crd.CoordinationBinding;
import dev.synod.crd.CoordinationBindingStatus;
import dev.synod.crd.CoordinationCluster;
import dev.synod.operator.act.BindingKeeper;
import dev.synod.operator.model.Names;
import dev.synod.operator.model.OperatorSettings;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.ListOptions;
import io.fabric8.kubernetes.api.model.ListOptionsBuilder;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import java.net.HttpURLConnection;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the passes over all bindings, on its own thread. It lists the bindings every few seconds from the
 * cache of the API server. It uses no watch, because the framework would delay the start of the operator for
 * minutes in an installation that has only the definition and the permissions of an earlier release. Each
 * write contains the version that was read, so two operators do no harm.
 */
public final class Bindings implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Bindings.class);
    private static final long PAUSE_SECONDS = 3;
    /** The operator may not watch Secrets, so it finds a changed or deleted one only by reading it again. */
    private static final Duration READY_AGAIN = Duration.ofMinutes(1);
    private static final Duration NOT_READY_AGAIN = Duration.ofSeconds(10);
    private static final ListOptions CACHED = new ListOptionsBuilder().withResourceVersion("0").build();
    /** Stands for all namespaces. */
    private static final String ALL = "";

    private final KubernetesClient client;
    private final BindingKeeper keeper;
    private final OperatorSettings settings;
    private final boolean hasWebhook;
    private final Set<String> scopes;
    private final Function<Names, Instant> secretsChecked;
    private final InstantSource clock;
    private final ScheduledExecutorService thread = Executors.newSingleThreadScheduledExecutor(
            task -> Thread.ofPlatform().daemon().name("synod-bindings").unstarted(task));
    /** The last pass over each existing binding, by its UID. */
    private Map<String, Passed> passed = Map.of();
    /** The problems of the last round, so that each is logged once. */
    private Set<String> logged = Set.of();

    /** A pass is repeated when one of its inputs has changed, or at this time. */
    private record Passed(List<Object> inputs, Instant again) {}

    /**
     * Creates the loop, which does nothing before {@link #start}.
     *
     * @param hasWebhook whether the label gives a pod its agent
     * @param watched namespaces; empty for all
     * @param secretsChecked when the certificates of a cluster were last checked, and perhaps renewed
     */
    public Bindings(KubernetesClient client, OperatorSettings settings, boolean hasWebhook,
            Set<String> watched, Function<Names, Instant> secretsChecked, InstantSource clock) {
        this.client = client;
        this.keeper = new BindingKeeper(client);
        this.settings = settings;
        this.hasWebhook = hasWebhook;
        this.scopes = watched.isEmpty() ? Set.of(ALL) : Set.copyOf(watched);
        this.secretsChecked = secretsChecked;
        this.clock = clock;
    }

    /** Runs a round every few seconds while this operator leads. */
    public void start(BooleanSupplier leads) {
        thread.scheduleWithFixedDelay(() -> {
            if (leads.getAsBoolean()) {
                round();
            }
        }, PAUSE_SECONDS, PAUSE_SECONDS, TimeUnit.SECONDS);
    }

    /** Runs the passes that are due. A failure of one binding or namespace does not affect the others. */
    void round() {
        Round round = new Round();
        for (String scope : scopes) {
            round.attempt("bindings cannot be listed", () -> {
                for (CoordinationBinding binding : list(CoordinationBinding.class, scope)) {
                    round.attempt(nameOf(binding) + ": this binding cannot be maintained",
                            () -> round.pass(binding));
                }
            });
        }
        passed = round.done;
        logged = round.problems;
    }

    private final class Round {
        private final Map<String, List<CoordinationCluster>> clusters = new HashMap<>();
        private final Map<String, Passed> done = new HashMap<>();
        private final Set<String> problems = new HashSet<>();

        void pass(CoordinationBinding binding) {
            if (binding.isMarkedForDeletion()) {
                return; // the garbage collector deletes its objects
            }
            Names names =
                    new Names(binding.getSpec().cluster().name(), binding.getSpec().cluster().namespace());
            String scope = scopes.contains(ALL) ? ALL : names.namespace();
            CoordinationCluster cluster = scopes.contains(scope) ? cluster(scope, names) : null;
            List<Object> inputs = List.of(binding.getMetadata().getResourceVersion(),
                    cluster == null ? "" : cluster.getMetadata().getResourceVersion(),
                    secretsChecked.apply(names));
            Instant now = clock.instant();
            Passed last = passed.get(binding.getMetadata().getUid());
            if (last == null || !last.inputs().equals(inputs) || !now.isBefore(last.again())) {
                BindingPass pass = new BindingPass(binding, now);
                CoordinationBindingStatus status = scopes.contains(scope)
                        ? pass.run(cluster, keeper, settings, hasWebhook)
                        : pass.unwatched();
                report(binding, status);
                last = new Passed(inputs, now.plus(status.agent() == null ? NOT_READY_AGAIN : READY_AGAIN));
            }
            done.put(binding.getMetadata().getUid(), last);
        }

        private @Nullable CoordinationCluster cluster(String scope, Names names) {
            return clusters.computeIfAbsent(scope, key -> list(CoordinationCluster.class, key)).stream()
                    .filter(cluster -> Names.of(cluster).equals(names)).findFirst().orElse(null);
        }

        void attempt(String problem, Runnable part) {
            try {
                part.run();
            } catch (KubernetesClientException e) {
                // A definition that is not installed, or an object that was changed or deleted meanwhile.
                if (e.getCode() == HttpURLConnection.HTTP_NOT_FOUND || ExpectedFailures.isConflict(e)) {
                    LOG.debug(problem, e);
                } else if (isNew(problem)) {
                    LOG.warn("{}, and the operator tries again: {}", problem, ExpectedFailures.message(e));
                }
            } catch (RuntimeException e) { // an exception from here would end all later rounds
                if (isNew(problem)) {
                    LOG.error("{}, and the operator tries again", problem, e);
                }
            }
        }

        private boolean isNew(String problem) {
            return problems.add(problem) && !logged.contains(problem);
        }
    }

    private void report(CoordinationBinding binding, CoordinationBindingStatus status) {
        if (!status.equals(binding.getStatus())) {
            binding.setStatus(status);
            client.resource(binding).updateStatus();
            LOG.info("{}: binding: {}", nameOf(binding), status.problem());
        }
    }

    private <T extends HasMetadata> List<T> list(Class<T> type, String scope) {
        var all = client.resources(type);
        return (scope.equals(ALL) ? all.inAnyNamespace() : all.inNamespace(scope)).list(CACHED).getItems();
    }

    private static String nameOf(CoordinationBinding binding) {
        return binding.getMetadata().getNamespace() + "/" + binding.getMetadata().getName();
    }

    /** Starts no further round. */
    @Override
    public void close() {
        thread.shutdown();
    }
}
