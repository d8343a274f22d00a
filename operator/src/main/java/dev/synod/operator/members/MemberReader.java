package dev.synod.operator.members;

import com.google.common.util.concurrent.Futures;
import com.google.common.util.concurrent.ListenableFuture;
import com.google.common.util.concurrent.MoreExecutors;
import dev.synod.admin.v1.AdminServiceGrpc;
import dev.synod.admin.v1.AdminServiceGrpc.AdminServiceFutureStub;
import dev.synod.admin.v1.ConfiguredMember;
import dev.synod.admin.v1.ConfirmStatusRequest;
import dev.synod.admin.v1.ConfirmStatusResponse;
import dev.synod.admin.v1.GetStatusRequest;
import dev.synod.admin.v1.GetStatusResponse;
import dev.synod.admin.v1.MemberStatus;
import dev.synod.admin.v1.Phase;
import dev.synod.admin.v1.Role;
import dev.synod.operator.members.MemberAdmin.ObservedMembers;
import dev.synod.operator.members.MemberAdmin.Target;
import dev.synod.operator.plan.Confirmed;
import dev.synod.operator.plan.ObservedMember;
import dev.synod.operator.plan.Slot;
import dev.synod.operator.tls.MemberCertificates.Applicant;
import io.grpc.Deadline;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Observes the members of a cluster once.
 *
 * <ol>
 *   <li>The operator asks all members for their status at the same time.
 *   <li>It asks the members that report themselves as the leader to confirm the status. If there are none or
 *   they fail, it asks all others at the same time, because any member can do that if there is a quorum. The
 *   first confirmation counts.
 * </ol>
 */
final class MemberReader {
    private static final long STATUS_MILLIS = 1_500;
    private static final long LEADER_MILLIS = 750;

    private final Channels channels;
    private final Target target;
    private final Deadline end =
            Deadline.after(MemberAdmin.LOOK_MAX.toMillis(), TimeUnit.MILLISECONDS);
    private final SortedMap<Slot, MemberStatus> statuses = new TreeMap<>();
    private final SortedMap<Slot, String> silent = new TreeMap<>();

    MemberReader(Channels channels, Target target) {
        this.channels = channels;
        this.target = target;
    }

    /** The state of the members, and what a quorum confirms. */
    ObservedMembers observation() {
        askEach();
        MemberStatus confirmed = confirmed();
        return seen(confirmed == null ? null : Statuses.confirmed(target.names(), confirmed));
    }

    /** The state of the members only. */
    ObservedMembers observationOfEach() {
        askEach();
        return seen(null);
    }

    private ObservedMembers seen(@Nullable Confirmed confirmed) {
        SortedMap<Slot, ObservedMember> members = new TreeMap<>();
        statuses.forEach((slot, status) -> members.put(slot, Statuses.member(status)));
        SortedMap<Slot, MemberStatus> running = new TreeMap<>(statuses);
        running.values().removeIf(status -> !isOurs(status));
        return new ObservedMembers(members, confirmed, silent, MissingLinks.of(running, target.peerPort()),
                applicants(confirmed));
    }

    /**
     * Members that may get a certificate. A removed member gets no new one; a new member does not know a
     * configuration yet.
     */
    private SortedMap<Slot, Applicant> applicants(@Nullable Confirmed confirmed) {
        SortedMap<Slot, Applicant> applicants = new TreeMap<>();
        statuses.forEach((slot, status) -> {
            if (isOurs(status) && !status.getCertificateRequest().isEmpty()) {
                UUID member = UUID.fromString(status.getMemberId());
                if (confirmed == null || status.getConfiguration().getMembersCount() == 0
                        || confirmed.members().stream().anyMatch(one -> one.id().equals(member))) {
                    applicants.put(slot, new Applicant(member, status.getCertificate(),
                            status.getCertificateRequest()));
                }
            }
        });
        return applicants;
    }

    /** Running members of this cluster, in the order in which they probably know the leader. */
    List<Slot> candidates() {
        askEach();
        return statuses.entrySet().stream().filter(entry -> isOurs(entry.getValue()))
                .sorted(Comparator
                        .comparingInt(
                                (Map.Entry<Slot, MemberStatus> entry) -> leads(entry.getValue()) ? 0 : 1)
                        .thenComparingLong(entry -> -entry.getValue().getAppliedIndex()))
                .map(Map.Entry::getKey).toList();
    }

    /** The status of a member in {@link #candidates}. */
    @Nullable
    MemberStatus status(Slot slot) {
        return statuses.get(slot);
    }

