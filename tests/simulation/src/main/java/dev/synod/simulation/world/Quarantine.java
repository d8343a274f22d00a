package dev.synod.simulation.world;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * Cuts links so that faults of identity stay within what a protocol of this kind can survive.
 *
 * <p><b>Two processes with one identity</b> (a pod that was deleted by force on a disconnected node). No
 * scheme of incarnations can protect a peer that has only heard from the old process, because for this peer
 * the old one is the newest. So the old process loses its links when its volume is copied, at a moment when
 * it knows nothing that the copy does not contain. Frames that it sent before still arrive, because the copy
 * contains the state that they report. Frames <em>to</em> it are dropped, because they could let it complete
 * a quorum for its own fork of the volume. It is connected to a peer again when the current process of this
 * peer has heard from the new process, and the disk of the peer has been idle since then. So the old process
 * gets no acknowledgement for anything that the peer accepted from it before. When the peer restarts, and so
 * forgets this, the link is cut again. In the other form of this fault, both processes have the same
 * incarnation, and only the nonce distinguishes them.
 *
 * <p><b>A volume that was rolled back</b>. The member forgot what it told its peers. Safety is guaranteed
 * only while a peer that remembers it is running, and a peer that never heard from the member cannot refuse
 * it. So this fault only affects a member that has not campaigned since the copy was made, and whose Promises
 * and Accepteds since then all arrived at one process that still runs: the <em>witness</em>, which remembers
 * everything important. Frames from the member that are still on their way are dropped. The member can reach
 * only the witness until it has become FAULTY, or until both have exchanged so many frames that the witness
 * must trust it. That is correct if the member forgot nothing important; otherwise the run fails. If the
 * witness restarts before, the volume of the member is lost permanently. The same happens when the member
 * crashes after it has become FAULTY, because FAULTY need not be durable.
 */
final class Quarantine {
    private static final int FRAMES_UNTIL_BELIEVED = 20;

    private final World world;
    private final List<Fork> forks = new ArrayList<>();
    private final List<Guard> guards = new ArrayList<>();

    /** An old process, and the machine that took over its identity. */
    private static final class Fork {
        final SimMachine old;
        final SimMachine heir;
        final long sinceNanos;
        /** For each machine, the run of the process that has heard from the new process; 0 for none. */
        int[] heard = new int[0];
        /** Whether the disk of that machine has been idle since then. */
        boolean[] settled = new boolean[0];

        Fork(SimMachine old, SimMachine heir, long sinceNanos) {
            this.old = old;
            this.heir = heir;
            this.sinceNanos = sinceNanos;
        }

        void hear(SimMachine peer) {
            if (peer.index() >= heard.length) {
                heard = Arrays.copyOf(heard, peer.index() + 8);
                settled = Arrays.copyOf(settled, heard.length);
            }
            if (heard[peer.index()] != peer.run()) {
                heard[peer.index()] = peer.run();
                settled[peer.index()] = false;
            }
        }

        boolean isJoinedWith(SimMachine peer) {
            if (peer.index() >= heard.length || peer.process() == null || heard[peer.index()] != peer.run()) {
                return false;
            }
            settled[peer.index()] |= peer.diskIsIdle();
            return settled[peer.index()];
        }
    }

    /** A member whose volume was rolled back, and the peer that remembers its state. */
    private static final class Guard {
        final SimMachine member;
        final SimMachine witness;
        final int witnessRun;
        final boolean mustBeRefused;
        long heardNanos = Long.MAX_VALUE;
        int answers;

        Guard(SimMachine member, SimMachine witness, boolean mustBeRefused) {
            this.mustBeRefused = mustBeRefused;
            this.member = member;
            this.witness = witness;
            this.witnessRun = witness.run();
        }
    }

    Quarantine(World world) {
        this.world = world;
    }

    /** From now on, {@code heir} has the identity of {@code old}. */
    void fork(SimMachine old, SimMachine heir) {
        forks.add(new Fork(old, heir, world.nowNanos()));
    }

