package dev.synod.claim;

import static dev.synod.claim.VirtualSession.error;
import static org.assertj.core.api.Assertions.assertThat;

import dev.synod.claim.RegistrationClaim.Found;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** The rules that depend on time or on rights. The simulation tests registrations under faults. */
class RegistrationClaimTest implements RegistrationClaim.Owner<String> {
    private static final long OTHER = 9;
    private static final CallError DENIED = error("PERMISSION_DENIED", "PERMISSION_DENIED");

    private final List<String> seen = new ArrayList<>();
    private final VirtualSession session = new VirtualSession(seen);
    private RegistrationClaim<String> claim = newClaim(false);
    private boolean isWanted = true;
    private KeyWatches.@Nullable Events watch;
    private LongConsumer stored = revision -> {};
    private Consumer<Found> found = key -> {};
    private Runnable deleted = () -> {};
    private Consumer<CallError> failed = error -> {};

    @Test
    void aStandbyMakesNoCallUntilItsWatchShowsAChange() {
        register();
        watch().changed("n/k", 8);
        found.accept(new Found(8, OTHER, 8));
        claim.set("b", 2);
        assertThat(seen).containsExactly("read", "STANDING_BY 1", "STANDING_BY 2");
        seen.clear();

        session.pass(60);
        claim.check();
        assertThat(seen).isEmpty();
        watch().changed("n/k", 9);
        found.accept(new Found(0, 0, 9));
        session.pass(1);

        assertThat(seen).containsExactly("read", "MISSING 2", "write b at 0");
    }

    @Test
    void aStandbyLetsTheOwnerRestoreAKeyThatSomebodyHasDeleted() {
        register();
        watch().changed("n/k", 8);
        found.accept(new Found(8, OTHER, 8));
        seen.clear();

        watch().changed("n/k", 9);
        found.accept(new Found(0, 0, 9));
        assertThat(seen).containsExactly("read", "MISSING 1");
        session.pass(1);
        found.accept(new Found(10, OTHER, 10));

        assertThat(seen).endsWith("write a at 0", "STANDING_BY 1");
    }

    @Test
    void aNewValueLeavesTheKeyToAnotherOwnerBeforeTheWatchHasShownThat() {
        register();

        claim.set("b", 2);
        found.accept(new Found(8, OTHER, 8));

        assertThat(seen).containsExactly("write b at 7", "STANDING_BY 2");
    }

    @Test
    void aNewRegistrationTakesTheKeyFromAnOwnerThatKeepsChangingIt() {
        claim.begin();

        for (long revision = 1; revision <= 3; revision++) {
            found.accept(new Found(revision, OTHER, revision));
        }

        assertThat(seen).containsExactly("write a at 0", "write a at 1", "write a at 2", "write a at -1");
    }

    @Test
    void aRegistrationThatContinuesTakesTheKeyOnlyFromItsPreviousSession() {
        claim = newClaim(true);
        claim.begin();

        found.accept(new Found(3, 5, 3));
        found.accept(new Found(4, OTHER, 4));

        assertThat(seen).containsExactly("write a at 0", "write a at 3", "STANDING_BY 1");
    }

    @Test
    void theKeyFollowsTheReadinessOfThePodAndTheFirstAnswerDoesNotWaitForThat() {
        isWanted = false;
        claim.begin();
        found.accept(new Found(0, 0, 1));
        assertThat(seen).endsWith("UNWANTED 1");

        isWanted = true;
        claim.check();
        stored.accept(7);
        isWanted = false;
        claim.check();
        deleted.run();

        assertThat(seen).endsWith("MISSING 1", "write a at 0", "STORED 1", "delete 7", "read", "UNWANTED 1");
    }

    @Test
    void aRefusalEndsItBeforeItsFirstAnswer() {
        claim.begin();

        failed.accept(DENIED);

        assertThat(seen).containsExactly("write a at 0", "ended PERMISSION_DENIED");
    }

    @Test
    void aRefusedValueLeavesThePreviousOneAndIsTriedAgain() {
        register();
        claim.set("b", 2);

        failed.accept(error("RESOURCE_EXHAUSTED", "STATE_QUOTA"));
        session.pass(1);
        found.accept(new Found(7, 1, 7));
        stored.accept(8);

        assertThat(seen).containsExactly("write b at 7", "STORED 2 STATE_QUOTA", "read", "write b at 7",
                "STORED 2");
    }

    @Test
    void aKeyWhoseRightIsTakenAwayIsDeletedAndTriedAgain() {
        register();

        claim.revoked(Set.of(7L));
        deleted.run();
        failed.accept(DENIED);

        assertThat(seen).containsExactly("delete 7", "MISSING 1", "write a at 0",
                "MISSING 1 PERMISSION_DENIED");
    }

    @Test
    void aWriteWithAnUnknownOutcomeIsRepeatedAfterADropAndThenDeleted() {
        claim.begin();
        failed.accept(error("UNAVAILABLE", ""));

        claim.drop();
        session.pass(1);
        stored.accept(7);
        deleted.run();

        assertThat(seen).endsWith("write a at 0", "delete 7", "ended");
        assertThat(session.window.ackedBelow(2)).isEqualTo(2);
    }

    private RegistrationClaim<String> newClaim(boolean continues) {
        return new RegistrationClaim<>(session, new KeyWatches(session), this, "a", 1, continues, Set.of(5L));
    }

    private void register() {
        claim.begin();
        watch().started();
        stored.accept(7);
        found.accept(new Found(7, 1, 7));
        seen.clear();
    }

    private KeyWatches.Events watch() {
        return Objects.requireNonNull(watch);
    }

    private Runnable sent(String call, Consumer<CallError> onFailure) {
        seen.add(call);
        failed = onFailure;
        return () -> {};
    }

    @Override
    public boolean isWanted() {
        return isWanted;
    }

    @Override
    public String storedName() {
        return "n/k";
    }

    @Override
    public Runnable watch(KeyWatches.Events events) {
        watch = events;
        return () -> {};
    }

    @Override
    public Runnable watchFolder(String folder, KeyWatches.Events events) {
        throw new AssertionError("one key needs no shared watch");
    }

    @Override
    public Runnable write(RegistrationClaim.Write<String> write, LongConsumer onStored,
            Consumer<Found> onFound, Consumer<CallError> onFailure) {
        stored = onStored;
        found = onFound;
        return sent("write " + write.value() + " at " + write.revision(), onFailure);
    }

    @Override
    public Runnable read(Consumer<Found> onFound, Consumer<CallError> onFailure) {
        found = onFound;
        return sent("read", onFailure);
    }

    @Override
    public Runnable delete(long revision, Runnable onDeleted, Consumer<CallError> onFailure) {
        deleted = onDeleted;
        return sent("delete " + revision, onFailure);
    }

    @Override
    public void changed(RegistrationClaim.Status status) {
        seen.add((status.state() + " " + status.version() + " " + reasonOf(status.error())).strip());
    }

    @Override
    public void ended(@Nullable CallError refusal) {
        seen.add(("ended " + reasonOf(refusal)).strip());
    }

    private static String reasonOf(@Nullable CallError error) {
        return error == null ? "" : error.reason();
    }
}
