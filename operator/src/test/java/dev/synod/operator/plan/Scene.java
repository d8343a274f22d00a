package dev.synod.operator.plan;

import static org.assertj.core.api.Assertions.assertThat;

import dev.synod.operator.plan.Confirmed.Configured;
import dev.synod.operator.plan.Confirmed.Levels;
import dev.synod.operator.plan.Confirmed.StateSize;
import dev.synod.operator.plan.Observed.Claim;
import dev.synod.operator.plan.Observed.Pod;
import dev.synod.operator.plan.Observed.Replicas;
import dev.synod.operator.plan.Observed.SidecarState;
import dev.synod.operator.plan.ObservedMember.Agents;
import dev.synod.operator.plan.ObservedMember.Phase;
import dev.synod.operator.plan.ObservedMember.Slowness;
import dev.synod.spec.SidecarMemory;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** A healthy cluster whose leader is voter 0. Each test changes only what it is about. */
final class Scene {
    static final UUID CLUSTER = new UUID(7, 7);
    static final long SIZE = 1 << 30;
    static final long STATE = 16 << 20;
    static final StateSize EMPTY = new StateSize(STATE, 0);
    static final Instant NOON = Instant.parse("2026-11-23T12:00:00Z");
    static final String PINNED = "sidecar:1";
    static final Upgrade NO_UPGRADE = new Upgrade(NotedLevels.NONE, Optional.empty(), Optional.empty(),
            OptionalInt.empty(), Duration.ZERO, Optional.empty());
    private static final long DECIDED = 10_000;

    final SortedMap<Slot, Pod> pods = new TreeMap<>();
    final SortedMap<Slot, Claim> claims = new TreeMap<>();
    final SortedMap<Slot, ObservedMember> members = new TreeMap<>();
    final List<Configured> configuration = new ArrayList<>();
    @Nullable Latch latch;
    @Nullable Replicas voters;
    @Nullable Replicas observers;
    Observed.@Nullable RecoveryJob job;
    List<Observed.Attempt> attempts = List.of();
    boolean established = true;
    boolean quorum = true;
    boolean hibernate;
    @Nullable Duration replaceLostAfter;
    FirstRevision firstRevision = FirstRevision.DEFAULT;
    @Nullable UUID leader = id(Slot.voter(0));

    private int wantedVoters;
    private int wantedObservers;
    private int wantedAgents = SidecarMemory.AGENTS_DEFAULT;
    private Agents agents = Agents.NONE;
    private String hash = "h";
    private String images = "a";
    private String image = PINNED;
    private long size = SIZE;
    private long stateBytes = STATE;
    private long provisioned = STATE;
    private StateSize state = EMPTY;
    private boolean adopt;
    private boolean paused;
    private @Nullable UUID replace;
    private @Nullable UUID recoverFrom;

    static Scene of(int voters, int observers) {
        Scene scene = new Scene();
        scene.wantedVoters = voters;
        scene.wantedObservers = observers;
        List<UUID> initial = new ArrayList<>();
        for (int i = 0; i < voters; i++) {
            initial.add(id(Slot.voter(i)));
            scene.stands(Slot.voter(i), true);
        }
        for (int i = 0; i < observers; i++) {
            scene.stands(Slot.observer(i), false);
        }
        scene.latch = new Latch(CLUSTER, initial, true);
        scene.voters = new Replicas(voters, SIZE);
        scene.observers = new Replicas(observers, SIZE);
        return scene;
    }

    static Scene nothing(int voters) {
        Scene scene = new Scene();
        scene.wantedVoters = voters;
        scene.quorum = false;
        return scene;
    }

    static UUID id(Slot slot) {
        return new UUID(slot.set().ordinal() + 1, slot.ordinal());
    }

    /** Adds a pod, its claim and its member, which is part of the configuration. */
    Scene stands(Slot slot, boolean voter) {
        runs(slot, member(Phase.RUNNING, id(slot), CLUSTER, true, true, DECIDED));
        configuration.add(new Configured(id(slot), voter, slot));
        return this;
    }

    /** Adds a pod, its claim and the status of its member, which may be part of the configuration. */
    Scene runs(Slot slot, ObservedMember member) {
        pods.put(slot, new Pod("pod of " + slot, "h", "a", SidecarState.RUNNING, true, false, null));
        claims.put(slot, new Claim("claim of " + slot, SIZE, false, false));
        members.put(slot, member);
        return this;
    }

