package dev.synod.simulation.agents;

import dev.synod.bytes.Bytes;
import dev.synod.simulation.port.Knob;
import dev.synod.state.Command;
import dev.synod.state.KeyValue;
import dev.synod.state.Operation;
import dev.synod.state.Request;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The clients that take sets of locks and bind keys, the limits of their sidecars, and their faults. In the
 * second phase they keep the load up until each set of the first phase was served, so that none may starve.
 */
final class HoldPods {
    static final long FINISH_NANOS = 180_000_000_000L;
    static final String KEYS = "bound/";

    private static final int CLIENTS = 3;
    private static final long SECOND_NANOS = 1_000_000_000;

    private enum HoldFault {
        CONNECTION_IS_RESET,
        CLIENT_IS_KILLED,
        CLIENT_IS_PAUSED,
        AGENT_IS_KILLED,
        AGENT_LOSES_ITS_MEMBER,
        LOCK_IS_BROKEN,
        KEY_IS_REPLACED,
        KEY_IS_DELETED;

        String text() {
            return "holds: " + name().toLowerCase(Locale.ROOT).replace('_', ' ');
        }
    }

    final Pods pods;
    final HoldOracle oracle;
    final RegistrationOracle registrations;
    /** The registrations whose sessions were lost, until another client continues them. */
    final ArrayDeque<RegistrationWork> interrupted = new ArrayDeque<>();
    final List<String> locks;
    final List<String> keys = List.of(KEYS + 0, KEYS + 1, KEYS + 2);

    private final PromiseOracle promises;
    private final Pod administrator;
    private final CallLimits.Sizes sizes;
    private final long restMillisMax;
    private final List<CallLimits> sidecars = new ArrayList<>();
    private final List<HoldClient> clients = new ArrayList<>();

    HoldPods(Pods pods, PromiseOracle promises) {
        this.pods = pods;
        this.promises = promises;
        this.oracle = new HoldOracle(promises);
        this.registrations = new RegistrationOracle(promises);
        this.administrator = pods.newPod("administrator");
        this.locks = IntStream.range(0, 2 + pods.random().below(4)).mapToObj(i -> "set/" + i).toList();
        int waits = 1 + pods.random().below(4);
        this.sizes = new CallLimits.Sizes(waits, waits + pods.random().below(2 * waits),
                pods.random().below(3));
        this.restMillisMax = 1_000L << pods.random().below(4);
    }

    /** The names under which the faults and their effects are counted. */
    static List<String> effects() {
        return Stream.concat(Arrays.stream(HoldFault.values()).map(HoldFault::text),
                Stream.of(CallLimits.CONNECTION_FULL, CallLimits.SIDECAR_FULL, CallLimits.NO_WATCH,
                        HoldClient.KEEPS_GUARANTEE, SetWork.GRANTED, SetWork.LOSES,
                        KeyWork.GRANTED, KeyWork.LOSES, KeyWork.UNCERTAIN, RegistrationWork.STORED,
                        RegistrationWork.STANDS_BY, RegistrationWork.CONTINUES))
                .toList();
    }

    void begin() {
        for (int i = 0; i < CLIENTS; i++) {
            clients.add(new HoldClient(this, promises));
        }
        if (pods.knobs().isOn(Knob.POD_FAULTS)) {
            strikeLater();
        }
    }

    /** Any sidecar, with the limits of this run. */
    Sidecar anySidecar() {
        Sidecar chosen = pods.anySidecar();
        sidecars.removeIf(known -> !known.host().isAlive());
        return sidecars.stream().filter(known -> known.host() == chosen.host()).findFirst().orElseGet(() -> {
            sidecars.add(new CallLimits(pods, chosen, sizes));
            return sidecars.getLast();
        });
    }

    /** Ends the process of a client. In the first phase, another one starts. */
    void replace(HoldClient client) {
        if (clients.remove(client)) {
            pods.kill(client.session().pod());
            client.works().stream().filter(RegistrationWork.class::isInstance)
                    .map(RegistrationWork.class::cast).filter(work -> !work.isDropped())
                    .forEach(interrupted::add);
            if (!pods.outside().isHealed()) {
                clients.add(new HoldClient(this, promises));
            }
        }
    }

    /** Whether clients ask for further work. */
    boolean isBusy() {
        return !pods.outside().isHealed() || clients.stream().anyMatch(HoldClient::waitsSinceFaults);
    }

    @Nullable
    String unfinished() {
        List<HoldWork> works = clients.stream().flatMap(client -> client.works().stream()).toList();
        if (!works.isEmpty()) {
            return works.getFirst() + " has not ended";
        }
        String left = oracle.leftBehind(locks);
        return left == null ? registrations.leftBehind() : left;
    }

    private void strikeLater() {
        pods.after(pods.random().below(restMillisMax), () -> {
            if (!pods.outside().isHealed()) {
                strike(pods.any(List.of(HoldFault.values())));
                strikeLater();
            }
        });
    }

    private void strike(HoldFault fault) {
        HoldClient client = pods.any(clients);
        AgentProcess agent = pods.any(pods.agents());
        String key = pods.any(pods.random().chance(0.7) ? keys : RegistrationOracle.KEYS);
        pods.count(fault.text());
        pods.outside().note(fault.ordinal(),
                () -> "!! " + fault.text() + ": one of " + client + ", " + agent.host() + ", " + key);
        switch (fault) {
            case CONNECTION_IS_RESET -> client.reset();
            case CLIENT_IS_KILLED -> replace(client);
            case CLIENT_IS_PAUSED -> client.pause(pods.random().below(3 * SECOND_NANOS));
            case AGENT_IS_KILLED -> pods.replace(agent);
            case AGENT_LOSES_ITS_MEMBER -> pods.cutAll(agent.host(), true);
            case LOCK_IS_BROKEN ->
                    pods.send(administrator,
                            new Command.BreakLock(Request.NONE, pods.any(locks), 0, "a test"));
            case KEY_IS_REPLACED -> pods.send(administrator,
                    Command.Commit.of(Request.NONE, new Operation.Put(key, Bytes.EMPTY)));
            case KEY_IS_DELETED -> {
                KeyValue value = keys.contains(key) ? oracle.value(key) : registrations.value(key);
                if (value != null) {
                    oracle.deletesByForce(value.modRevision());
                    registrations.deletesByForce(value.modRevision());
                    pods.send(administrator, KeyWork.deletion(key, value.modRevision()));
                }
            }
        }
    }
}
