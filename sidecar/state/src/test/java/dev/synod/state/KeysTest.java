package dev.synod.state;

import static dev.synod.state.Machine.refusal;
import static dev.synod.state.Machine.text;
import static org.assertj.core.api.Assertions.assertThat;

import dev.synod.bytes.Bytes;
import dev.synod.paxos.Ballot;
import dev.synod.paxos.Entry;
import dev.synod.paxos.Payload;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/** Tests what level 2 adds: sessions have keys, and a request id belongs to one command. */
final class KeysTest {
    private final Machine machine = new Machine();

    private void raise() {
        StateMachine state = machine.state;
        state.apply(new Entry(state.appliedIndex() + 1, Ballot.BOTTOM,
                new Payload.Agreement(2, Limits.STATE_BYTES_MAX)));
    }

    private Reply.Attached attached(Command command) {
        Reply reply = machine.apply(command);
        assertThat(reply).isInstanceOf(Reply.Attached.class);
        return (Reply.Attached) reply;
    }

    private Reply.Attached opened(int secret) {
        byte[] hash = new byte[Limits.SECRET_HASH_BYTES];
        hash[0] = (byte) secret;
        return attached(new Command.OpenSession(10_000, "app", List.of(), Bytes.of(hash)));
    }

    @Test
    void atLevelOneNoSessionHasAKey() {
        Reply.Attached session = opened(1);
        assertThat(session.key()).isZero();
        assertThat(machine.state.needsKey(session.session())).isFalse();
        assertThat(ReplyCodec.encode(session).length()).isEqualTo(1 + 8 + 8 + 4);
    }

    @Test
    void fromLevelTwoOnEverySessionHasAKeyOfItsOwn() {
        raise();
        Reply.Attached one = opened(1);
        Reply.Attached other = opened(1);
        assertThat(one.key()).isGreaterThanOrEqualTo(SessionKey.LEAST).isNotEqualTo(other.key());
        assertThat(machine.state.sessionWithKey(one.key())).isEqualTo(one.session());
        assertThat(machine.state.sessionWithKey(other.key())).isEqualTo(other.session());
        assertThat(machine.state.sessionWithKey(one.key() + 1)).isZero();
        assertThat(machine.state.needsKey(one.session())).isTrue();
        assertThat(one.toString()).doesNotContain(Long.toString(one.key()));
    }

    @Test
    void theKeyFollowsFromTheSecretAndTheNumberAlone() {
        raise();
        Reply.Attached session = opened(1);
        Session stored = machine.state.session(session.session());
        assertThat(stored).isNotNull();
        assertThat(SessionKey.of(stored.secretHash(), stored.id())).isEqualTo(session.key());
        assertThat(SessionKey.of(Machine.SECRET, stored.id())).isNotEqualTo(session.key());
        assertThat(attached(new Command.AttachSession(stored.id(), stored.secretHash())).key())
                .isEqualTo(session.key());
    }

    @Test
    void sessionsOpenedBeforeTheRaiseKeepTheirNumber() {
        Reply.Attached before = attached(new Command.OpenSession(10_000, "app", List.of(), Machine.SECRET));
        raise();
        Reply.Attached after = opened(2);
        raise();
        assertThat(machine.state.needsKey(before.session())).isFalse();
        assertThat(machine.state.needsKey(after.session())).isTrue();
        assertThat(attached(new Command.AttachSession(before.session(), Machine.SECRET)).key()).isZero();
    }

    @Test
    void theKeyOfAnEndedSessionIsInvalid() {
        raise();
        Reply.Attached session = opened(1);
        machine.apply(new Command.CloseSession(session.session()));
        assertThat(machine.state.sessionWithKey(session.key())).isZero();
        assertThat(machine.state.needsKey(session.session())).isTrue();
    }

    @Test
    void aSnapshotAndANewEraLeaveKeysAsTheyAre() {
        long before = machine.open();
        raise();
        Reply.Attached session = opened(1);
        machine.apply(new Command.NewEra(new UUID(7, 7)));
        StateMachine restored = Machine.restored(Machine.streamOf(machine.state));
        assertThat(restored.sessionWithKey(session.key())).isEqualTo(session.session());
        assertThat(restored.needsKey(session.session())).isTrue();
        assertThat(restored.needsKey(before)).isFalse();
        assertThat(restored.digest()).isEqualTo(machine.state.digest());
    }

    @Test
    void anotherCommandUnderAUsedRequestIdIsRefusedAndNotMade() {
        raise();
        long session = machine.open();
        var id = new Request(session, 5, 0);
        Reply first = machine.apply(put(id, "junk"));
        Bytes content = Machine.contentOf(machine.state);
        for (Command other : List.of(put(id, "balance"), new Command.Resign(id, "junk", "junk"),
                new Command.CancelLock(id, "junk", "junk"), new Command.ReleaseLock(id, "junk", "junk", 0))) {
            assertThat(refusal(machine.apply(other))).isEqualTo(Refusal.REQUEST_ID_REUSED);
        }
        assertThat(machine.apply(put(id, "junk"))).isEqualTo(first);
        assertThat(Machine.contentOf(machine.state)).isEqualTo(content);
        machine.apply(put(new Request(session, 6, 5), "next"));
        assertThat(machine.apply(put(new Request(session, 5, 5), "junk"))).isEqualTo(first);
    }

    @Test
    void aRepetitionMayChangeItsAcknowledgementsAndWhetherItWaits() {
        raise();
        long session = machine.open();
        machine.lock(machine.open(), "l", "x");
        Reply busy = machine.apply(lock(new Request(session, 5, 0), false));
        assertThat(busy).isInstanceOf(Reply.Busy.class);
        assertThat(machine.apply(lock(new Request(session, 5, 3), true))).isEqualTo(busy);
    }

    @Test
    void aReplyKeptAtLevelOneAnswersAsItDidThen() {
        long session = machine.open();
        var id = new Request(session, 5, 0);
        Reply first = machine.apply(put(id, "junk"));
        assertThat(machine.apply(put(id, "balance"))).isEqualTo(first);
        raise();
        assertThat(machine.apply(put(id, "balance"))).isEqualTo(first);
        assertThat(Machine.restored(Machine.streamOf(machine.state)).digest())
                .isEqualTo(machine.state.digest());
    }

    @Test
    void aSnapshotHoldsWhichCommandAReplyIsFor() {
        raise();
        long session = machine.open();
        var id = new Request(session, 5, 0);
        Reply first = machine.apply(put(id, "junk"));
        var restored = new Machine(Machine.restored(Machine.streamOf(machine.state)));
        assertThat(refusal(restored.apply(put(id, "balance")))).isEqualTo(Refusal.REQUEST_ID_REUSED);
        assertThat(restored.apply(put(id, "junk"))).isEqualTo(first);
    }

    private static Command put(Request request, String value) {
        return Command.Commit.of(request, new Operation.Put("k", text(value)));
    }

    private static Command lock(Request request, boolean queue) {
        return new Command.AcquireLock(request, "l", "me", LockMode.EXCLUSIVE, 1, queue);
    }
}
