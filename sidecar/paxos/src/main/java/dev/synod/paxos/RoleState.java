package dev.synod.paxos;

import java.util.List;

/**
 * The role of a member, with one method for each transition. Nothing else changes the role, and each method
 * stops the member if it is called in a role from which the transition is not allowed (I21).
 *
 * <pre>
 * becomeVoter       OBSERVER                              to FOLLOWER
 * becomeProbing     FOLLOWER, PROBING                     to PROBING
 * becomeFollower    PROBING                               to FOLLOWER
 * becomePreparing   FOLLOWER, PROBING, PREPARING, LEADER  to PREPARING
 * becomeLeader      PREPARING                             to LEADER
 * stepDown          all but FAULTY                        to FOLLOWER or OBSERVER
 * becomeFaulty      all but FAULTY                        to FAULTY
 * </pre>
 */
final class RoleState {
    private final Core core;
    private Role role;

    /**
     * A process never starts as a candidate or a leader: it cannot know what the previous process sent at
     * its ballot, so it needs a new one (I3).
     *
     * @param damaged whether the recovery found a fault of the volume
     */
    RoleState(Core core, boolean damaged) {
        this.core = core;
        this.role = damaged ? Role.FAULTY : idleRole();
    }

    private RoleState(Core core, Role role) {
        this.core = core;
        this.role = role;
    }

    RoleState copy(Core copied) {
        return new RoleState(copied, role);
    }

    Role current() {
        return role;
    }

    /** Whether this observer is now both activated and a voter of its epoch. Either can happen last. */
    boolean mayBecomeVoter() {
        return role == Role.OBSERVER && core.mayVote();
    }

    /** An observer begins to vote. It has no candidacy or leadership, so there is nothing to give up. */
    void becomeVoter() {
        requireOneOf("become a voter", Role.OBSERVER);
        role = Role.FOLLOWER;
    }

    /**
     * A voter hears no leader, or its last probe had too few grants. A candidate or a leader steps down
     * first, because a voter that probes tells the others that it has given up its ballot.
     */
    void becomeProbing() {
        requireOneOf("probe", Role.FOLLOWER, Role.PROBING);
        role = Role.PROBING;
    }

    /**
     * A voter ends its probe, because it hears a leader or lets another voter try first. A probe uses no
     * ballot, so only the role changes. A candidate or a leader needs {@link #stepDown}, or it would keep its
     * votes and its waiting reads.
     */
    void becomeFollower() {
        requireOneOf("end a probe", Role.PROBING);
        role = Role.FOLLOWER;
    }

    /**
     * A voter takes a new ballot: usually after a probe, but as a follower if the leadership is handed over
     * to it, and in any role of a voter at {@link Event.Campaign}. An observer must not, because its promise
     * would count towards the quorum. The Sync of the previous leader is dropped: it has a lower ballot.
     */
    void becomePreparing() {
        requireOneOf("campaign", Role.FOLLOWER, Role.PROBING, Role.PREPARING, Role.LEADER);
        role = Role.PREPARING;
        core.forgetLeader();
        core.acceptor.clear();
    }

    /**
     * A candidate has adopted the best log of a quorum. Only that log is sure to contain every decided entry
     * (I9), so there is no other way to lead.
     */
    void becomeLeader() {
        requireOneOf("lead", Role.PREPARING);
        role = Role.LEADER;
        core.leader = core.self;
        core.contact.leaderTimeout().leads();
    }

    /**
     * Gives up a probe, a candidacy or the leadership; the promised and the accepted ballot do not change. A
     * higher ballot or epoch can arrive in every role, and in a new epoch the member may gain or lose its
     * vote. Only a FAULTY member must not step down, because it would speak again (I17).
     */
    void stepDown() {
        requireOneOf("step down", Role.FOLLOWER, Role.PROBING, Role.PREPARING, Role.LEADER, Role.OBSERVER);
        if (role == Role.LEADER) {
            core.forgetLeader();
        }
        core.leadership.clear();
        core.election.clear();
        core.reads.refuseAll();
        role = idleRole();
    }

    /**
     * The member stays silent from now on: the operator must replace it. It steps down first, so that no
     * read waits for it.
     */
    void becomeFaulty(String why) {
        stepDown();
        role = Role.FAULTY;
        core.out.faulty(why);
    }

    private Role idleRole() {
        return core.mayVote() ? Role.FOLLOWER : Role.OBSERVER;
    }

    private void requireOneOf(String transition, Role... allowed) {
        List<Role> roles = List.of(allowed);
        if (!roles.contains(role)) {
            throw new InvariantViolation("I21",
                    "cannot " + transition + " as " + role + "; allowed: " + roles);
        }
    }
}
