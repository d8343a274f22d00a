package dev.synod.operator.act;

import dev.synod.operator.members.MemberAdmin;
import dev.synod.operator.model.BackupJobs;
import dev.synod.operator.model.BootstrapRecord;
import dev.synod.operator.model.DesiredObjects;
import dev.synod.operator.model.Names;
import dev.synod.operator.model.RecoveryPod;
import dev.synod.operator.plan.Action;
import dev.synod.operator.plan.Confirmed;
import dev.synod.operator.plan.Latch;
import dev.synod.operator.plan.Observed;
import dev.synod.operator.plan.PodSet;
import dev.synod.operator.plan.Slot;
import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.api.model.ConfigMapBuilder;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import java.net.HttpURLConnection;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/**
 * Carries out one step of the plan. A step may be repeated, and two operators may carry it out at the same
 * time: a deletion contains the UID of its object, a change contains the version on which it was decided, and
 * an object that records a decision is created and never replaced. An operator that finds a conflict observes
 * the cluster again.
 */
public final class Steps {
    private final KubernetesClient client;
    private final Applier applier;
    private final Deletions deletions;
    private final Patches patches;
    private final MemberAdmin members;
    private final Supplier<UUID> identities;

    /** Identities are drawn from {@code identities}. */
    public Steps(KubernetesClient client, MemberAdmin members, Supplier<UUID> identities) {
        this.client = client;
        this.applier = new Applier(client);
        this.deletions = new Deletions(client);
        this.patches = new Patches(client);
        this.members = members;
        this.identities = identities;
    }

    /**
     * Takes a step.
     *
     * @throws KubernetesClientException when the API server refuses or does not answer; 409 when something
     *     has changed since it was observed
     * @throws dev.synod.operator.members.MemberException when a member does not do it
     */
    public void take(Action action, StepInput now) {
        Names names = now.desired().names();
        MemberAdmin.Target target = now.target();
        switch (action) {
            case Action.WriteLatch it -> createRecord(now,
                    new Latch(identities.get(), identities(it.voters()), false));
            case Action.BeginRestore() ->
                    createRecord(now, Latch.toRestore(identities.get(), identities.get()));
            case Action.CreateFirstClaim() -> createUnlessThere(new BackupJobs(now.desired()).firstClaim());
            case Action.RunRestore it -> createUnlessThere(
                    new BackupJobs(now.desired()).restore(latch(now), it.generation(), now.observed().at()));
            case Action.FinishRestore it -> changeRecord(now,
                    old -> old.with(old.latch().restored(it.empty()))
                            .initialisedWith(now.desired().settings().sidecarImage()));
            case Action.AdoptLatch it -> createRecord(now,
                    new Latch(it.cluster(), votersOf(now.observed()), true));
            case Action.NoteStart it -> changeLatch(now, old -> old.starting(it.start()));
            case Action.SetLatch() -> changeRecord(now,
                    old -> old.initialisedWith(now.desired().settings().sidecarImage()));
            case Action.CreateSet it -> applier.apply(null, now.desired().set(it.set(), it.replicas(),
                    now.desired().spec().storage().size()), false);
            case Action.Scale it -> scale(now, it);
            case Action.Format it -> members.format(target, it.slot(), latch(now).cluster(), it.member(),
                    latch(now).initial(), latch(now).start());
            case Action.FormatNewcomer it -> members.format(target, it.slot(), latch(now).cluster(),
                    identities.get(), List.of(), null);
            case Action.Activate it -> members.activate(target, it.slot(), latch(now).cluster());
            case Action.AddObserver it -> members.addObserver(target, it.member(), it.slot());
            case Action.RemoveObserver it -> members.removeObserver(target, it.member());
            case Action.Reconfigure it -> members.reconfigure(target, it.expectedEpoch(), it.voters());
            case Action.TransferLeadership it -> members.transferLeadership(target, it.to());
            case Action.DeletePod it -> deletions.pod(names, it.slot(), it.uid());
            case Action.DeleteClaim it -> deletions.claim(names, it.slot(), it.uid());
            case Action.AbandonVolume it -> {
                deletions.claim(names, it.slot(), it.claimUid());
                deletions.pod(names, it.slot(), it.podUid());
            }
            case Action.RecreateSet it -> deletions.setWithoutItsPods(existing(now, it.set()));
            case Action.ResizeClaim it -> patches.claimSize(names, it.slot(),
                    Objects.requireNonNull(now.observed().claims().get(it.slot())).uid(),
                    now.desired().spec().storage().size());
            case Action.PinImage() -> changeRecord(now,
                    old -> old.pinned(now.desired().image(), supportedLevel(now)));
            case Action.RefuseImage it -> changeRecord(now, old -> old.supporting(it.image(), it.level()));
            case Action.RaiseLevel it -> {
                changeRecord(now,
                        old -> old.raisedTo(it.level(), now.desired().image(), supportedLevel(now),
                                upgradedImage(now).orElse(old.image())));
                members.raiseLevel(target, it.level());
            }
            case Action.ProvideMemory it -> changeRecord(now,
                    old -> old.provisioned(it.stateBytes()));
            case Action.PatchAppImages it -> patchAppImages(now, it.slot());
            case Action.Remember it -> changeLatch(now, old -> old.with(it.notes()));
            case Action.NoteRecovery it -> changeLatch(now, old -> old.noting(new Latch.Recovery(it.slot(),
                    it.survivor(), identities.get(), identities.get())));
            case Action.NoteWriting() -> changeLatch(now, Latch::writing);
            case Action.ForgetRecovery() -> changeLatch(now, Latch::calledOff);
            case Action.RunRecovery it -> createUnlessThere(RecoveryPod.of(now.desired(), it.recovery()));
            case Action.SwitchLatch it -> changeLatch(now, old -> old.switched(it.cluster()));
            case Action.FinishRecovery() -> changeLatch(now, Latch::finished);
            case Action.DeleteRecoveryJob it -> deletions.recoveryJob(names, it.uid());
        }
    }

