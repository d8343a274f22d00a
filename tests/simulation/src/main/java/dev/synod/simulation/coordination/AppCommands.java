package dev.synod.simulation.coordination;

import dev.synod.bytes.ByteWriter;
import dev.synod.bytes.Bytes;
import dev.synod.bytes.SeededRandom;
import dev.synod.member.Answer;
import dev.synod.member.WatchTarget;
import dev.synod.state.Command;
import dev.synod.state.Compare;
import dev.synod.state.Domain;
import dev.synod.state.Fence;
import dev.synod.state.KeyRange;
import dev.synod.state.Leader;
import dev.synod.state.Limits;
import dev.synod.state.LockMode;
import dev.synod.state.Operation;
import dev.synod.state.Reply;
import dev.synod.state.StateEvent;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Creates the commands for requests of applications, and texts for their results. */
final class AppCommands {
    /** The prefix of all locks. */
    static final String LOCK = "lock-";

    /** The prefix of all elections. */
    static final String ELECTION = "election-";

    /** The prefix of all keys of values. */
    static final String VALUE = "value-";

    static final KeyRange VALUES = KeyRange.prefix(VALUE);

    private static final byte BLANK = ' ';

    private AppCommands() {}

    static Command.OpenSession open(Ask ask) {
        return new Command.OpenSession((int) ask.number(), "app-" + ask.app(), List.of(),
                hash(ask.secret()));
    }

    static Command.OpenSession openTree(Ask ask) {
        return new Command.OpenSession(ask.permits(), "tree-" + ask.app(), List.of(), hash(ask.secret()));
    }

    static Command.AttachSession attach(Ask ask) {
        return new Command.AttachSession(ask.session(), hash(ask.secret()));
    }

    private static Bytes hash(long secret) {
        ByteWriter writer = new ByteWriter(Limits.SECRET_HASH_BYTES);
        for (int i = 0; i < Limits.SECRET_HASH_BYTES / Long.BYTES; i++) {
            writer.writeLong(SeededRandom.mix(secret + i));
        }
        return Bytes.of(writer.toArray());
    }

    static Command.AcquireLock acquire(Ask ask) {
        LockMode mode = ask.permits() == 0
                ? LockMode.SHARED
                : ask.permits() == 1 ? LockMode.EXCLUSIVE : LockMode.PERMIT;
        return new Command.AcquireLock(ask.request(), ask.name(), ask.owner(), mode, ask.permits(),
                ask.kind() == Ask.Kind.WAIT);
    }

    static Command.Campaign campaign(Ask ask) {
        return new Command.Campaign(ask.request(), ask.name(), candidate(ask.app()), bytes(ask.value()));
    }

    /** The name of an application as a candidate. */
    static String candidate(long app) {
        return "app-" + app;
    }

    /** The object that an application wants to watch. */
    static WatchTarget target(Ask ask) {
        if (ask.name().isEmpty()) {
            return new WatchTarget.Values(VALUES, ask.number());
        }
        return ask.name().startsWith(LOCK)
                ? new WatchTarget.OfLock(ask.name())
                : new WatchTarget.OfElection(ask.name());
    }

    /** The command for any other request. */
    static Command of(Ask ask) {
        return switch (ask.kind()) {
            case CLOSE -> new Command.CloseSession(ask.session());
            case RELEASE -> new Command.ReleaseLock(ask.request(), ask.name(), ask.owner(), ask.token());
            case BREAK -> new Command.BreakLock(ask.request(), ask.name(), ask.token(), "broken by an app");
            case RESIGN -> new Command.Resign(ask.request(), ask.name(), candidate(ask.app()));
            case PROCLAIM -> new Command.Proclaim(ask.request(), ask.name(), candidate(ask.app()),
                    ask.token(), bytes(ask.value()));
            case TRANSFER -> new Command.TransferLeadership(ask.request(), ask.name(), ask.value(),
                    ask.token());
            case PUT -> commit(ask, put(ask.name(), ask, 0));
            case BOUND_PUT -> commit(ask, put(ask.name(), ask, ask.session()));
            case PAIR -> commit(ask, put(ask.name(), ask, 0), put(VALUE + "pair", ask, 0));
            case DELETE -> commit(ask, new Operation.Delete(KeyRange.of(ask.name())));
            case SWAP -> new Command.Commit(ask.request(),
                    List.of(new Compare.OfNumber(ask.name(), Compare.Target.MOD_REVISION,
                            Compare.Relation.EQUAL, ask.number())),
                    List.of(put(ask.name(), ask, 0)),
                    List.of(new Operation.Range(KeyRange.of(ask.name()), 0, false)), List.of());
            case GUARDED_PUT -> new Command.Commit(ask.request(), List.of(),
                    List.of(put(VALUE + "guarded", ask, 0)), List.of(),
                    List.of(new Fence(Domain.LOCK, ask.name(), ask.token())));
            default -> throw new IllegalArgumentException(ask.kind() + " is not a command");
        };
    }

    private static Command.Commit commit(Ask ask, Operation... operations) {
        return Command.Commit.of(ask.request(), operations);
    }

    private static Operation put(String key, Ask ask, long session) {
        return new Operation.Put(key, Bytes.of(padded(ask.value(), ask.permits())), session);
    }

    static Bytes bytes(String text) {
        return Bytes.of(text.getBytes(StandardCharsets.UTF_8));
    }

    /** A tag with trailing blanks, so that the value has the wanted size. */
    private static byte[] padded(String tag, int blanks) {
        byte[] text = tag.getBytes(StandardCharsets.UTF_8);
        byte[] value = Arrays.copyOf(text, text.length + blanks);
        Arrays.fill(value, text.length, value.length, BLANK);
        return value;
    }

    /** The tag in a value. */
    static String text(Bytes bytes) {
        byte[] value = bytes.array();
        int length = 0;
        while (length < value.length && value[length] != BLANK) {
            length++;
        }
        return new String(value, 0, length, StandardCharsets.UTF_8);
    }

    /** The text of a change, which differs for different changes. */
    static String text(StateEvent.OfValue event) {
        return switch (event) {
            case StateEvent.ValuePut put -> text(put.value().value()) + " v" + put.value()
                    .version() + " since "
                    + put.value().createRevision() + " of " + put.value().session();
            case StateEvent.ValueDeleted deleted -> "deleted";
        };
    }

    /** The text of a leader. */
    static String text(@Nullable Leader leader) {
        return leader == null
                ? "nobody"
                : leader.claimant() + " by " + leader.token() + " proclaims " + text(leader.value());
    }

    /** The name of a kind of answers, for the table. */
    static String nameOf(Answer answer) {
        return switch (answer) {
            case Answer.Replied replied -> replied.reply() instanceof Reply.Refused refused
                    ? "refused " + refused.reason()
                    : "reply " + replied.reply().getClass().getSimpleName();
            case Answer.Failed failed -> "failed " + failed.reason();
            case Answer.MayRead read -> "may read";
            case Answer.Changed changed -> "changed";
            case Answer.NotAllowed refused -> "not allowed";
        };
    }
}