    static ObservedMember empty() {
        return empty(4);
    }

    /** A member with an empty volume that supports initial states up to this level. */
    static ObservedMember empty(int startLevelMax) {
        return new ObservedMember(Phase.EMPTY, null, null, false, false, 0,
                new ObservedMember.Log(0, 0, 0, 0),
                ObservedMember.Electorate.NONE, false, "", "", startLevelMax, Slowness.NONE, Agents.NONE);
    }

    /** The same member, which reports this version. */
    static ObservedMember ofRelease(String version, ObservedMember it) {
        return new ObservedMember(it.phase(), it.id(), it.cluster(), it.activated(), it.ready(), it.applied(),
                it.log(), it.electorate(), it.diskFull(), version, it.fault(), it.startLevelMax(),
                it.slowness(), it.agents());
    }

    /** A member whose log ends with the last applied entry. */
    static ObservedMember member(Phase phase, @Nullable UUID id, @Nullable UUID cluster, boolean activated,
            boolean ready, long applied) {
        return new ObservedMember(phase, id, cluster, activated, ready, applied,
                new ObservedMember.Log(0, 0, 0, applied), ObservedMember.Electorate.NONE, false, "", "", 4,
                Slowness.NONE, Agents.NONE);
    }

    static ObservedMember newcomer(UUID id, long applied) {
        return member(Phase.RUNNING, id, CLUSTER, true, true, applied);
    }

    Scene silent(Slot slot) {
        members.remove(slot);
        return this;
    }

    Scene says(Slot slot, ObservedMember member) {
        members.put(slot, member);
        return this;
    }

    /** Adds a pod. If it does not run, it has not run before. */
    Scene pod(Slot slot, String hash, boolean running, boolean terminating) {
        return pod(slot, hash, running ? SidecarState.RUNNING : SidecarState.NOT_YET, terminating);
    }

    Scene pod(Slot slot, String hash, SidecarState sidecar, boolean terminating) {
        Pod old = Objects.requireNonNull(pods.get(slot));
        boolean running = sidecar == SidecarState.RUNNING;
        pods.put(slot, new Pod(old.uid(), hash, old.appImages(), sidecar, running, terminating, null));
        if (!running) {
            members.remove(slot);
        }
        return this;
    }

    /** Its pod has the template "new", and its sidecar started this long ago. */
    Scene updated(Slot slot, int secondsAgo) {
        pods.put(slot, new Pod("pod of " + slot, "new", "a", SidecarState.RUNNING, true, false,
                NOON.minusSeconds(secondsAgo)));
        return this;
    }

    /** The node of its local volume was deleted this long ago. */
    Scene losesNode(Slot slot, int minutesAgo) {
        claims.put(slot, new Claim("claim of " + slot, SIZE, false, false,
                new Observed.LostNode("n1", NOON.minusSeconds(60L * minutesAgo))));
        return pod(slot, "h", false, false);
    }

    /** Its claim is deleted as soon as its pod ends. */
    Scene losesClaim(Slot slot) {
        claims.put(slot, new Claim("claim of " + slot, SIZE, false, true));
        return this;
    }

    Scene configured(UUID id, boolean voter, @Nullable Slot slot) {
        configuration.add(new Configured(id, voter, slot));
        return this;
    }

    Scene wants(int voters, int observers) {
        wantedVoters = voters;
        wantedObservers = observers;
        return this;
    }

    /** Each member has these agents. */
    Scene agents(int connected, int max) {
        agents = new Agents(connected, max);
        return this;
    }

    Scene wantsAgents(int ofMember) {
        wantedAgents = ofMember;
        return this;
    }

    Scene wantsHash(String hash) {
        this.hash = hash;
        return this;
    }

    Scene wantsImages(String images) {
        this.images = images;
        return this;
    }

    Scene wantsImage(String image) {
        this.image = image;
        return this;
    }

    Scene wantsSize(long size) {
        this.size = size;
        return this;
    }

    Scene wantsState(long bytes) {
        stateBytes = bytes;
        return this;
    }

    Scene state(long sizeBytes, long usedBytes) {
        state = new StateSize(sizeBytes, usedBytes);
        return this;
    }

    Scene provisioned(long bytes) {
        provisioned = bytes;
        return this;
    }

    Scene wantsReplaced(UUID id) {
        replace = id;
        return this;
    }

