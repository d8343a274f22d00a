package dev.synod.node.job;

import static java.nio.charset.StandardCharsets.US_ASCII;

import com.google.protobuf.util.Durations;
import dev.synod.coordination.v1.HoldRequest;
import dev.synod.job.HttpJob;
import dev.synod.job.InvalidJobException;
import dev.synod.node.core.ExitCode;
import dev.synod.node.core.StartException;
import dev.synod.node.rpc.LocalClient;
import dev.synod.node.rpc.ServedApi;
import dev.synod.node.settings.Setting;
import dev.synod.node.settings.Settings;
import io.netty.channel.EventLoopGroup;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs the jobs of {@code --jobs}. Any thread may call its methods. */
public final class PodJobs implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(PodJobs.class);
    /** The hooks of a pod start together, but that of the agent has to start a JVM. */
    private static final long OWN_HOOK_NANOS = TimeUnit.SECONDS.toNanos(5);
    private static final int POLL_MILLIS = 50;
    private static final int REQUEST_MILLIS = 1_000;
    private static final int REQUEST_BYTES_MAX = 4_096;

    private final List<JobRunner> runners;
    private final Duration finishWithin;
    private final @Nullable ServerSocket hooks;
    private volatile boolean isFinishing;

    private PodJobs(List<JobRunner> runners, Duration finishWithin, @Nullable ServerSocket hooks) {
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
            for (Setting own : List.of(Setting.LISTEN_NATIVE, Setting.LISTEN_HTTP, Setting.LISTEN_PROBES)) {
                if (!settings.text(own).isEmpty() && settings.address(own).port() == job.port()) {
                    throw new StartException(ExitCode.USAGE,
                            "the job %s has the port of %s; use the port of the application"
                                    .formatted(job.name(), own.flag()));
                }
            }
        }
    }

    private static List<HttpJob> jobs(Settings settings) throws StartException {
        try {
            return HttpJob.parseAll(settings.text(Setting.JOBS));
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
    public static PodJobs start(Settings settings, ServedApi api, EventLoopGroup loops,
            InetSocketAddress address) throws IOException, StartException {
        List<HttpJob> jobs = jobs(settings);
        var finishWithin =
                Duration.ofMillis(jobs.stream().mapToLong(HttpJob::finishWithinMillis).max().orElse(0));
        ServerSocket hooks =
                finishWithin.isZero() ? null : new ServerSocket(address.getPort(), 0, address.getAddress());
        LocalClient client = LocalClient.ofThisProcess(api);
        HoldRequest.Open open =
                HoldRequest.Open.newBuilder().setTtl(Durations.fromNanos(JobSession.TTL_NANOS))
                        .setIdentity(settings.memberName())
                        .setNamespace(settings.text(Setting.JOBS_NAMESPACE)).build();
        var started = new PodJobs(jobs.stream().map(job -> new JobRunner(job, open, client, loops)).toList(),
                finishWithin, hooks);
        started.runners.forEach(JobRunner::start);
        if (hooks != null) {
            Thread.ofPlatform().daemon().name(settings.memberName() + "-hooks")
                    .start(() -> started.answerHooks(hooks));
        }
        return started;
    }

    /** The address at which hooks wait, if it is open. */
    public Optional<InetSocketAddress> address() {
        return Optional.ofNullable(hooks).map(it -> (InetSocketAddress) it.getLocalSocketAddress());
    }

    /** The longest time that a run has to finish. */
    public Duration finishWithin() {
        return finishWithin;
    }

    /** Takes no further run, and closes the request of each current one after its time to finish. */
    public void finish() {
        runners.forEach(JobRunner::finish);
        isFinishing = true;
    }

    /** The same when the application has ended. The future is completed when all outcomes are stored. */
    public CompletableFuture<Void> drain() {
        finish();
        return CompletableFuture
                .allOf(runners.stream().map(JobRunner::drain).toArray(CompletableFuture<?>[]::new));
    }

    /** Closes all requests, and stores nothing. */
    @Override
    public void close() {
        runners.forEach(JobRunner::close);
        try {
            if (hooks != null) {
                hooks.close();
            }
        } catch (IOException e) {
            LOG.debug("the port for hooks could not be closed", e);
        }
    }

    /**
     * A kubelet sends TERM to the application only after this answer. Everybody can connect, so a request
     * changes nothing, and only one is accepted at a time.
     */
    private void answerHooks(ServerSocket listener) {
        while (!listener.isClosed()) {
            try {
                answerHook(listener);
            } catch (InterruptedException e) {
                return;
            }
        }
    }

    private void answerHook(ServerSocket listener) throws InterruptedException {
        try (Socket hook = listener.accept()) {
            hook.setSoTimeout(REQUEST_MILLIS);
            if (hook.getInputStream().read(new byte[REQUEST_BYTES_MAX]) < 0) {
                return;
            }
            // Without the hook of the agent, only a container is restarted, for example after failed probes.
            long beganNanos = System.nanoTime();
            while (!listener.isClosed() && mustWait(System.nanoTime() - beganNanos)) {
                Thread.sleep(POLL_MILLIS);
            }
            hook.getOutputStream()
                    .write("HTTP/1.1 204 No Content\r\nConnection: close\r\n\r\n".getBytes(US_ASCII));
        } catch (IOException e) {
            LOG.debug("a hook was not answered", e);
            Thread.sleep(POLL_MILLIS); // the process may have no file descriptor left
        }
    }

    private boolean mustWait(long waitedNanos) {
        return !isFinishing && waitedNanos < OWN_HOOK_NANOS
                || runners.stream().anyMatch(JobRunner::mayHaveRequest)
                        && waitedNanos < finishWithin.toNanos();
    }
}
