package dev.synod.node.job;

import com.google.protobuf.util.Durations;
import dev.synod.coordination.v1.HoldRequest;
import dev.synod.job.HttpJob;
import dev.synod.job.HttpRunner;
import dev.synod.job.InvalidJobException;
import dev.synod.node.core.ExitCode;
import dev.synod.node.core.StartException;
import dev.synod.node.leader.LeadingRoute;
import dev.synod.node.rpc.LocalClient;
import dev.synod.node.rpc.ServedApi;
import dev.synod.node.settings.Setting;
import dev.synod.node.settings.Settings;
import io.netty.channel.EventLoopGroup;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Runs the jobs of {@code --jobs}. Any thread may call its methods. */
public final class PodJobs implements AutoCloseable {
    private static final long ANSWER_SECONDS = 10;

    private final List<JobRunner> runners;
    private final Duration finishWithin;
    private final @Nullable HookPort hooks;

    private PodJobs(List<JobRunner> runners, Duration finishWithin, @Nullable HookPort hooks) {
        this.runners = runners;
        this.finishWithin = finishWithin;
        this.hooks = hooks;
    }

    /**
     * Checks the settings of jobs.
     *
     * @throws StartException if one is invalid
     */
    public static void check(Settings settings) throws StartException {
        String namespace = settings.text(Setting.JOBS_NAMESPACE);
        if (!namespace.matches("[A-Za-z0-9._-]{0,63}")) {
            throw new StartException(ExitCode.USAGE,
                    "--jobs-namespace is \"%s\"; allowed: 1 to 63 characters of A-Z a-z 0-9 . _ -"
                            .formatted(namespace));
        }
        if (settings.text(Setting.JOBS).isEmpty()) {
            return;
        }
        if (!settings.isAgent()) {
            throw new StartException(ExitCode.USAGE,
                    "only agents support --jobs; remove it from this member");
        }
        for (HttpJob job : jobs(settings)) {
            needs(settings, job, job.needsLeader(), Setting.ELECTION);
            needs(settings, job, !job.secrets().isEmpty(), Setting.JOBS_SECRETS);
            for (Setting own : List.of(Setting.LISTEN_NATIVE, Setting.LISTEN_HTTP, Setting.LISTEN_PROBES)) {
                if (!settings.text(own).isEmpty() && settings.address(own).port() == job.port()) {
                    throw new StartException(ExitCode.USAGE,
                            "the job %s has the port of %s; use the port of the application"
                                    .formatted(job.name(), own.flag()));
                }
            }
        }
    }

    private static void needs(Settings settings, HttpJob job, boolean isNeeded, Setting setting)
            throws StartException {
        if (isNeeded && settings.text(setting).isEmpty()) {
            throw new StartException(ExitCode.USAGE,
                    "the job %s needs %s; set it".formatted(job.name(), setting.flag()));
        }
    }

    private static List<HttpJob> jobs(Settings settings) throws StartException {
        try {
            return HttpJob.parseAll(settings.text(Setting.JOBS), Map.of());
        } catch (InvalidJobException e) {
            throw new StartException(ExitCode.USAGE, "--jobs is invalid: " + e.getMessage(), e);
        }
    }

    /**
     * Begins to wait for runs.
     *
     * @param loops has the event loop of {@code api}
     * @param address where hooks wait, if a job has time to finish
     * @throws IOException if that port cannot be opened
     */
    public static PodJobs start(Settings settings, ServedApi api, EventLoopGroup loops, LeadingRoute leading,
            InetSocketAddress address) throws IOException, StartException {
        List<HttpJob> written = jobs(settings);
        List<HttpJob> jobs =
                written.stream().map(job -> job.finishingByDefaultWithin(HttpJob.DEFAULT_FINISH_SECONDS))
                        .toList();
        var finishWithin =
                Duration.ofMillis(jobs.stream().mapToLong(HttpJob::finishWithinMillis).max().orElse(0));
        // The injection writes the time whenever it adds hooks. An agent outside a pod needs no such port.
        HookPort hooks =
                written.stream().anyMatch(job -> job.finishWithinMillis() > 0) ? new HookPort(address) : null;
        LocalClient client = LocalClient.ofThisProcess(api);
        HoldRequest.Open open =
                HoldRequest.Open.newBuilder().setTtl(Durations.fromNanos(HttpRunner.TTL_NANOS))
                        .setIdentity(settings.memberName())
                        .setNamespace(settings.text(Setting.JOBS_NAMESPACE)).build();
        var started = new PodJobs(
                jobs.stream().map(job -> new JobRunner(job, settings, leading, open, client, loops)).toList(),
                finishWithin, hooks);
        started.runners.forEach(JobRunner::start);
        if (hooks != null) {
            Thread.ofPlatform().daemon().name(settings.memberName() + "-hooks").start(hooks::run);
        }
        return started;
    }

    /** The address at which hooks wait, if it is open. */
    public Optional<InetSocketAddress> address() {
        return Optional.ofNullable(hooks).map(HookPort::address);
    }

    /** The longest time that a run has to finish. */
    public Duration finishWithin() {
        return finishWithin;
    }

    /**
     * Takes no further run, and gives each current one its time to finish.
     *
     * @param resign leaves the election. It is called when no run needs the leadership any more
     * @return its result, or true if that takes long, so that no run delays the restart of the agent
     */
    public CompletableFuture<Boolean> finish(Supplier<CompletableFuture<Boolean>> resign) {
        CompletableFuture<Void> finished = all(runners.stream().map(JobRunner::finish));
        CompletableFuture<Boolean> resigned =
                all(runners.stream().filter(JobRunner::needsLeader).map(JobRunner::finish))
                        .thenCompose(done -> resign.get());
        if (hooks != null) {
            hooks.holdUntil(CompletableFuture.allOf(finished, resigned));
        }
        return resigned.copy().completeOnTimeout(true, ANSWER_SECONDS, TimeUnit.SECONDS);
    }

    /** The same when the application has ended. The future is completed when all outcomes are stored. */
    public CompletableFuture<Void> drain() {
        var _ = finish(() -> CompletableFuture.completedFuture(true));
        return all(runners.stream().map(JobRunner::drain));
    }

    private static CompletableFuture<Void> all(Stream<CompletableFuture<?>> futures) {
        return CompletableFuture.allOf(futures.toArray(CompletableFuture<?>[]::new));
    }

    /** Closes all requests, and stores nothing. */
    @Override
    public void close() {
        runners.forEach(JobRunner::close);
        if (hooks != null) {
            hooks.close();
        }
    }
}
