package dev.synod.simulation.agents;

import dev.synod.bytes.Bytes;
import dev.synod.claim.CallError;
import dev.synod.claim.Claim;
import dev.synod.claim.ClaimOwner;
import dev.synod.state.Claimant;
import dev.synod.state.Command;
import dev.synod.state.Domain;
import dev.synod.state.Fence;
import dev.synod.state.LockMode;
import dev.synod.state.Reply;
import dev.synod.state.Request;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * An owner in an {@link Application}, which uses the production {@link Claim}. It asks for the lock or the
 * leadership again and again, and cancels some requests. In the second phase it asks no more, and gives each
 * grant back at once.
 */
final class Worker implements ClaimOwner {
    private static final long MILLISECOND_NANOS = 1_000_000;
    private static final CallError DENIED =
            new CallError("PERMISSION_DENIED", "PERMISSION_DENIED", "", false, null);

    private final Pods pods;
    private final Application application;
    private final PromiseOracle oracle;
    private final Domain domain;
    private final Claimant claimant;
    private final Claim claim;
    private final GateModel gate;
    private final long restMillisMax;
    private boolean isWaiting;
    private boolean isIdle = true;
    private long requests;
    private long token;
    private boolean isQueuing;
    private long releasedToken;
    private long releasedNanos;
    private long calledNanos;

    Worker(Pods pods, Application application, PromiseOracle oracle, Domain domain, String name) {
        this.pods = pods;
        this.application = application;
        this.oracle = oracle;
        this.domain = domain;
        this.claimant = new Claimant(application.session(), name);
        this.claim =
                domain == Domain.LOCK ? Claim.toLock(application, this) : Claim.toLead(application, this);
        this.gate = new GateModel(application);
        // Some wait and hold for longer than a bad member may hide a change.
        this.restMillisMax = switch (pods.theme()) {
            case ALL_FAULTS -> 600;
            case MINORITY -> 600L << pods.random().below(8);
            case REACH, JOBS, GROUPS, BALANCE, HOLDS -> 5_000;
        };
        workLater();
    }

    /** The names under which the calls are counted. */
    static List<String> effects() {
        return Arrays.stream(Claim.Step.values()).map(Worker::effect).toList();
    }

    private static String effect(Claim.Step step) {
        return "claim sends " + step;
    }

    Domain domain() {
        return domain;
    }

    Claimant claimant() {
        return claimant;
    }

    /** Whether its claim has reported that nothing is left in the cluster. */
    boolean isIdle() {
        return isIdle;
    }

    long requests() {
        return requests;
    }

    /** The true time of its last call. */
    long calledNanos() {
        return calledNanos;
    }

    /** The token with which it considers itself the holder; 0 if it does not. */
    long heldToken() {
        return application.reliesForNanos() > 0 ? token : 0;
    }

    /** It stays closed unless this worker is a candidate. */
    GateModel gate() {
        return gate;
    }

    /** Whether it holds or waits. */
    boolean wants() {
        return token != 0 || isWaiting;
    }

    /** Whether it has sent its request for a lock, and waits without a limit. */
    boolean isQueuing() {
        return isQueuing;
    }

    /** Whether it gave this grant back before that true time. */
    boolean hasReleased(long grant, long beforeNanos) {
        return releasedToken == grant && releasedNanos < beforeNanos;
    }

    void noticed(Frame.Loss loss) {
        if (loss.owner().equals(claimant.owner())) {
            claim.lost(loss.token());
            if (token != 0 && token <= loss.token()) {
                withdraw();
            }
        }
    }

    void reattached() {
        claim.reattached();
    }

    private void workLater() {
        long millisMax = wants() ? restMillisMax : 600;
        application.pod().after(pods.random().between(1, millisMax) * MILLISECOND_NANOS, this::work);
    }

    private void work() {
        if (pods.outside().isHealed()) {
            if (token != 0) {
                withdraw();
            }
            return;
        }
        if (wants()) {
            if (pods.random().chance(isWaiting ? 0.2 : 0.5)) {
                withdraw();
            }
        } else if (pods.random().chance(0.3)) {
            isWaiting = true;
            isIdle = false;
            requests++;
            gate.campaigns(domain == Domain.ELECTION);
            long limitNanos = pods.random().chance(0.3) ? 0 : pods.random().below(2_000 * MILLISECOND_NANOS);
            claim.request(pods.random().chance(0.5) ? Claim.UNLIMITED : limitNanos);
        }
        workLater();
    }

