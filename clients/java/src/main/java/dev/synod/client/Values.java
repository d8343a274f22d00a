package dev.synod.client;

import com.google.errorprone.annotations.CheckReturnValue;
import dev.synod.coordination.v1.CompactHistoryRequest;
import dev.synod.coordination.v1.DeleteRangeRequest;
import dev.synod.coordination.v1.DeleteRangeResponse;
import dev.synod.coordination.v1.DeleteValueRequest;
import dev.synod.coordination.v1.DeleteValueResponse;
import dev.synod.coordination.v1.ErrorReason;
import dev.synod.coordination.v1.Fence;
import dev.synod.coordination.v1.GetValueRequest;
import dev.synod.coordination.v1.GetValueResponse;
import dev.synod.coordination.v1.ListValuesRequest;
import dev.synod.coordination.v1.ListValuesResponse;
import dev.synod.coordination.v1.PutValueRequest;
import dev.synod.coordination.v1.PutValueResponse;
import dev.synod.coordination.v1.ValueServiceGrpc;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Reads, writes and watches small values, such as configuration that all parts of an application share. A
 * value has at most 1 MiB, and every member keeps all values in memory.
 *
 * <p>After an error of the connection, the client repeats a write with the same request id of the session, so
 * that it takes effect once. A client without a session repeats a write only if the write had no effect;
 * otherwise {@link CoordinationException#maybeApplied} says that the result is unknown. All methods may be
 * called on any thread.
 */
public final class Values {
    private final Coordination coordination;
    private final Fences fences;

    Values(Coordination coordination, Fences fences) {
        this.coordination = coordination;
        this.fences = fences;
    }

    /**
     * Returns these values with a fence: each write of the result takes effect only while the lock is held,
     * and fails with FENCING_TOKEN_STALE otherwise. Earlier fences also apply.
     *
     * <p>Write through the result. This instance does not change, so its own writes do not get the fence.
     */
    @CheckReturnValue
    public Values whileHeld(LockHandle lock) {
        return new Values(coordination, fences.and(lock));
    }

    /** As {@link #whileHeld(LockHandle)}, for all locks of a set. */
    @CheckReturnValue
    public Values whileHeld(LockSet locks) {
        return new Values(coordination, fences.and(locks));
    }

    /** As {@link #whileHeld(LockHandle)}, for a run of a job. */
    @CheckReturnValue
    public Values whileHeld(Run run) {
        return new Values(coordination, fences.and(run));
    }

    /** As {@link #whileHeld(LockHandle)}, for a shard, which is also held during a move. */
    @CheckReturnValue
    public Values whileHeld(Shard shard) {
        return new Values(coordination, fences.and(shard));
    }

    /** As {@link #whileHeld(LockHandle)}, for one leadership. */
    @CheckReturnValue
    public Values whileHeld(Leadership leadership) {
        return new Values(coordination, fences.and(leadership));
    }

    /**
     * As {@link #whileHeld(LockHandle)}, for the leadership that the candidate has when a call begins. If it
     * has none, the call fails with NOT_LEADER, and nothing is sent.
     */
    @CheckReturnValue
    public Values whileHeld(Candidacy candidacy) {
        return new Values(coordination, fences.and(candidacy));
    }

    /** As {@link #whileHeld(LockHandle)}, for the token of a lock that any client holds. */
    @CheckReturnValue
    public Values whileValid(Commit.NamedLockToken lock) {
        return new Values(coordination, fences.and(lock));
    }

    /** As {@link #whileHeld(LockHandle)}, for the token of an election in which any client leads. */
    @CheckReturnValue
    public Values whileValid(Commit.ElectionToken leader) {
        return new Values(coordination, fences.and(leader));
    }

    /** Returns the value of a key. The read is linearizable. */
    public Optional<KeyValue> get(String key) {
        return get(key, ReadLevel.linearizable());
    }

    /** Returns the value of a key. */
    public Optional<KeyValue> get(String key, ReadLevel level) {
        return Client.awaitBriefly(got(key, level, 0), false);
    }

    /** Returns the value of a key, without blocking the thread. The read is linearizable. */
    public CompletableFuture<Optional<KeyValue>> getAsync(String key) {
        return getAsync(key, ReadLevel.linearizable());
    }

    /** Returns the value of a key, without blocking the thread. */
    public CompletableFuture<Optional<KeyValue>> getAsync(String key, ReadLevel level) {
        return client().handedOut(got(key, level, 0));
    }

    /**
     * Returns the value that a key had at {@code revision}, where 0 stands for the newest.
     *
     * @throws CoordinationException REVISION_COMPACTED if that history was deleted, REVISION_FUTURE if the
     *     cluster has not reached the revision
     */
    public Optional<KeyValue> getAt(String key, long revision) {
        return Client.awaitBriefly(got(key, ReadLevel.linearizable(), revision), false);
    }

    /** Returns the keys and values of a range at one revision. The read is linearizable. */
    public Listing list(KeyRange range) {
        return list(range, ReadLevel.linearizable());
    }

    /** Returns the keys and values of a range at one revision. A large range takes several calls. */
    public Listing list(KeyRange range, ReadLevel level) {
        return listed(range, level, 0, false);
    }

    /** Returns the keys of a range at one revision, without values. The read is linearizable. */
    public Listing keys(KeyRange range) {
        return listed(range, ReadLevel.linearizable(), 0, true);
    }

    /**
     * Returns the keys and values that a range had at {@code revision}, where 0 stands for the newest.
     *
     * @throws CoordinationException REVISION_COMPACTED if that history was deleted, REVISION_FUTURE if the
     *     cluster has not reached the revision
     */
    public Listing listAt(KeyRange range, long revision) {
        return listed(range, ReadLevel.linearizable(), revision, false);
    }

    /**
     * Returns the keys and values of a range in pages, all at one revision. The stream reads each page when
     * it needs it, and fails with REVISION_COMPACTED if the history of that revision is gone by then.
     *
     * @param size the largest number of keys on a page, 1 to 1,000; 0 for as many as fit into about 1 MiB
     */
    public Stream<Listing> pages(KeyRange range, int size) {
        ListValuesRequest request = ListValuesRequest.newBuilder()
                .setNamespace(client().namespace()).setRange(range.proto()).setPageSize(size).build();
        return pages(request).map(page -> new Listing(values(page), page.getRevision()));
    }

    /**
     * Sets the value of a key.
     *
     * @return the revision of the change
     */
    public long put(String key, Value value) {
        return Client.awaitBriefly(stored(key, value, 0, OptionalLong.empty()), true).getRevision();
    }

    /** Sets the value of a key as {@link #put} does, without blocking the thread. */
    public CompletableFuture<Long> putAsync(String key, Value value) {
        return client().writeHandedOut(
                stored(key, value, 0, OptionalLong.empty()).thenApply(PutValueResponse::getRevision));
    }

    /**
     * Sets a value that is deleted when the session of this client ends.
     *
     * @return the revision of the change
     */
    public long putBound(String key, Value value) {
        return Client.awaitBriefly(
                stored(key, value, coordination.session().id(), OptionalLong.empty()), true).getRevision();
    }

    /**
     * Binds a key, and keeps it bound until the registration or the client is closed. Unlike with
     * {@link #putBound}, the key outlasts the session of this client. After an error, no key remains.
     *
     * @param value at most 4,096 bytes
     * @throws IllegalStateException if these values have a fence, which this call cannot check
     */
    public Registration register(String key, Value value) {
        refuseFences("register");
        return new Registration(coordination.keyStreams(), checked(key), false).opened(value);
    }

    /**
     * As {@link #register}, for a server. The key exists only while the pod is ready, and the call does not
     * wait for that. The registration is closed when the JVM begins to shut down.
     */
    public Registration registerWhileReady(String key, Value value) {
        refuseFences("registerWhileReady");
        return new Registration(coordination.keyStreams(), checked(key), true).opened(value);
    }

    /**
     * Sets the value of a key if nobody has changed it since it was read.
     *
     * @param modRevision the revision that the key must still have; 0 if the key must not exist
     * @return the revision of the change; empty if the key has another revision
     */
    public OptionalLong putIf(String key, Value value, long modRevision) {
        try {
            return OptionalLong.of(Client.awaitBriefly(
                    stored(key, value, 0, OptionalLong.of(modRevision)), true).getRevision());
        } catch (CoordinationException refused) {
            if (refused.reason() == ErrorReason.ERROR_REASON_REVISION_MISMATCH) {
                return OptionalLong.empty();
            }
            throw refused;
        }
    }

    /**
     * Reads a key, and stores the result of {@code change} if nobody has changed the key meanwhile. Otherwise
     * it starts again after a pause, so {@code change} may be called several times. It gets an empty value if
     * the key does not exist. At most one result is stored.
     *
     * <p>Updates of one key in one client take turns. If the function takes more than a second, the next
     * update begins beside it, and gets twice the time. The wait for a turn counts towards the timeout only
     * while no update of the client ends.
     *
     * @return the stored value
     * @throws CoordinationException REVISION_MISMATCH if others changed the key first for the whole timeout
     *     of calls. After an error, nothing was stored unless it has
     *     {@link CoordinationException#maybeApplied}
     * @throws IllegalStateException inside the function of another update or transaction of this client
     */
    public Value update(String key, Function<Optional<Value>, Value> change) {
        Objects.requireNonNull(change, "the function is null");
        checked(key);
        List<Fence> tokens = fences.now();
        return Update.repeat(client(), coordination.turns(), Set.of(key), update -> {
            GetValueResponse current = update.get(key, 0);
            long revision = current.getValue().getModRevision();
            Value next = changed(update, change, key, current);
            try {
                update.call(() -> Client
                        .awaitBriefly(stored(key, next, 0, OptionalLong.of(revision), tokens), true));
                return next;
            } catch (CoordinationException refused) {
                throw refused.reason() == ErrorReason.ERROR_REASON_REVISION_MISMATCH
                        && !refused.maybeApplied()
                                ? new Update.Conflict(refused)
                                : refused;
            }
        });
    }

    private static Value changed(
            Update update, Function<Optional<Value>, Value> change, String key, GetValueResponse current) {
        try {
            return Objects.requireNonNull(change.apply(valueOf(current)),
                    "the function of the update has returned null; to delete a key, use transact");
        } catch (Throwable thrown) { // Kotlin's functions also throw checked exceptions
            update.confirm(List.of(
                    Condition.modRevision(key, Condition.Is.EQUAL, current.getValue().getModRevision())));
            throw thrown;
        }
    }

    /**
     * Runs {@code function}, and stores all its writes at one revision if nobody has changed what it has read
     * or listed. Otherwise it starts again as {@link #update} does, so the function may be called several
     * times, and should have no other effects. It can read 128 keys or prefixes, and write 128 keys. If it
     * throws, nothing is stored.
     *
     * @return the result of the function, which may be null
     * @throws CoordinationException as {@link #update} does
     * @throws IllegalStateException inside the function of another update or transaction of this client
     */
    public <R extends @Nullable Object> R transact(Function<Transaction, R> function) {
        Objects.requireNonNull(function, "the function is null");
        var fixed = new Fences(fences.namespace(), fences.now(), List.of());
        return Update.repeat(client(), coordination.turns(), Set.of(),
                update -> new Transaction(client().namespace(), update)
                        .attempt(function, () -> new Commit(coordination, fixed), !fixed.isEmpty()));
    }

    /**
     * Deletes a key.
     *
     * @return whether the key existed
     */
    public boolean delete(String key) {
        return Client.awaitBriefly(deleted(key), true).getDeleted();
    }

    /** Deletes a key as {@link #delete} does, without blocking the thread. */
    public CompletableFuture<Boolean> deleteAsync(String key) {
        return client().writeHandedOut(deleted(key).thenApply(DeleteValueResponse::getDeleted));
    }

    /**
     * Deletes all keys of a range at one revision.
     *
     * @return the number of deleted keys
     */
    public int deleteAll(KeyRange range) {
        var keys = range.proto();
        CompletableFuture<DeleteRangeResponse> sent = fences.send(tokens -> coordination.changing(
                ValueServiceGrpc.getDeleteRangeMethod(),
                (session, request) -> DeleteRangeRequest.newBuilder()
                        .setNamespace(client().namespace()).setSessionId(session).setRequest(request)
                        .setRange(keys).addAllFences(tokens).build()));
        return Client.awaitBriefly(sent, true).getDeleted();
    }

    /** Returns a new transaction, to which you add conditions and operations. */
    public Commit commit() {
        return new Commit(coordination, fences);
    }

    /**
     * Deletes the history before {@code revision} in all namespaces. The cluster does this itself after five
     * minutes.
     *
     * @throws IllegalStateException if these values have a fence, which this call cannot check
     */
    public void compact(long revision) {
        refuseFences("compact");
        // A second attempt changes nothing, so this can be sent like a read.
        Client.awaitBriefly(Attempts.read(client(), ValueServiceGrpc.getCompactHistoryMethod(),
                CompactHistoryRequest.newBuilder()
                        .setNamespace(client().namespace()).setKeepFromRevision(revision).build()),
                true);
    }

    /**
     * Reports all changes of a range from now on: the listener gets every write that begins after this call
     * has returned. So in an outage, the call waits until the cluster answers again.
     *
     * @throws CoordinationException with the status CANCELLED if the thread is interrupted meanwhile
     */
    public Watch watch(KeyRange range, ValueListener listener) {
        return watch(range, 0, listener);
    }

    /**
     * Reports all changes of a range from a given revision on. If the stream breaks, the watch continues
     * where it stopped: it misses no change, and reports none twice.
     *
     * @param fromRevision the first revision to report: {@link Listing#revision} + 1 after a list; 0 as in
     *     {@link #watch(KeyRange, ValueListener)}. If the cluster has not reached the revision before it, the
     *     watch ends with REVISION_FUTURE
     */
    public Watch watch(KeyRange range, long fromRevision, ValueListener listener) {
        Objects.requireNonNull(range, "the range is null");
        Objects.requireNonNull(listener, "the listener is null");
        ValueWatch watch = new ValueWatch(client(), range, fromRevision, listener,
                client().callbacks().newWatchQueue()).opened();
        Futures.whenDone(watch.ended(), (nothing, failure) -> {
            if (failure != null && !client().link().servicesHaveEnded()) {
                client().warn("a watch of values has ended, and reports no further change: "
                        + StreamHold.textOf(failure));
            }
        });
        if (fromRevision == 0) {
            watch.awaitBeginning();
        }
        return watch;
    }

    /** Reads all values below a prefix, and keeps this copy current. It fails as {@link #list} does. */
    public Cache cache(String prefix) {
        return cache(prefix, values -> {});
    }

    /**
     * As {@link #cache(String)}, and calls {@code listener} with the newest view, at the start and after
     * changes, one call at a time and on a separate thread. The cache does not wait for the listener, so a
     * slow one skips views. Its exceptions are logged.
     */
    public Cache cache(String prefix, Consumer<Map<String, KeyValue>> listener) {
        Objects.requireNonNull(listener, "the listener is null");
        return new Cache(client(), this, prefix, listener).opened();
    }

    /**
     * As {@link #cache(String)}, but returns at once, also while the cluster is down. The cache is not
     * current, and has the initial values with the revision 0, until those of the cluster replace them all.
     * Errors of the cluster are logged. Get the client from {@link Coordination.Builder#connectLazily}.
     *
     * @param initial the values by their whole keys
     */
    public Cache cacheFrom(String prefix, Map<String, Value> initial) {
        return cacheFrom(prefix, initial, values -> {});
    }

    /** As {@link #cacheFrom(String, Map)}, with a listener as in {@link #cache(String, Consumer)}. */
    public Cache cacheFrom(
            String prefix, Map<String, Value> initial, Consumer<Map<String, KeyValue>> listener) {
        Objects.requireNonNull(prefix, "the prefix is null");
        Objects.requireNonNull(initial, "the initial values are null");
        Objects.requireNonNull(listener, "the listener is null");
        return new Cache(client(), this, prefix, listener).openedFrom(initial);
    }

    private Client client() {
        return coordination.client();
    }

    private void refuseFences(String call) {
        if (!fences.isEmpty()) {
            throw new IllegalStateException(
                    "%s cannot be fenced; call it on values without whileHeld or whileValid".formatted(call));
        }
    }

    private String checked(String key) {
        return Names.checked("value", key, client().namespace());
    }

    private CompletableFuture<Optional<KeyValue>> got(String key, ReadLevel level, long revision) {
        GetValueRequest request = GetValueRequest.newBuilder()
                .setNamespace(client().namespace()).setKey(checked(key)).setAtRevision(revision)
                .setRead(level.proto()).build();
        return Attempts.read(client(), ValueServiceGrpc.getGetValueMethod(), request)
                .thenApply(answer -> answer.getFound()
                        ? Optional.of(KeyValue.of(answer.getValue(), client().own()))
                        : Optional.empty());
    }

    static Optional<Value> valueOf(GetValueResponse answer) {
        return answer.getFound() ? Optional.of(new Value(answer.getValue().getValue())) : Optional.empty();
    }

    private Listing listed(KeyRange range, ReadLevel level, long revision, boolean keysOnly) {
        ListValuesRequest request = ListValuesRequest.newBuilder()
                .setNamespace(client().namespace()).setRange(range.proto()).setAtRevision(revision)
                .setKeysOnly(keysOnly).setRead(level.proto()).build();
        List<ListValuesResponse> pages = pages(request).toList();
        return new Listing(pages.stream().flatMap(page -> values(page).stream()).toList(),
                pages.get(0).getRevision());
    }

    private Stream<ListValuesResponse> pages(ListValuesRequest request) {
        return Stream.iterate(page(request, ""), Objects::nonNull, previous -> next(request, previous));
    }

    private @Nullable ListValuesResponse next(ListValuesRequest request, ListValuesResponse previous) {
        return previous.getNextPageToken().isEmpty() ? null : page(request, previous.getNextPageToken());
    }

    private ListValuesResponse page(ListValuesRequest request, String token) {
        return Client.awaitBriefly(Attempts.read(client(), ValueServiceGrpc.getListValuesMethod(),
                request.toBuilder().setPageToken(token).build()), false);
    }

    private List<KeyValue> values(ListValuesResponse page) {
        return page.getValuesList().stream().map(each -> KeyValue.of(each, client().own())).toList();
    }

    private CompletableFuture<PutValueResponse> stored(
            String key, Value value, long boundTo, OptionalLong ifModRevision) {
        return fences.send(tokens -> stored(key, value, boundTo, ifModRevision, tokens));
    }

    private CompletableFuture<PutValueResponse> stored(
            String key, Value value, long boundTo, OptionalLong ifModRevision, List<Fence> tokens) {
        PutValueRequest.Builder made = PutValueRequest.newBuilder()
                .setNamespace(client().namespace()).setKey(checked(key)).setValue(value.proto())
                .setBoundSessionId(boundTo).addAllFences(tokens);
        ifModRevision.ifPresent(made::setIfModRevision);
        PutValueRequest fixed = made.build();
        CoordinationException tooLarge = RequestSize.refusal(fixed, Stream.of(value.proto()));
        if (tooLarge != null) {
            return CompletableFuture.failedFuture(tooLarge);
        }
        return coordination.changing(ValueServiceGrpc.getPutValueMethod(),
                (session, request) -> fixed.toBuilder().setSessionId(session).setRequest(request).build());
    }

    private CompletableFuture<DeleteValueResponse> deleted(String key) {
        String name = checked(key);
        return fences.send(tokens -> coordination.changing(ValueServiceGrpc.getDeleteValueMethod(),
                (session, request) -> DeleteValueRequest.newBuilder()
                        .setNamespace(client().namespace()).setSessionId(session).setRequest(request)
                        .setKey(name).addAllFences(tokens).build()));
    }
}
