package dev.synod.operator.plan;

import static org.assertj.core.api.Assertions.assertThat;

import dev.synod.crd.CoordinationClusterStatus.Condition;
import dev.synod.operator.model.Clusters;
import dev.synod.operator.model.DesiredObjects;
import dev.synod.operator.plan.Observed.RecoveryJob;
import dev.synod.operator.plan.RunningPod.Image;
import dev.synod.operator.status.PassResult;
import dev.synod.operator.status.StatusBuilder;
import dev.synod.spec.SidecarMemory;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Set;
import java.util.SortedMap;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.UUID;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * One history of a {@link World} in which several things go wrong at once. In the end the cluster must be as
 * the spec describes. A person helps only when the status is Stalled, and only in the way that it says.
 */
final class Mishaps {
    private static final int LEVEL = 5;
    private static final DesiredObjects AWAKE = Clusters.desired("hibernate: false");
    private static final DesiredObjects ASLEEP = Clusters.desired("hibernate: true");
    /** After this number of passes without a step, no pod starts or ends any more. */
    private static final int QUIET_PASSES = 5;

    private final World world;
    private final Nodes nodes;
    private final Set<String> seen;
    private final List<Object> trace = new ArrayList<>();

    private Image image = Image.GOOD;
    private int voters = 3;
    private int observers;
    private boolean spread;
    private boolean hibernate;
    private boolean adopt;
    private boolean fromBackup;

    private NotedLevels noted = NotedLevels.NONE;
    private @Nullable RecoveryJob restore;
    private int backupTicks;
    private boolean existed;
    /** Whether the record has no owner, because the operator may not adopt it. */
    private boolean orphaned;

    Mishaps(long seed, Set<String> seen) {
        this.seen = seen;
        world = new World(new SplittableRandom(seed).nextLong(), Scene.of(3, 0).desired());
        nodes = new Nodes(world);
        world.image = Image.GOOD.name();
        world.levels = new Confirmed.Levels(LEVEL, LEVEL);
        world.scheduler = () -> nodes.schedule(Image.valueOf(world.desired.image()), spread);
        spread = world.random.nextBoolean();
        fromBackup = world.random.nextBoolean();
    }

    void run() {
        try {
            rest();
            for (int events = 2 + world.random.nextInt(8); events > 0; events--) {
                event();
                for (int passes = world.random.nextInt(12); passes > 0; passes--) {
                    pass();
                }
            }
            reachTheSpec();
            hibernate = false;
            reachTheSpec();
            PlannerWalkTest.assertAsDesired(world);
        } catch (AssertionError e) {
            throw new AssertionError(e.getMessage() + "\n" + String.join("\n", trace.stream()
                    .skip(Math.max(0, trace.size() - 25)).map(Object::toString).toList()) + "\n" + world, e);
        }
    }

    private void event() {
        int kind = world.random.nextInt(15);
        switch (kind) {
            case 0, 1 -> image = Image.values()[world.random.nextInt(Image.values().length)];
            case 2 -> image = Image.GOOD;
            case 3, 4, 5 -> hibernate = !hibernate;
            case 6 -> spread = !spread;
            case 7 -> voters = 1 + 2 * world.random.nextInt(3);
            case 8 -> observers = world.random.nextInt(3);
            case 9 -> backupTicks = world.hasQuorum() ? 15 : 0;
            case 10 -> nodes.add();
            default -> {
                if (existed) {
                    loss(kind);
                }
            }
        }
        trace.add(List.of("event", kind, image, voters, observers, spread, hibernate));
    }

    private void loss(int kind) {
        switch (kind) {
            case 11 -> nodes.lose();
            case 12 -> world.damage(Slot.voter(world.random.nextInt(voters)));
            case 13 -> restoreNamespace();
            default -> recreate();
        }
    }

    /** The volumes come back, but not the owners, and perhaps not all objects. */
    private void restoreNamespace() {
        world.pods.clear();
        if (world.random.nextInt(3) == 0) {
            world.sets.clear();
        }
        if (world.random.nextInt(3) == 0) {
            forgetRecord();
        }
        orphaned = world.latch != null && world.random.nextBoolean();
    }