    Scene wantsRecovery(@Nullable UUID id) {
        recoverFrom = id;
        return this;
    }

    Scene wantsPause() {
        paused = true;
        return this;
    }

    Scene wantsAdoption() {
        adopt = true;
        return this;
    }

    Scene led(@Nullable UUID by) {
        leader = by;
        return this;
    }

    Scene withoutQuorum() {
        quorum = false;
        return this;
    }

    Scene notEstablished() {
        established = false;
        return this;
    }

    Scene full(Slot slot) {
        ObservedMember old = Objects.requireNonNull(members.get(slot));
        return says(slot,
                new ObservedMember(old.phase(), old.id(), old.cluster(), old.activated(), old.ready(),
                        old.applied(), old.log(), old.electorate(), true, "", "", 4, Slowness.NONE,
                        Agents.NONE));
    }

    /** The member is slow, but still ready. */
    Scene slow(Slot slot, boolean diskHangs) {
        return slow(slot, new Slowness("slow", diskHangs, false));
    }

    Scene slow(Slot slot, Slowness slowness) {
        ObservedMember old = Objects.requireNonNull(members.get(slot));
        return says(slot, new ObservedMember(old.phase(), old.id(), old.cluster(), old.activated(), true,
                old.applied(), old.log(), old.electorate(), false, "", "", 4,
                slowness, Agents.NONE));
    }

    Scene log(Slot slot, ObservedMember.Log log, long applied) {
        ObservedMember old = Objects.requireNonNull(members.get(slot));
        return says(slot,
                new ObservedMember(old.phase(), old.id(), old.cluster(), old.activated(), old.ready(),
                        applied,
                        log, old.electorate(), false, "", "", 4, Slowness.NONE, Agents.NONE));
    }

    /** According to the latch, there has been no quorum for this time. */
    Scene away(long seconds) {
        latch = Objects.requireNonNull(latch).with(new Latch.Notes(null, null,
                new Latch.Away(NOON.minusSeconds(seconds), NOON.minusSeconds(1))));
        return this;
    }

    Observed observed() {
        List<UUID> known = configuration.stream().filter(Configured::voter).map(Configured::id).toList();
        SortedMap<Slot, ObservedMember> knowing = new TreeMap<>(members);
        knowing.replaceAll((slot, it) -> new ObservedMember(it.phase(), it.id(), it.cluster(), it.activated(),
                it.ready(),
                it.applied(), it.log(), new ObservedMember.Electorate(4, known), it.diskFull(), it.version(),
                it.fault(), it.startLevelMax(), it.slowness(), agents));
        return new Observed(latch, latch == null ? null : PINNED, provisioned, voters, observers, pods,
                claims, knowing,
                quorum
                        ? new Confirmed(4, established, configuration, leader, DECIDED, state, Levels.FIRST)
                        : null,
                job,
                attempts, new TreeMap<>(), NOON);
    }

    Decision decision() {
        return Planner.next(desired(), NO_UPGRADE, observed());
    }

    Desired desired() {
        return new Desired(wantedVoters, wantedObservers, size, stateBytes, adopt, hash, hash, images, image,
                paused,
                replace, recoverFrom, firstRevision, OptionalLong.empty(), hibernate, replaceLostAfter,
                wantedAgents);
    }

    Action action() {
        if (decision() instanceof Decision.Act act) {
            return act.action();
        }
        throw new AssertionError("no action: " + decision());
    }

    /** Returns the same with another size of the state, or another template. */
    static Desired with(Desired old, long stateBytes, String hash) {
        return new Desired(old.voters(), old.observers(), old.volumeBytes(), stateBytes, old.adopt(), hash,
                hash, old.appImages(), old.image(), old.paused(), old.replace(), old.recoverFrom(),
                FirstRevision.DEFAULT);
    }

    static void assertWaits(Scene scene, Reason reason) {
        assertThat(scene.decision()).isInstanceOf(Decision.Await.class).extracting(Decision::reason)
                .isEqualTo(reason);
    }

    static void assertBlocked(Scene scene, Reason reason, String hint) {
        assertThat(scene.decision()).isInstanceOf(Decision.Blocked.class).extracting(Decision::reason)
                .isEqualTo(reason);
        assertThat(scene.decision().message()).contains(hint);
    }

    static Action delete(Slot slot) {
        return new Action.DeletePod(slot, "pod of " + slot);
    }
}
