package dev.synod.simulation.agents;

import dev.synod.bytes.Bytes;
import dev.synod.member.Answer;
import dev.synod.member.Consistency;
import dev.synod.member.Member;
import dev.synod.member.MemberEffects.WatchNotice;
import dev.synod.member.MemberEvent;
import dev.synod.member.WatchTarget;
import dev.synod.member.tree.TreeInput;
import dev.synod.member.tree.TreeOutput;
import dev.synod.member.tree.TreeRequest;
import dev.synod.simulation.coordination.CoordinationMember;
import dev.synod.state.Command;
import dev.synod.state.Limits;
import dev.synod.state.Reply;
import dev.synod.state.tree.ErrorCode;
import java.util.List;

/**
 * A watch and a client of ZooKeeper beside one member. They only wait for changes, so they cannot notice by
 * themselves that the member has an old state.
 */
final class QuietClients {
    private static final int REQUEST_BYTES = 8;

    private final MemberFrontend frontend;
    private final CoordinationMember process;
    /** 0 without a watch. */
    private long watch;
    private boolean isWatching;
    /** 0 without a connection. */
    private long connection;
    private boolean isConnecting;

    QuietClients(MemberFrontend frontend, CoordinationMember process) {
        this.frontend = frontend;
        this.process = process;
    }

    boolean isWatching() {
        return isWatching;
    }

    boolean isConnected() {
        return connection != 0;
    }

    /** Sends a ping, and begins again what has ended. Call it every second, in the process. */
    void tick(long ttlNanos) {
        Member member = process.member();
        if (member == null) {
            return;
        }
        if (watch == 0) {
            watch = process.newId();
            process.happened(new MemberEvent.Watch(watch, new WatchTarget.OfLock(PromiseOracle.NAME)));
        }
        if (connection != 0) {
            var ping = new TreeRequest.Settled(ErrorCode.OK, false);
            process.happened(new TreeInput.Asked(connection, List.of(), ping, REQUEST_BYTES));
        } else if (!isConnecting && member.ready()) {
            connect(ttlNanos);
        }
    }

    private void connect(long ttlNanos) {
        isConnecting = true;
        var open = new Command.OpenSession((int) (ttlNanos / 1_000_000), "quiet", List.of(),
                Bytes.of(new byte[Limits.SECRET_HASH_BYTES]));
        frontend.ask(id -> new MemberEvent.Attach(id, open, ttlNanos), answer -> {
            if (answer instanceof Answer.Replied(long revision, Reply.Attached attached)) {
                begin(revision, attached, ttlNanos);
            } else {
                isConnecting = false;
            }
        });
    }

    /** Like the real port, it waits until the member has the state in which the session began. */
    private void begin(long revision, Reply.Attached attached, long ttlNanos) {
        frontend.ask(id -> new MemberEvent.Read(id, new Consistency.AtLeast(revision), ttlNanos), answer -> {
            isConnecting = false;
            if (answer instanceof Answer.MayRead) {
                connection = process.newId();
                process.happened(new TreeInput.Connected(connection, attached.session(),
                        attached.attachGeneration(), ttlNanos));
            }
        });
    }

    void heard(WatchNotice notice) {
        if (notice.id() == watch) {
            isWatching = !(notice instanceof WatchNotice.Ended);
            watch = isWatching ? watch : 0;
        }
    }

    void heard(TreeOutput output) {
        if (output.connection() == connection && output instanceof TreeOutput.HungUp) {
            connection = 0;
        }
    }
}