    private void forgetRecord() {
        world.latch = null;
        noted = NotedLevels.NONE;
        world.image = Image.GOOD.name();
    }

    /** A person deletes the cluster and its claims, and applies it again to restore a backup. */
    private void recreate() {
        world.pods.clear();
        world.sets.clear();
        world.claims.clear();
        world.members = List.of();
        fromBackup = true;
        existed = false;
        restore = null;
        if (!orphaned) {
            forgetRecord();
        }
    }

    // ---- The operator

    private Observed observed(SortedMap<Slot, String> problems) {
        Observed it = world.observed();
        return new Observed(it.latch(), it.image(), it.provisionedBytes(), it.voters(), it.observers(),
                it.pods(), it.claims(), it.members(), it.confirmed(), restore, List.of(), problems, it.at(),
                backupTicks > 0);
    }

    private Decision pass() {
        String used = noted.isTooOld(image.name()) ? world.image : image.name();
        world.desired = new Desired(voters, observers, Scene.SIZE, Scene.STATE, adopt, used + spread, used,
                "a", used, false, null, null, FirstRevision.DEFAULT,
                fromBackup ? OptionalLong.of(1) : OptionalLong.empty(), hibernate, null,
                SidecarMemory.AGENTS_DEFAULT);
        Upgrade upgrade = new Upgrade(noted, Optional.of(used).filter(it -> !it.equals(world.image)),
                Optional.of(image.name()).filter(it -> !it.equals(used)), OptionalInt.empty(), Duration.ZERO,
                Optional.empty());
        Observed observed = observed(new TreeMap<>());
        Decision decision = Planner.next(world.desired, upgrade, observed);
        existed |= observed.confirmed() != null && observed.confirmed().leader() != null;
        if (trace.isEmpty() || !trace.getLast().equals(decision)) {
            trace.add(decision);
            seen.add(decision.reason().name());
            if (existed && observed.confirmed() == null) {
                assertThat(condition("Available", observed, decision).message())
                        .doesNotContain("not created yet");
            }
        }
        if (decision instanceof Decision.Act act) {
            apply(act.action());
        }
        backupTicks--;
        world.tick();
        return decision;
    }

    private void apply(Action action) {
        switch (action) {
            case Action.RaiseLevel it -> noted = noted.raisedTo(it.level());
            case Action.RefuseImage it -> noted = noted.with(it.image(), it.level());
            case Action.BeginRestore _ -> world.latch = Latch.toRestore(world.newId(), world.newId());
            case Action.CreateFirstClaim _ ->
                    world.claims.put(Slot.voter(0), new StoredClaim("restored", Scene.SIZE));
            case Action.RunRestore _ -> writeBackup();
            case Action.FinishRestore _ -> world.latch = world.latch().restored(false);
            case Action.DeleteRecoveryJob _ -> restore = null;
            case Action.Scale it when it.set() == PodSet.VOTERS && it.replicas() == 0 && backupTicks > 0 ->
                    throw new AssertionError("the voters stop during a backup");
            default -> world.apply(action);
        }
    }

    private void writeBackup() {
        Volume volume = Objects.requireNonNull(world.claims.get(Slot.voter(0))).volume;
        assertThat(volume.id).as("a restore overwrites a volume").isNull();
        UUID member = world.latch().initial().getFirst();
        volume.id = member;
        volume.cluster = world.latch().cluster();
        volume.activated = true;
        volume.learn(world.decided + 1);
        world.members = List.of(new Confirmed.Configured(member, true, Slot.voter(0)));
        restore = new RecoveryJob("restore", world.latch().cluster(), Observed.JobState.SUCCEEDED, false,
                1, "done", true);
    }

    /** A condition after five minutes of waiting. There is no earlier status, as in a restored namespace. */
    private Condition condition(String type, Observed observed, Decision decision) {
        return new StatusBuilder(hibernate ? ASLEEP : AWAKE, 1L, Optional.empty(), Optional.of(false),
                observed.at()).waited(Duration.ofMinutes(5))
                .build(Optional.of(observed), null, new PassResult.Decided(decision), null).conditions()
                .stream().filter(it -> it.type().equals(type)).findAny().orElseThrow();
    }

