package dev.synod.claim;

import static dev.synod.claim.VirtualSession.error;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import org.junit.jupiter.api.Test;

/** The rules that depend on time or on rights. The simulation tests bound keys under faults. */
class KeyClaimTest implements KeyClaim.Owner {
    private static final CallError UNAUTHENTICATED = error("UNAUTHENTICATED", "UNAUTHENTICATED");

    private final List<String> seen = new ArrayList<>();
    private final VirtualSession session = new VirtualSession(seen);
    private final KeyClaim key = new KeyClaim(session, this);
    private LongConsumer stored = revision -> {};
    private Consumer<KeyClaim.Change> heard = change -> {};
    private Runnable deleted = () -> {};
    private Consumer<CallError> failed = error -> {};

    @Test
    void aKeyThatIsReplacedAtOnceIsGrantedAndAMomentLaterLost() {
        key.begin();
        stored.accept(7);

        heard.accept(KeyClaim.Change.REPLACED);
        assertThat(seen).containsExactly("put 1", "watch", "granted 7");
        session.pass(1);

        assertThat(seen).endsWith("granted 7", "Lost[change=REPLACED]");
    }

    @Test
    void aDeletionOutlastsTheReplacementOfAToken() {
        bindAndDrop();

        failed.accept(UNAUTHENTICATED);
        session.pass(1);
        deleted.run();

        assertThat(seen).endsWith("delete 7", "delete 7", "Dropped[]");
    }

    @Test
    void aDeletionThatIsUnauthenticatedForATtlEndsTheSession() {
        bindAndDrop();

        failed.accept(UNAUTHENTICATED);
        session.pass(10);
        failed.accept(UNAUTHENTICATED);

        assertThat(seen).endsWith("delete 7", "delete 7", "given up");
    }

    @Test
    void aDeletionThatIsDeniedEndsTheSessionAtOnce() {
        bindAndDrop();

        failed.accept(error("PERMISSION_DENIED", "PERMISSION_DENIED"));

        assertThat(seen).endsWith("granted 7", "delete 7", "given up");
    }

    @Test
    void aPutWithAnUnknownOutcomeIsRepeatedWithItsIdAlsoAfterADrop() {
        key.begin();
        failed.accept(error("UNAVAILABLE", ""));

        key.drop();
        session.pass(1);
        stored.accept(7);

        assertThat(seen).containsExactly("put 1", "put 1", "delete 7");
    }

    @Test
    void aPutThatWaitsForRoomKeepsNoRequestIdAndEndsAtADrop() {
        key.begin();
        failed.accept(error("RESOURCE_EXHAUSTED", "OVERLOADED"));
        assertThat(session.window.ackedBelow(2)).isEqualTo(2);

        key.drop();
        session.pass(1);

        assertThat(seen).containsExactly("put 1", "Dropped[]");
    }

    private void bindAndDrop() {
        key.begin();
        stored.accept(7);
        heard.accept(KeyClaim.Change.NONE);
        key.drop();
    }

    private Runnable sent(String call, Consumer<CallError> onFailure) {
        seen.add(call);
        failed = onFailure;
        return () -> {};
    }

    @Override
    public Runnable put(long requestId, long ackedBelow, LongConsumer result, Consumer<CallError> onFailure) {
        stored = result;
        return sent("put " + requestId, onFailure);
    }

    @Override
    public Runnable watch(long after, Consumer<KeyClaim.Change> result, Consumer<CallError> onFailure) {
        heard = result;
        return sent("watch", onFailure);
    }

    @Override
    public Runnable read(Consumer<KeyClaim.Found> result, Consumer<CallError> onFailure) {
        return sent("read", onFailure);
    }

    @Override
    public Runnable delete(long revision, Runnable result, Consumer<CallError> onFailure) {
        deleted = result;
        return sent("delete " + revision, onFailure);
    }

    @Override
    public void granted(long revision) {
        seen.add("granted " + revision);
    }

    @Override
    public void ended(KeyClaim.Ending ending) {
        seen.add(ending.toString());
    }
}