    /**
     * {@code member} restarts with an old copy of its volume.
     *
     * @param mustBeRefused whether the witness, as leader, relied on data that the member has forgotten
     */
    void guard(SimMachine member, SimMachine witness, boolean mustBeRefused) {
        guards.add(new Guard(member, witness, mustBeRefused));
    }

    /** Whether a rule applies to the identity of the machine. */
    boolean concerns(SimMachine machine) {
        for (Fork fork : forks) {
            if (fork.old == machine || fork.heir == machine) {
                return true;
            }
        }
        for (Guard guard : guards) {
            if (guard.member == machine) {
                return true;
            }
        }
        return false;
    }

    /** Whether a frame that was sent at {@code sentNanos} must be dropped now. */
    boolean blocks(SimMachine from, SimMachine to, long sentNanos) {
        if (sentNanos <= from.forgottenNanos()) {
            return true;
        }
        for (int i = 0; i < forks.size(); i++) {
            Fork fork = forks.get(i);
            if (fork.old == from && sentNanos > fork.sinceNanos && !fork.isJoinedWith(to)) {
                return true;
            }
            if (fork.old == to && !fork.isJoinedWith(from)) {
                return true;
            }
        }
        for (int i = 0; i < guards.size(); i++) {
            Guard guard = guards.get(i);
            if (guard.member == from && guard.witness != to || guard.member == to && guard.witness != from) {
                return true;
            }
        }
        return false;
    }

    /** A frame is being delivered to the process on {@code to}. */
    void delivered(SimMachine from, SimMachine to, long sentNanos) {
        for (int i = 0; i < forks.size(); i++) {
            Fork fork = forks.get(i);
            if (fork.heir == from) {
                fork.hear(to);
            }
        }
        for (int i = 0; i < guards.size(); i++) {
            Guard guard = guards.get(i);
            if (guard.member == from && guard.witness == to) {
                guard.heardNanos = Math.min(guard.heardNanos, world.nowNanos());
            } else if (guard.member == to && guard.witness == from && sentNanos > guard.heardNanos) {
                guard.answers++;
            }
        }
    }

    /** Removes rules that are no longer needed. Called after each step of a member with a rule. */
    void review(SimMachine machine) {
        for (int i = guards.size() - 1; i >= 0; i--) {
            Guard guard = guards.get(i);
            if (guard.member != machine) {
                continue;
            }
            if (machine.isFaulty()) {
                world.count(Consequence.ROLLED_BACK_MEMBER_REFUSED);
                machine.condemnAtNextCrash();
                guards.remove(i);
            } else if (guard.answers > FRAMES_UNTIL_BELIEVED && guard.mustBeRefused) {
                throw new RunFailed("forgotten", """
                        machine %s was rolled back and forgot what the leader on machine %s had counted on, \
                        but was not refused"""
                        .formatted(machine.index(), guard.witness.index()));
            } else if (guard.answers > FRAMES_UNTIL_BELIEVED) {
                world.count(Consequence.ROLLED_BACK_MEMBER_BELIEVED);
                guards.remove(i);
            }
        }
    }

    /** Whether there are any rules, so that {@link #review} is needed. */
    boolean hasGuards() {
        return !guards.isEmpty();
    }

    /**
     * The process on {@code machine} has ended. If it was a witness, it has forgotten which member it had to
     * refuse, so the volume of that member is lost.
     */
    void processEnded(SimMachine machine) {
        List<SimMachine> condemned = new ArrayList<>();
        for (Guard guard : guards) {
            if (guard.witness == machine && guard.witnessRun == machine.run()) {
                condemned.add(guard.member);
            }
        }
        guards.removeIf(guard -> condemned.contains(guard.member));
        for (SimMachine member : condemned) {
            world.count(Consequence.ROLLED_BACK_MEMBER_CONDEMNED);
            member.condemn();
        }
    }

    /** The machine was deleted permanently. */
    void removed(SimMachine machine) {
        // Frames of the old process are still dropped, above all for a peer that has forgotten the new
        // process.
        if (forks.removeIf(fork -> fork.old == machine)) {
            machine.forgetFrames(world.nowNanos());
        }
        guards.removeIf(guard -> guard.member == machine);
    }
}