    /** Runs passes until the operator is done or only waits, and returns its last decision. */
    private Decision rest() {
        for (int passes = 0, quiet = 0; passes < 1_000; passes++) {
            boolean isQuiet = quiet >= QUIET_PASSES && haveCaughtUp();
            Decision decision = pass();
            quiet = decision instanceof Decision.Act ? 0 : quiet + 1;
            if (decision instanceof Decision.Settled || isQuiet && quiet > 0) {
                return decision;
            }
        }
        throw new AssertionError("the operator takes steps without an end");
    }

    private boolean haveCaughtUp() {
        return backupTicks <= 0 && (!world.hasQuorum() || world.established && world.members.stream()
                .filter(world::isUp).map(it -> Objects.requireNonNull(world.claims.get(it.slot())))
                .allMatch(it -> it.volume.applied + MemberHealth.LAG_ENTRIES_MAX >= world.decided));
    }

    // ---- The person

    private void reachTheSpec() {
        for (int steps = 0; steps < 20; steps++) {
            Decision decision = rest();
            if (decision instanceof Decision.Settled) {
                return;
            }
            Observed observed = observed(nodes.problems(world.observed().at()));
            Condition stalled = condition("Stalled", observed, decision);
            assertThat(stalled.isTrue("Stalled")).as("neither Ready nor Stalled: %s", decision).isTrue();
            String step = follow(stalled.message());
            trace.add("a person follows: " + step);
            seen.add(step);
        }
        throw new AssertionError("the steps in the status do not work");
    }

    /** Takes the first step that the message names and that changes something. */
    private String follow(String message) {
        List<Remedy> remedies = List.of(
                new Remedy("spec.image|correct the image|its log", !image.works(), () -> image = Image.GOOD),
                new Remedy("delete it from Kubernetes",
                        world.pods.values().stream().anyMatch(it -> it.cutOff),
                        () -> world.pods.values().removeIf(it -> it.cutOff)),
                new Remedy("deleting its claim and its pod", world.hasQuorum() && !lost().isEmpty(),
                        this::deleteLostClaims),
                new Remedy("delete its claim and its pod", !lost().isEmpty(), this::deleteLostClaims),
                new Remedy("spec.scheduling", spread, () -> spread = false),
                new Remedy("existing: Adopt", !adopt, () -> adopt = true),
                new Remedy("scale the StatefulSet to", true, () -> world.sets.put(PodSet.VOTERS,
                        new Observed.Replicas(world.observed().placesWithClaims(PodSet.VOTERS), Scene.SIZE))),
                new Remedy("delete these outdated pods", world.pods.values().stream().anyMatch(this::mayWork),
                        () -> world.pods.values().removeIf(this::mayWork)),
                new Remedy("NAME-bootstrap", orphaned && !hasMajority(), () -> {
                    orphaned = false;
                    recreate();
                }),
                new Remedy("recovery.md", !hasMajority(), this::recreate));
        Remedy remedy = remedies.stream()
                .filter(it -> it.applies() && Stream.of(it.words().split("\\|")).anyMatch(message::contains))
                .findFirst().orElseThrow(() -> new AssertionError("no step works: " + message));
        remedy.step().run();
        return remedy.words();
    }

    private record Remedy(String words, boolean applies, Runnable step) {}

    /** Whether the operator cannot know that this pod is of no use. It has to recreate all others itself. */
    private boolean mayWork(RunningPod pod) {
        return pod.image != image && (pod.image == Image.SILENT || pod.image == Image.CRASHING);
    }

    private List<Slot> lost() {
        return world.claims.entrySet().stream().filter(it -> nodes.isLost(it.getValue()))
                .map(Map.Entry::getKey).toList();
    }

    private void deleteLostClaims() {
        for (Slot slot : lost()) {
            world.claims.remove(slot);
            world.pods.remove(slot);
        }
        world.tick(); // their set recreates them
    }

    /** Whether the volumes of a majority of the voters are intact. */
    private boolean hasMajority() {
        return world.claims.values().stream().filter(it -> !nodes.isLost(it) && !it.volume.faulty
                && world.voters().stream().anyMatch(voter -> voter.id().equals(it.volume.id)))
                .count() >= MemberHealth.majority(world.voters().size());
    }
}