    /** Why the other members did not respond. */
    SortedMap<Slot, String> silent() {
        return silent;
    }

    private boolean isOurs(MemberStatus status) {
        return status.getPhase() == Phase.PHASE_RUNNING
                && (target.cluster() == null || target.cluster().toString().equals(status.getClusterId()));
    }

    static boolean leads(MemberStatus status) {
        return status.getRole() == Role.ROLE_LEADER;
    }

    private void askEach() {
        Map<Slot, ListenableFuture<GetStatusResponse>> asked = new TreeMap<>();
        for (Slot slot : target.hosts().keySet()) {
            try {
                asked.put(slot, stub(slot, STATUS_MILLIS).getStatus(GetStatusRequest.getDefaultInstance()));
            } catch (MemberException e) {
                silent.put(slot, String.valueOf(e.getMessage()));
            }
        }
        asked.forEach((slot, answer) -> {
            try {
                MemberStatus status = answer.get(remainingMillis(), TimeUnit.MILLISECONDS).getStatus();
                Statuses.check(status);
                statuses.put(slot, status);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                unheard(slot, answer, e);
            } catch (ExecutionException e) {
                unheard(slot, answer, e.getCause() == null ? e : e.getCause());
            } catch (TimeoutException | IllegalArgumentException e) {
                unheard(slot, answer, e);
            }
        });
    }

    private void unheard(Slot slot, ListenableFuture<?> answer, Throwable why) {
        answer.cancel(true);
        channels.drop(target, slot);
        silent.put(slot, String.valueOf(
                Failures.of(target, slot, "get the status of the member", why).getMessage()));
    }

    private @Nullable MemberStatus confirmed() {
        if (!mayBeConfirmed()) {
            return null;
        }
        List<Slot> leaders = new ArrayList<>();
        List<Slot> others = new ArrayList<>();
        statuses.forEach((slot, status) -> {
            if (isOurs(status)) {
                (leads(status) ? leaders : others).add(slot);
            }
        });
        MemberStatus confirmed = firstToConfirm(leaders, LEADER_MILLIS);
        return confirmed == null ? firstToConfirm(others, remainingMillis()) : confirmed;
    }

    /**
     * Whether a quorum may confirm anything. While a cluster is created, too few voters are activated, and
     * there is no reason to wait. Voters that do not respond to the operator may still respond to other
     * members.
     */
    private boolean mayBeConfirmed() {
        MemberStatus newest = statuses.values().stream().filter(this::isOurs)
                .max(Comparator.comparingInt(status -> status.getConfiguration().getEpoch())).orElse(null);
        if (newest == null) {
            return false;
        }
        Set<String> voters = newest.getConfiguration().getMembersList().stream()
                .filter(ConfiguredMember::getVoter).map(ConfiguredMember::getMemberId)
                .collect(Collectors.toCollection(HashSet::new));
        if (voters.isEmpty()) {
            return true;
        }
        int majority = voters.size() / 2 + 1;
        statuses.values().stream().filter(status -> !status.getActivated()).map(MemberStatus::getMemberId)
                .forEach(voters::remove);
        return voters.size() >= majority;
    }

    private @Nullable MemberStatus firstToConfirm(List<Slot> slots, long millis) {
        if (slots.isEmpty() || remainingMillis() == 0) {
            return null;
        }
        CompletableFuture<Optional<MemberStatus>> first = new CompletableFuture<>();
        AtomicInteger left = new AtomicInteger(slots.size());
        List<ListenableFuture<ConfirmStatusResponse>> asked = new ArrayList<>();
        for (Slot slot : slots) {
            ListenableFuture<ConfirmStatusResponse> answer =
                    stub(slot, millis).confirmStatus(ConfirmStatusRequest.getDefaultInstance());
            asked.add(answer);
            Futures.addCallback(answer, new Confirmation(first, left), MoreExecutors.directExecutor());
        }
        try {
            return first.get(remainingMillis(), TimeUnit.MILLISECONDS).filter(this::isOurs).orElse(null);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return null;
        } catch (ExecutionException | TimeoutException e) {
            return null; // no member confirmed it in time
        } finally {
            asked.forEach(answer -> answer.cancel(true));
        }
    }

    private AdminServiceFutureStub stub(Slot slot, long millis) {
        return AdminServiceGrpc.newFutureStub(channels.to(target, slot))
                .withDeadline(end.minimum(Deadline.after(millis, TimeUnit.MILLISECONDS)));
    }

    private long remainingMillis() {
        return Math.max(0, end.timeRemaining(TimeUnit.MILLISECONDS));
    }
}