    private void withdraw() {
        if (token != 0) {
            releasedToken = token;
            releasedNanos = pods.outside().facts().nowNanos();
        }
        isQueuing = false;
        token = 0;
        isWaiting = false;
        gate.campaigns(false);
        claim.withdraw();
    }

    @Override
    public Runnable send(Claim.Call call) {
        pods.count(effect(call.step()));
        calledNanos = pods.outside().facts().nowNanos();
        isQueuing = isWaiting && call.step() == Claim.Step.ACQUIRE && call.waitNanos() == Claim.UNLIMITED;
        return send(application, call, domain, PromiseOracle.NAME, claimant);
    }

    /** Sends a call of a claim to the lock or election with this name. */
    static Runnable send(Application application, Claim.Call call, Domain domain, String name,
            Claimant claimant) {
        return send(application, call, command(call, domain, name, claimant));
    }

    /** Sends a call of a claim to a shared lock. */
    static Runnable sendShared(Application application, Claim.Call call, String name, Claimant claimant) {
        Command command = command(call, Domain.LOCK, name, claimant);
        return send(application, call, command instanceof Command.AcquireLock c
                ? new Command.AcquireLock(c.request(), name, c.owner(), LockMode.SHARED, 0, c.queue())
                : command);
    }

    private static Runnable send(Application application, Claim.Call call, Command command) {
        if (application.isDenied()) {
            call.failed(DENIED);
            return () -> {};
        }
        long checked = call.token();
        return application.call(command, call.waitNanos(), frame -> {
            if (frame instanceof Frame.End end && call.step() == Claim.Step.CHECK
                    && end.error().reason().equals("FENCING_TOKEN_STALE")) {
                call.answered(0); // the real check is a read, which answers that the token is not current
            } else if (frame instanceof Frame.End end) {
                call.failed(end.error()); // the claim ignores the end of a call that was answered
            } else if (frame instanceof Frame.Answer answer) {
                switch (answer.reply()) {
                    case Reply.Granted granted -> call.answered(granted.token());
                    case Reply.Committed _ -> call.answered(checked);
                    case Reply.Done _ when call.step() == Claim.Step.CAMPAIGN -> call.deposed(0, "RESIGNED");
                    default -> call.answered(0);
                }
            }
        });
    }

    /** The model has no reads of locks, so an empty transaction with a fence checks a token. */
    private static Command command(Claim.Call call, Domain domain, String name, Claimant claimant) {
        var request = new Request(claimant.session(), call.requestId(), call.ackedBelow());
        String owner = claimant.owner();
        return switch (call.step()) {
            case ACQUIRE ->
                    new Command.AcquireLock(request, name, owner, LockMode.EXCLUSIVE, 1,
                            call.waitNanos() != 0);
            case CHECK -> new Command.Commit(Request.unremembered(claimant.session()), List.of(), List.of(),
                    List.of(), List.of(new Fence(domain, name, call.token())));
            case CANCEL -> new Command.CancelLock(request, name, owner);
            case RELEASE -> new Command.ReleaseLock(request, name, owner, call.token());
            case CAMPAIGN -> new Command.Campaign(request, name, owner, Bytes.of(new byte[0]));
            case RESIGN -> new Command.Resign(request, name, owner);
        };
    }

    @Override
    public void granted(long granted) {
        if (!isWaiting && token == 0) {
            return; // it has withdrawn after a loss, which the same message has reported
        }
        token = granted;
        isWaiting = false;
        gate.granted();
        oracle.relies(application);
        if (pods.outside().isHealed()) {
            withdraw();
        }
    }

    @Override
    public void lost(String cause) {
        withdraw();
    }

    @Override
    public void busy() {
        withdraw();
    }

    @Override
    public void unanswered(@Nullable CallError last) {
        withdraw();
    }

    @Override
    public void refused(CallError error) {
        withdraw();
    }

    @Override
    public void idle() {
        isIdle = true;
    }

    @Override
    public String toString() {
        return claimant.owner() + " of " + application.pod();
    }
}