    /**
     * The desired StatefulSet with the claim template of the existing one, which cannot be changed.
     *
     * @param replicas as decided by the plan
     */
    public static StatefulSet withTemplate(DesiredObjects desired, PodSet set, StatefulSet live,
            int replicas) {
        StatefulSet wanted = desired.set(set, replicas, desired.spec().storage().size());
        wanted.getSpec().setVolumeClaimTemplates(live.getSpec().getVolumeClaimTemplates());
        return wanted;
    }

    private List<UUID> identities(int count) {
        return Stream.generate(identities).limit(count).toList();
    }

    private static List<UUID> votersOf(Observed observed) {
        return Objects.requireNonNull(observed.confirmed(), "adopted without a quorum").members().stream()
                .filter(Confirmed.Configured::voter)
                .sorted(Comparator.comparing(Confirmed.Configured::slot,
                        Comparator.nullsLast(Comparator.naturalOrder())))
                .map(Confirmed.Configured::id).toList();
    }

    /** The level that all members support. */
    private static int supportedLevel(StepInput now) {
        return Objects.requireNonNull(now.observed().confirmed(), "no quorum").levels().supported();
    }

    /** An image of a member that supports the level in use, which is raised only when all members do. */
    private static Optional<String> upgradedImage(StepInput now) {
        Confirmed confirmed = Objects.requireNonNull(now.observed().confirmed(), "no quorum");
        return confirmed.members().stream().map(Confirmed.Configured::slot).filter(Objects::nonNull)
                .filter(slot -> now.observed().members().containsKey(slot))
                .flatMap(slot -> now.objects().sidecarImage(now.desired().names().pod(slot)).stream())
                .findFirst();
    }

    private static Latch latch(StepInput now) {
        return Objects.requireNonNull(now.observed().latch(), "a member's step without a latch");
    }

    private static StatefulSet existing(StepInput now, PodSet set) {
        return Objects.requireNonNull(now.objects().set(set), "a step on a set that does not exist");
    }

    private void createRecord(StepInput now, Latch latch) {
        // A cluster whose record was lost keeps its image. The image in the spec may fail to start, so it is
        // recorded only when all members run it.
        String image = now.desired().spec().image() == null
                ? now.desired().image()
                : now.desired().settings().sidecarImage();
        createUnlessThere(new BootstrapRecord(latch, image, now.desired().provisionedBytes())
                .toConfigMap(now.desired()));
    }

    /** Never replaces the record, so only one of two operators decides. */
    private void createUnlessThere(HasMetadata wanted) {
        try {
            client.resource(wanted).create();
        } catch (KubernetesClientException e) {
            if (e.getCode() != HttpURLConnection.HTTP_CONFLICT) {
                throw e;
            }
            // Another operator has created it, or this one has and the response was lost. The next pass reads
            // it.
        }
    }

    private void changeLatch(StepInput now, UnaryOperator<Latch> change) {
        changeRecord(now, old -> old.with(change.apply(old.latch())));
    }

    private void changeRecord(StepInput now, UnaryOperator<BootstrapRecord> change) {
        ConfigMap stored = Objects.requireNonNull(now.objects().bootstrap(), "a record that does not exist");
        ConfigMap wanted = new ConfigMapBuilder(stored)
                .withData(change.apply(BootstrapRecord.of(stored)).toConfigMap(now.desired()).getData())
                .build();
        // The update contains the version that was read, so it fails if the record has changed.
        client.resource(wanted).update();
    }

    private void scale(StepInput now, Action.Scale asked) {
        StatefulSet live = existing(now, asked.set());
        applier.apply(live, withTemplate(now.desired(), asked.set(), live, asked.replicas()), true);
    }

    private void patchAppImages(StepInput now, Slot slot) {
        String name = now.desired().names().pod(slot);
        Pod pod =
                now.objects().pods().stream().filter(it -> it.getMetadata().getName().equals(name)).findAny()
                        .orElseThrow();
        StatefulSet wanted = now.desired().set(slot.set(), 0, now.desired().spec().storage().size());
        patches.images(pod, wanted.getSpec().getTemplate().getSpec().getContainers());
    }
}
