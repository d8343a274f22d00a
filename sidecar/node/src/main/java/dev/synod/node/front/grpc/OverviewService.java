package dev.synod.node.front.grpc;

import dev.synod.api.ScopedNames;
import dev.synod.coordination.v1.GetOverviewRequest;
import dev.synod.coordination.v1.GetOverviewResponse;
import dev.synod.coordination.v1.ListStuckWorkRequest;
import dev.synod.coordination.v1.ListStuckWorkResponse;
import dev.synod.coordination.v1.OverviewSelection;
import dev.synod.coordination.v1.OverviewServiceGrpc;
import dev.synod.coordination.v1.StuckWork;
import dev.synod.member.Answer;
import dev.synod.member.Consistency;
import dev.synod.member.Failure;
import dev.synod.member.Member;
import dev.synod.node.access.Rights;
import dev.synod.node.access.Verb;
import dev.synod.node.core.Coordinator;
import dev.synod.node.rpc.ApiSettings;
import dev.synod.node.rpc.Callers;
import dev.synod.node.rpc.Errors;
import dev.synod.state.KeyRange;
import dev.synod.state.StateMachine;
import io.grpc.stub.StreamObserver;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** The service for overviews. It also answers without a quorum, when people need it most. */
final class OverviewService extends OverviewServiceGrpc.OverviewServiceImplBase {
    private static final Duration CONFIRMATION_MAX = Duration.ofSeconds(2);
    /** Enough for a name with its namespace. */
    private static final int TEXT_BYTES_MAX = 512;

    private final Coordinator coordinator;
    private final UnaryCalls calls;
    private final ApiSettings settings;
    private final Predicate<UUID> connected;
    private final Function<UUID, String> slowness;

    OverviewService(Coordinator coordinator, UnaryCalls calls, ApiSettings settings,
            Predicate<UUID> connected, Function<UUID, String> slowness) {
        this.coordinator = coordinator;
        this.calls = calls;
        this.settings = settings;
        this.connected = connected;
        this.slowness = slowness;
    }

    @Override
    public void getOverview(GetOverviewRequest request, StreamObserver<GetOverviewResponse> out) {
        Rights rights = settings.access().rightsOf(Callers.current()).enforced();
        calls.answer(out, fields -> {
            String given = request.getPrefix();
            String stored = ScopedNames.isScoped(given) ? ScopedNames.stored("", given) : given;
            String prefix = stored.isEmpty() ? "" : fields.name("prefix", stored);
            OverviewSelection selection = request.getSelection();
            checkText(fields, "selection.filter", selection.getFilter());
            checkText(fields, "selection.name", selection.getName());
            fields.check();
            Duration timeout = Collections.min(List.of(CONFIRMATION_MAX, calls.timeout().dividedBy(2)));
            boolean mayOmitNamespace = selection.getPrefixMayOmitNamespace() && !ScopedNames.isScoped(given);
            Executor turn = fields.turn();
            return coordinator.read(Consistency.linearizable(), timeout, state -> true)
                    .exceptionally(failure -> false)
                    .thenCompose(confirmed -> coordinator
                            .read(Consistency.stale(), timeout, turn, state -> new OverviewSearch(state,
                                    scope(state, rights, prefix, mayOmitNamespace), selection))
                            .thenCompose(search -> finish(search, rights, timeout, turn))
                            .thenApply(view -> (request.hasSelection() ? view.setSelection(selection) : view)
                                    .setConfirmed(confirmed).build()));
        });
    }

    private static void checkText(RequestFields fields, String field, String text) {
        if (text.getBytes(StandardCharsets.UTF_8).length > TEXT_BYTES_MAX
                || text.chars().anyMatch(Character::isISOControl)) {
            fields.invalid(field, "is invalid; allowed: at most %d bytes of UTF-8, without control characters"
                    .formatted(TEXT_BYTES_MAX));
        }
    }

    /** Takes turns until the search is complete. */
    private CompletableFuture<GetOverviewResponse.Builder> finish(OverviewSearch search, Rights rights,
            Duration timeout, Executor turn) {
        return coordinator.<Optional<GetOverviewResponse.Builder>>read(Consistency.stale(), timeout, turn,
                state -> search.advance(state) ? Optional.of(overview(rights, search)) : Optional.empty())
                .thenCompose(view -> view.map(CompletableFuture::completedFuture)
                        .orElseGet(() -> finish(search, rights, timeout, turn)));
    }

    @Override
    public void listStuckWork(ListStuckWorkRequest request, StreamObserver<ListStuckWorkResponse> out) {
        calls.answer(out, fields -> {
            Namespace namespace = fields.namespace(request.getNamespace()).resolve(request.getPrefix());
            KeyRange names = fields.prefix(namespace, "prefix", request.getPrefix());
            fields.check();
            return calls.read(fields, Consistency.linearizable(), state -> ListStuckWorkResponse.newBuilder()
                    .addAllStuckWork(new StuckRecords(state).of(namespace).stream()
                            .filter(work -> names.contains(namespace.stored(work.getName()))
                                    || names.contains(namespace.stored(work.getLock())))
                            .map(work -> shown(namespace, work)).toList())
                    .setRevision(state.revision()).build());
        });
    }

    private static StuckWork shown(Namespace namespace, StuckWork work) {
        return work.toBuilder().setName(namespace.shown(namespace.stored(work.getName())))
                .setLock(work.getLock().isEmpty() ? "" : namespace.shown(namespace.stored(work.getLock())))
                .build();
    }

    private GetOverviewResponse.Builder overview(Rights rights, OverviewSearch search) {
        Member member = coordinator.member();
        if (member == null) {
            throw Errors.failed(new Answer.Failed(Failure.UNAVAILABLE, false, null, 0));
        }
        return new Overview(member, search)
                .build(connected, slowness, rights.prefixes(Verb.ADMINISTER).contains(""))
                .setClusterName(settings.clusterName());
    }

    /** The prefixes of the names that the client asks for and may read, sorted and disjoint. */
    private static List<String> scope(StateMachine state, Rights rights, String prefix,
            boolean mayOmitNamespace) {
        List<String> readable = rights.prefixes(Verb.READ);
        List<String> scope = within(readable, prefix).toList();
        if (!mayOmitNamespace || prefix.isEmpty()) {
            return scope;
        }
        // Only readable namespaces count, or the scope would show which others exist.
        List<String> namespaces = state.namespaceNames().stream().map(name -> name + '/')
                .filter(namespace -> within(readable, namespace).findAny().isPresent()).toList();
        return within(namespaces, prefix).findAny().isPresent()
                ? scope
                : Stream.concat(scope.stream(),
                        namespaces.stream().flatMap(namespace -> within(readable, namespace + prefix)))
                        .sorted().toList();
    }

    /** The parts of these prefixes that are within another one. */
    private static Stream<String> within(List<String> prefixes, String other) {
        return prefixes.stream().filter(prefix -> prefix.startsWith(other) || other.startsWith(prefix))
                .map(prefix -> prefix.length() > other.length() ? prefix : other);
    }
}
