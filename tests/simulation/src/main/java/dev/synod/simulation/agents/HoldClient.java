package dev.synod.simulation.agents;

import dev.synod.agent.SessionMessage;
import dev.synod.claim.CallError;
import dev.synod.claim.KeyWatches;
import dev.synod.claim.SetQueue;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A client with a crowd of sets, keys and registrations. Its work uses the whole guarantee, also after its
 * connection has broken. It either attaches again after a break, as the Java client does for locks, or its
 * session has only one stream.
 */
final class HoldClient implements SessionOwner {
    static final String KEEPS_GUARANTEE = "holds: a guarantee outlasts its connection";

    private static final long MILLISECOND_NANOS = 1_000_000;

    private final HoldPods holds;
    private final Pods pods;
    private final Application session;
    private final SetQueue sets;
    private final KeyWatches watches;
    private final boolean attachesAgain;
    private final int worksMax;
    private final List<HoldWork> works = new ArrayList<>();
    /** The connection over which the session was attached last. */
    private @Nullable Socket home;
    private long started;
    private long guaranteedMillis;
    private boolean isStopped;

    HoldClient(HoldPods holds, PromiseOracle promises) {
        this.holds = holds;
        this.pods = holds.pods;
        this.attachesAgain = pods.random().chance(0.5);
        this.worksMax = 3 + pods.random().below(6);
        this.session = new Application(pods, pods.newPod("client"), promises, this);
        this.sets = new SetQueue(session);
        this.watches = new KeyWatches(session);
        this.guaranteedMillis = pods.nowMillis();
        after(0, this::work);
    }

    Application session() {
        return session;
    }

    SetQueue sets() {
        return sets;
    }

    KeyWatches watches() {
        return watches;
    }

    List<HoldWork> works() {
        return works;
    }

    boolean waitsSinceFaults() {
        return setWorks().anyMatch(SetWork::waitsSinceFaults);
    }

    void after(long millis, Runnable task) {
        session.pod().after(millis * MILLISECOND_NANOS, task);
    }

    void ended(HoldWork work) {
        works.remove(work);
    }

    private Stream<SetWork> setWorks() {
        return List.copyOf(works).stream().filter(SetWork.class::isInstance).map(SetWork.class::cast);
    }

    private void work() {
        if (session.reliesForNanos() > 0) {
            guaranteedMillis = pods.nowMillis();
            if (!isStopped && works.size() < worksMax && holds.isBusy()) {
                String name = "hold-" + ++started;
                works.add(switch (pods.random().below(10)) {
                    case 0, 1 -> new KeyWork(holds, this, name);
                    case 2, 3 -> new RegistrationWork(holds, this, name);
                    default -> new SetWork(holds, this, name);
                });
                works.getLast().begin();
            }
        } else if (isStopped || pods.outside().isHealed()
                && (pods.nowMillis() - guaranteedMillis) * MILLISECOND_NANOS > session.ttlNanos()) {
            holds.replace(this); // its member may stay broken
            return;
        }
        after(1 + pods.random().below(200), this::work);
    }

    /** A member outside the core may never serve a call again. Only an agent leaves it by itself. */
    @Override
    public void failed(CallError error) {
        if (pods.outside().isHealed() && session.isAtMember() && !error.code().equals("FAILED_PRECONDITION")
                && !error.reason().equals("CONNECTION_LIMIT") && !error.reason().equals("OVERLOADED")) {
            after(0, () -> {
                if (session.isAtMember()) {
                    session.move();
                }
            });
        }
    }

    // ---- faults -------------------------------------------------------------------------------------------

    void reset() {
        if (home != null) {
            home.reset();
        }
    }

    void pause(long nanos) {
        session.pod().pause(nanos);
    }

    // ---- from the session ---------------------------------------------------------------------------------

    @Override
    public Sidecar sidecar() {
        return holds.anySidecar();
    }

    @Override
    public void received(Socket socket, boolean isCurrent, Frame frame) {
        if (isCurrent && frame instanceof Frame.Message(long _, SessionMessage.Attached _)) {
            home = socket;
        } else if (home == socket && frame instanceof Frame.Closed) {
            if (session.reliesForNanos() > 0) {
                pods.count(KEEPS_GUARANTEE);
            }
            if (attachesAgain && isCurrent) {
                after(25 + pods.random().below(25), session::moveIfClosed);
            }
        }
    }

    @Override
    public boolean moves() {
        if (!attachesAgain && home != null) {
            stop();
        }
        return !isStopped;
    }

    private void stop() {
        isStopped = true;
        List.copyOf(works).forEach(HoldWork::stop);
    }

    @Override
    public void attached() {
        setWorks().forEach(SetWork::reattached);
    }

    @Override
    public void noticed(Frame.Loss loss) {
        setWorks().forEach(set -> set.noticed(loss));
    }

    @Override
    public void sessionEnded() {
        holds.replace(this);
    }

    @Override
    public String toString() {
        return session.pod().toString();
    }
}
