package dev.synod.claim;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The claim to a set of locks for one piece of work. All methods run on the event loop of the session.
 *
 * <ol>
 *   <li>It waits for the locks by the rules of {@link SetAcquisition}.
 *   <li>If the wait ends or a lock is lost meanwhile, it releases all, and then reports the end.
 *   <li>If a lock is lost after the grant, it only asks the work to stop. The work still relies on the other
 *   locks, so they stay held until the drop.
 * </ol>
 */
public final class SetClaim {
    /** Makes the calls of a set, and receives its events. Each method may call the claim. */
    public interface Owner {
        /** As {@link ClaimOwner#send}, for the lock with this name. */
        Runnable send(Claim.Call call, String name);

        /** The set holds all locks, with these tokens in the order of their names. */
        void granted(List<Long> tokens);

        /** The work must stop, because a lock was lost. This is reported once. */
        void lost(Loss loss);

        /** A grant cannot be checked any more, so the work must not rely on the session. */
        void unconfirmed(CallError error);

        /** The last report. It follows {@link #idle}, unless it is {@link Ending.Unanswered}. */
        void ended(Ending ending);

        /** Nothing of the set is left in the cluster, and no earlier call can take effect. */
        void idle();
    }

    /** Why a set has ended. */
    public sealed interface Ending {
        /** The owner has dropped it. */
        record Dropped() implements Ending {}

        /** Others held this lock until the end of the wait. */
        record Busy(String name) implements Ending {}

        /** The cluster did not answer in time; see {@link ClaimOwner#unanswered}. */
        record Unanswered(@Nullable CallError last) implements Ending {}

        /** A request has failed with a final error. */
        record Refused(CallError error) implements Ending {}
    }

    /**
     * The loss of a lock. It ends a set that is not granted yet.
     *
     * @param cause as for {@link ClaimOwner#lost}
     * @param text the reason that an administrator gave, if any
     */
    public record Loss(String name, String cause, String text) implements Ending {}

    private final ClaimSession session;
    private final List<String> names;
    private final Owner owner;
    private final SetAcquisition acquisition;
    /** The locks that were requested so far, in any attempt. */
    private final List<Part> parts = new ArrayList<>();
    private boolean isGranted;
    private boolean isSignalled;
    private boolean isOver;
    /** Runs when nothing is left in the cluster. */
    private @Nullable Runnable lastReport;

    /** The parameters are those of {@link SetAcquisition}. */
    public SetClaim(ClaimSession session, SetQueue queue, List<String> names, long waitNanos, Owner owner) {
        this.session = session;
        this.names = names;
        this.owner = owner;
        this.acquisition = new SetAcquisition(session, queue, names, waitNanos, new Parts());
    }

    /** Asks for the locks. Call it once, before all other methods. */
    public void begin() {
        acquisition.begin();
    }

    /** Ends the wait, or gives the locks back. */
    public void drop() {
        end(new Ending.Dropped());
    }

    /** The session has reported the loss of a grant. */
    public void lost(Loss loss, long ofToken) {
        for (Part part : List.copyOf(parts)) {
            if (part.name.equals(loss.name())) {
                if (part.token != 0 && part.token <= ofToken) {
                    lose(loss);
                }
                part.claim.lost(ofToken);
            }
        }
    }

    /** The client may no longer have the grants with these tokens. A granted set stays until its drop. */
    public void revoked(Set<Long> tokens, CallError denial) {
        if (isOver || parts.stream().noneMatch(part -> tokens.contains(part.token))) {
            return;
        }
        if (isGranted) {
            owner.unconfirmed(denial);
        } else {
            end(new Ending.Refused(denial));
        }
    }

    /** See {@link Claim#reattached}. */
    public void reattached() {
        List.copyOf(parts).forEach(part -> part.claim.reattached());
    }

    /** Stops a set whose session ends. This releases nothing, and reports nothing. */
    public void stop() {
        isOver = true;
        lastReport = null;
        acquisition.end();
        List.copyOf(parts).forEach(part -> part.claim.stop());
    }

    private void lose(Loss loss) {
        if (!isGranted) {
            end(loss);
        } else if (!isSignalled && !isOver) {
            isSignalled = true;
            owner.lost(loss);
        }
    }

    private void end(Ending ending) {
        if (isOver) {
            return;
        }
        isOver = true;
        acquisition.end();
        // The releases may take as long as the outage, so the client does not wait for them.
        boolean isEarly = ending instanceof Ending.Unanswered;
        lastReport = isEarly ? () -> {} : () -> owner.ended(ending);
        if (isEarly) {
            owner.ended(ending);
        }
        withdrawAll();
        finishIfIdle();
    }

    private void withdrawAll() {
        for (Part part : List.copyOf(parts)) {
            part.token = 0;
            part.claim.withdraw();
        }
    }

    private void finishIfIdle() {
        Runnable report = lastReport;
        if (report != null && parts.stream().allMatch(part -> part.isIdle)) {
            stop();
            owner.idle();
            report.run();
        }
    }

    private final class Parts implements SetAcquisition.Owner {
        /** Each lock keeps its claim, which sends a new request only after its last withdrawal. */
        @Override
        public void acquire(int index, long waitNanos) {
            if (index == parts.size()) {
                parts.add(new Part(names.get(index)));
            }
            parts.get(index).isIdle = false;
            parts.get(index).claim.request(waitNanos);
        }

        @Override
        public void releaseAll() {
            withdrawAll();
        }

        @Override
        public void acquired() {
            isGranted = true;
            owner.granted(parts.stream().map(part -> part.token).toList());
        }

        @Override
        public void timedOut(@Nullable CallError refusal) {
            end(new Ending.Unanswered(refusal));
        }
    }

    /** One lock of the set. */
    private final class Part implements ClaimOwner {
        private final String name;
        private final Claim claim;
        private long token;
        private boolean isIdle;

        Part(String name) {
            this.name = name;
            this.claim = Claim.toLock(session, this);
        }

        @Override
        public Runnable send(Claim.Call call) {
            return owner.send(call, name);
        }

        @Override
        public boolean waitsForRoom() {
            return false;
        }

        @Override
        public void granted(long fencingToken) {
            if (token == 0 && !isOver) {
                token = fencingToken;
                acquisition.granted();
            }
        }

        @Override
        public void lost(String cause) {
            lose(new Loss(name, cause, ""));
        }

        @Override
        public void busy() {
            end(new Ending.Busy(name));
        }

        @Override
        public void unanswered(@Nullable CallError last) {
            end(new Ending.Unanswered(last));
        }

        @Override
        public void refused(CallError error) {
            if (isGranted) {
                owner.unconfirmed(error); // the client may rely on the grant without having read its end
            } else if (error.kind() == CallError.Kind.TIMED_OUT) {
                busy();
            } else if (!isOver && !acquisition.refused(error)) {
                end(new Ending.Refused(error));
            }
        }

        @Override
        public void idle() {
            isIdle = true;
            finishIfIdle();
        }
    }
}
