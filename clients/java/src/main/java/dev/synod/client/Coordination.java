package dev.synod.client;

import dev.synod.api.AgentStartup;
import dev.synod.coordination.v1.GroupSpec;
import dev.synod.coordination.v1.JobSpec;
import dev.synod.coordination.v1.Request;
import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Connects an application to its Synod sidecar. One instance is enough for an application: any number of
 * threads can use it. It has one {@link Session}, which owns all locks, leaderships and bound keys.
 *
 * <p>Close it last. {@link #close} signals all work, and each lock or leadership stays held until its work
 * has ended.
 */
public final class Coordination implements AutoCloseable {
    private final Client client;
    private final HoldStreams streams;
    /** Registrations keep a session that was given up, which must not delay the jobs and shards of others. */
    private final HoldStreams keyStreams;
    private final Replicas replicas;
    private final Turns turns;
    private final Session.@Nullable Settings settings;
    private final Duration connectTimeout;
    private final ReentrantLock renewing = new ReentrantLock();
    private volatile @Nullable Session session;
    /** The sessions that have not ended. One that was given up is still renewed while its work runs. */
    private final Set<Session> sessions = ConcurrentHashMap.newKeySet();
    private final CompletableFuture<Void> disconnected = new CompletableFuture<>();
    private volatile boolean closed;

    private Coordination(
            Client client, HoldStreams streams, Session.@Nullable Settings settings,
            Duration connectTimeout) {
        this.client = client;
        this.streams = streams;
        keyStreams = new HoldStreams(client, streams.settings);
        replicas = new Replicas(streams);
        turns = new Turns(client);
        this.settings = settings;
        this.connectTimeout = connectTimeout;
    }

    /**
     * Connects to the sidecar with the settings from the environment, and waits until the sidecar is ready.
     * The variables are {@code SYNOD_ENDPOINT} ({@code 127.0.0.1:7400} by default, or {@code unix:///path}),
     * {@code SYNOD_NAMESPACE} ({@code default}) and {@code SYNOD_TOKEN_FILE} (none). In a pod with
     * {@code synod.dev/wait: readiness}, it first waits for the start of the agent, for at most 300 s.
     *
     * @throws CoordinationException if the sidecar was not ready within 30 s, or refused the client
     */
    public static Coordination connect() {
        return builder().connect();
    }

    /** Returns a builder, whose methods override the settings from the environment. */
    public static Builder builder() {
        return new Builder();
    }

    /**
     * Returns the current session. After {@link Builder#connectLazily}, the first call opens it.
     *
     * @throws IllegalStateException if the client was built without a session
     */
    public Session session() {
        Session now = session;
        return now != null ? now : firstSession();
    }

    private Session firstSession() {
        if (settings == null) {
            throw new IllegalStateException(
                    "this call needs a session, but the client was built withoutSession()");
        }
        Client.awaitBriefly(client.link().startup().over(), false); // before the lock, which close() needs
        renewing.lock();
        try {
            Session now = session;
            if (now == null) {
                if (closed) {
                    throw new IllegalStateException("this call needs a session, but the client is closed");
                }
                now = opened(settings);
                session = now;
            }
            return now;
        } finally {
            renewing.unlock();
        }
    }

    /**
     * Opens a new session after the current one has ended. Everything that the old session held stays lost,
     * and its listeners are not called for the new one.
     *
     * @throws IllegalStateException if the current session has not ended, as far as the client knows
     */
    public Session renew() {
        renewing.lock();
        try {
            Session.Settings wanted = settings;
            Session old = session();
            if (old.state() != SessionState.EXPIRED || wanted == null || closed) {
                throw new IllegalStateException(
                        "%s has not ended, or the client is closed; renew() is for a session that is EXPIRED"
                                .formatted(old));
            }
            Session fresh = opened(wanted);
            session = fresh;
            return fresh;
        } finally {
            renewing.unlock();
        }
    }

    /**
     * Returns the lock with the given name, without acquiring it.
     *
     * @param name ASCII letters, digits and {@code ._/-}; at most 256 characters together with the namespace.
     *     Like other names, it may begin with {@code @NAMESPACE/} for another Synod namespace
     */
    public NamedLock lock(String name) {
        return new NamedLock(this, Names.checked("lock", name, client.namespace()));
    }

    /**
     * Returns a set of locks, without acquiring them.
     *
     * @param names 1 to 16 different names, in any order; a repeated name counts once
     * @throws CoordinationException ARGUMENT_INVALID if there are no names, or too many
     */
    public NamedLocks lockAll(Collection<String> names) {
        return NamedLocks.of(this, names);
    }

    /**
     * Returns the election with the given name, without taking part in it.
     *
     * @param name the same characters as for a lock; an election and a lock can have the same name
     */
    public Election election(String name) {
        return new Election(this, Names.checked("election", name, client.namespace()));
    }

    /**
     * Returns the job with the given name, without starting it. Jobs have a separate session and connection,
     * which the client replaces when they end.
     *
     * @param name the same characters as for a lock; a run holds the lock with this name
     * @param schedule the five fields of a CronJob, a word such as {@code @daily}, or {@code @every 5m}
     * @throws IllegalArgumentException also if {@code SYNOD_FINISH_SECONDS} is malformed
     */
    public Job job(String name, String schedule) {
        return new Job(new Jobs(streams), JobSpec.newBuilder()
                .setName(Names.checked("job", name, client.namespace())).setSchedule(schedule).build())
                .finishWithin(Job.defaultFinish(System.getenv("SYNOD_FINISH_SECONDS")));
    }

    /**
     * Returns the group with the given name, without joining it. Its replica uses the session of the jobs.
     *
     * @param name the same characters as for a lock
     */
    public Group group(String name) {
        return new Group(client, replicas,
                GroupSpec.newBuilder().setName(Names.checked("group", name, client.namespace())).build(),
                Value.EMPTY);
    }

    /** Returns access to the values that the cluster stores. */
    public Values values() {
        return new Values(this, Fences.none(client().namespace()));
    }

    /**
     * Closes the client. Runs of jobs first get their {@link Job#finishWithin}, and replicas their
     * {@link Group#finishWithin}; the client still works during that time. It then ends all waits, signals
     * all work, and waits at most one TTL for it to end. Never throws.
     *
     * <p>Work that still runs keeps its lock or leadership, as does a handle that is not closed. The client
     * renews its session in the background until the last of them ends, and does not keep the JVM alive.
     *
     * <p>In a task or a listener, this does not wait. Nor does it wait for a handle, or a candidacy without a
     * listener, if the calling thread has acquired it or the JVM is exiting.
     */
    @Override
    public void close() {
        CompletableFuture<Void> handedOver = replicas.leave();
        CompletableFuture<Void> finished = handedOver.isDone() && !streams.hasRunToFinish()
                ? handedOver
                : CompletableFuture.allOf(handedOver, streams.finish());
        if (finished.isDone()) {
            closeNow();
        } else if (streams.isInsideWork() || client.callbacks().isInside()) {
            Futures.whenDone(finished,
                    (nothing, never) -> Thread.ofVirtual().name("synod-close").start(this::closeNow));
        } else {
            await(finished); // an interrupt ends the runs at once
            closeNow();
        }
    }

    /**
     * Closes the client, and frees all its locks and leaderships at once. Work gets its signal, but may then
     * run beside the next holder. This is meant for the end of a test, and also works after {@link #close}.
     * It waits only for the answer of the cluster. Never throws.
     */
    public void forceClose() {
        var _ = replicas.leave();
        boolean isFirst = markClosed();
        client.loop().execute(() -> {
            streams.forceClose();
            keyStreams.forceClose();
            List.copyOf(sessions).forEach(Session::forceClose);
        });
        if (isFirst) {
            CompletableFuture<Void> unusedEnd = closeSessions(work -> false);
        }
        await(disconnected);
    }

    private void closeNow() {
        if (!markClosed()) {
            return; // for example from a callback for which the first close waits
        }
        boolean isInside = streams.isInsideWork() || client.callbacks().isInside()
                || sessions.stream().anyMatch(Session::isInsideBlock);
        Thread caller = Thread.currentThread();
        boolean isExiting = ExitHook.isExiting();
        CompletableFuture<Void> closing =
                closeSessions(work -> work.isBlock || !isExiting && !caller.equals(work.thread));
        if (!isInside) {
            await(closing);
        }
    }

    /** Returns false if the client was closed before. */
    private boolean markClosed() {
        renewing.lock();
        try {
            boolean isFirst = !closed;
            closed = true;
            return isFirst;
        } finally {
            renewing.unlock();
        }
    }

    /**
     * Ends all sessions, and disconnects after the last of them.
     *
     * @return completed when the client has disconnected, or only work remains for which nobody waits
     */
    private CompletableFuture<Void> closeSessions(Predicate<Work> expected) {
        replicas.disconnect();
        return CompletableFuture.supplyAsync(() -> {
            List<Closing> all = new ArrayList<>(streams.close());
            all.addAll(keyStreams.close());
            List.copyOf(sessions).forEach(each -> all.add(each.close(expected)));
            return all;
        }, client.loop()).thenCompose(all -> {
            Futures.whenDone(Futures.all(all.stream().map(Closing::ended).toList()),
                    (nothing, never) -> client.callbacks().execute(this::disconnect));
            return Futures.all(all.stream().map(Closing::awaited).toList()).thenCompose(nothing -> {
                client.link().endServices();
                return all.stream().allMatch(each -> each.ended().isDone())
                        ? disconnected
                        : CompletableFuture.completedFuture(null);
            });
        });
    }

    Client client() {
        return client;
    }

    HoldStreams keyStreams() {
        return keyStreams;
    }

    Turns turns() {
        return turns;
    }

    /** Sends a command: with a request id of the session, or without one if the client has no session. */
    <Q, R> CompletableFuture<R> changing(
            MethodDescriptor<Q, R> method, BiFunction<Long, Request, Q> maker) {
        Session now = settings == null ? null : session();
        return now == null
                ? Attempts.once(client, method, maker.apply(0L, Request.getDefaultInstance()))
                : now.command(method, request -> maker.apply(now.id(), request));
    }

    private Session opened(Session.Settings wanted) {
        Session fresh = Client.awaitBriefly(Session.open(client, wanted, Times.nanos(connectTimeout)), false);
        sessions.add(fresh);
        Futures.whenDone(fresh.whenEnded(), (nothing, never) -> sessions.remove(fresh));
        return fresh;
    }

    /** An interrupt ends the wait, and stays set. Each step of the ending has its own time limit. */
    private static void await(CompletableFuture<Void> ended) {
        try {
            Client.await(ended.copy());
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        }
    }

    private void disconnect() {
        try {
            client.link().close();
            client.loop().close();
            client.callbacks().close();
        } finally {
            disconnected.complete(null);
        }
    }

    /** The settings of a {@link Coordination}. Use an instance in one thread only. */
    public static final class Builder {
        private String endpoint = environment("SYNOD_ENDPOINT", "127.0.0.1:7400");
        private String namespace = Objects.requireNonNullElse(System.getenv("SYNOD_NAMESPACE"), "default");
        private @Nullable Path tokenFile;
        private @Nullable ManagedChannel channel;
        private Duration ttl = Duration.ofSeconds(10);
        private Duration grace = Duration.ofMillis(500);
        private Duration callTimeout = Duration.ofSeconds(5);
        private Duration connectTimeout = Duration.ofSeconds(30);
        private String identity = HostName.current();
        private final Map<String, String> labels = new LinkedHashMap<>();
        private boolean withSession = true;
        private Time time = Time.SYSTEM;
        private @Nullable AgentStartup startup;
        private Consumer<Coordination> onCreated = created -> {};

        private Builder() {
            String file = environment("SYNOD_TOKEN_FILE", "");
            tokenFile = file.isEmpty() ? null : Path.of(file);
        }

        /**
         * Sets the address of the sidecar: {@code host:port}, or {@code unix:///path}. Several addresses,
         * separated by commas, are sidecars of one cluster. The client uses one of them, and changes to the
         * next when that one cannot be reached, leaves three heartbeats of the session unanswered, or stops.
         */
        public Builder endpoint(String address) {
            endpoint = address;
            return this;
        }

        /**
         * Sets a gRPC channel, to use another transport. It must accept messages of 20 MiB. The client shuts
         * it down when the client is closed. If this process dies, its session ends after the TTL.
         */
        public Builder channel(ManagedChannel made) {
            channel = made;
            return this;
        }

        /** Sets the prefix of all names that this client uses. */
        public Builder namespace(String name) {
            namespace = name;
            return this;
        }

        /**
         * Sets the file with the token that authenticates this client. The client reads it again for each
         * call.
         */
        public Builder tokenFile(Path file) {
            tokenFile = file;
            return this;
        }

        /** Sets how long the session continues without a renewal: 1 s to 1 h, 10 s by default. */
        public Builder ttl(Duration asked) {
            ttl = asked;
            return this;
        }

        /**
         * Sets how long the session continues after this process has died: 0 to the TTL, 500 ms by default.
         * This applies only to a direct connection on loopback or over a Unix socket. Otherwise the sidecar
         * cannot tell a dead process from a broken connection, and waits for the TTL.
         */
        public Builder disconnectGrace(Duration asked) {
            grace = asked;
            return this;
        }

        /**
         * Sets the name of this client that others see: at most 256 bytes of UTF-8. The default is the name
         * of the pod ({@code POD_NAME}) or else of the host.
         */
        public Builder identity(String name) {
            identity = name;
            return this;
        }

        /** Adds a label of this client that others see; at most 16. */
        public Builder label(String key, String value) {
            labels.put(key, value);
            return this;
        }

        /**
         * Sets the timeout of calls that do not wait for other clients. It includes all attempts, and is 5 s
         * by default.
         */
        public Builder callTimeout(Duration atMost) {
            callTimeout = atMost;
            return this;
        }

        /**
         * Sets how long {@link #connect} and {@link Coordination#renew} wait for the sidecar: 30 s by
         * default.
         */
        public Builder connectTimeout(Duration atMost) {
            connectTimeout = atMost;
            return this;
        }

        /**
         * Connects without a session. Such a client can use values and locate keys, but no locks or
         * elections, and it repeats fewer commands after an error.
         */
        public Builder withoutSession() {
            withSession = false;
            return this;
        }

        /** Calls {@code listener} with each client of this builder, so that a test kit can close it later. */
        public Builder onCreated(Consumer<Coordination> listener) {
            onCreated = onCreated.andThen(listener);
            return this;
        }

        Builder startup(AgentStartup other) {
            startup = other;
            return this;
        }

        Builder time(Time other) {
            time = other;
            return this;
        }

        /** Connects, and waits until the sidecar is ready and the session is guaranteed. */
        public Coordination connect() {
            Coordination made = connectLazily();
            try {
                Client.awaitBriefly(made.client.link().startup().over(), false);
                if (withSession) {
                    made.firstSession();
                }
            } catch (RuntimeException | Error failed) {
                boolean absent = channel == null && !made.client.link().isConnected();
                made.close();
                if (absent && failed instanceof CoordinationException late
                        && late.status() == Status.Code.DEADLINE_EXCEEDED) {
                    throw Failures.noSidecar(late, endpoint);
                }
                throw failed;
            }
            return made;
        }

        /**
         * Returns a client at once, for a process that may never use it. The first call that needs the
         * session opens it, and blocks for at most the connect timeout, even if the call is asynchronous.
         */
        public Coordination connectLazily() {
            if (namespace.isEmpty() || namespace.indexOf('/') >= 0) {
                throw new IllegalArgumentException(
                        "the namespace (SYNOD_NAMESPACE) is \"%s\"; it must be one name without a /"
                                .formatted(namespace));
            }
            Names.checked("namespace", namespace);
            List<Supplier<ManagedChannel>> endpoints = connections();
            AgentStartup agent = Objects.requireNonNullElseGet(startup,
                    () -> channel == null ? AgentStartup.of(endpoint, "SYNOD_ENDPOINT") : AgentStartup.OVER);
            Loop loop = new Loop();
            Bearer token = tokenFile == null ? null : new Bearer(tokenFile, time);
            Client client = new Client(new Link(endpoints, channel == null, token, loop, time), loop,
                    new Callbacks(), time, namespace, Times.nanos(callTimeout), new OwnSessions());
            client.link().waitFor(agent);
            Session.Settings settings =
                    withSession ? new Session.Settings(ttl, grace, identity, Map.copyOf(labels)) : null;
            var streams = new HoldStreams(client, new HoldStreams.Settings(endpoints, channel == null, token,
                    Times.nanos(ttl), identity, Times.nanos(connectTimeout)));
            var made = new Coordination(client, streams, settings, connectTimeout);
            onCreated.accept(made);
            return made;
        }

        /** Returns a supplier for each endpoint, which the client calls when it changes to that endpoint. */
        private List<Supplier<ManagedChannel>> connections() {
            ManagedChannel given = channel;
            if (given != null) {
                return List.of(() -> given);
            }
            return Arrays.stream(endpoint.split(",", -1)).map(String::strip).map(Builder::connection)
                    .toList();
        }

        private static Supplier<ManagedChannel> connection(String address) {
            Supplier<ManagedChannel> connection = () -> Grpc
                    .newChannelBuilder(address, InsecureChannelCredentials.create())
                    .proxyDetector(direct -> null) // the sidecar is on this machine
                    .maxInboundMessageSize(Link.MESSAGE_BYTES_MAX)
                    .build();
            try {
                // A channel connects with its first call. This one only checks the address.
                connection.get().shutdownNow();
            } catch (IllegalArgumentException e) {
                throw new IllegalArgumentException(
                        "the endpoint (SYNOD_ENDPOINT) is \"%s\"; allowed: host:port and unix:///path"
                                .formatted(address),
                        e);
            }
            return connection;
        }

        private static String environment(String name, String otherwise) {
            String value = System.getenv(name);
            return value == null || value.isEmpty() ? otherwise : value;
        }
    }
}
