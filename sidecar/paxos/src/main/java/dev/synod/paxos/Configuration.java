package dev.synod.paxos;

import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * The members of a cluster after a certain entry of the log. Voters change only with the epoch (StopSign);
 * observers change by ordinary entries within it.
 *
 * @param epoch the epoch these voters govern, from 0
 * @param voters the voters in the order of their numbers; empty only in {@link #NONE}
 * @param observers the observers in the order of their numbers
 * @param nextNumber the number that the next new UUID receives; above every number ever allotted
 * @param quorums the quorums of the voters
 */
public record Configuration(
        int epoch, List<MemberRef> voters, List<MemberRef> observers, int nextNumber, Quorums quorums) {
    /** Most voters a cluster may have (I11). */
    public static final int VOTERS_MAX = 7;

    /** Most observers a cluster may have. */
    public static final int OBSERVERS_MAX = 64;

    /** Longest address in bytes. */
    public static final int ADDRESS_BYTES_MAX = 256;

    /**
     * The configuration of a new member before it receives its first snapshot: the member belongs to no
     * cluster yet and never votes.
     */
    public static final Configuration NONE =
            new Configuration(0, List.of(), List.of(), 1, new Quorums(0, 0, 0));

    /** Checks sizes, order, distinct numbers and UUIDs, and that the quorums meet (I11). */
    public Configuration {
        voters = List.copyOf(voters);
        observers = List.copyOf(observers);
        String wrong = wrong(epoch, voters, observers, nextNumber, quorums);
        if (wrong != null) {
            throw new IllegalArgumentException(wrong);
        }
    }

    /** The first configuration of a cluster: voters numbered from 1 in the order given, majorities. */
    public static Configuration initial(List<UUID> uuids, List<String> addresses) {
        List<MemberRef> voters = new ArrayList<>();
        for (int i = 0; i < uuids.size(); i++) {
            voters.add(new MemberRef(i + 1, uuids.get(i), addresses.get(i)));
        }
        return new Configuration(0, voters, List.of(), uuids.size() + 1, Quorums.majority(uuids.size()));
    }

    private static @Nullable String wrong(
            int epoch, List<MemberRef> voters, List<MemberRef> observers, int nextNumber, Quorums quorums) {
        if (epoch < 0) {
            return "epoch " + epoch + " is negative";
        }
        if (voters.size() > VOTERS_MAX) {
            return voters.size() + " voters; allowed: at most " + VOTERS_MAX;
        }
        if (observers.size() > OBSERVERS_MAX) {
            return observers.size() + " observers; allowed: at most " + OBSERVERS_MAX;
        }
        if (!voters.isEmpty() && !quorums.fit(voters.size())) {
            return quorums + " do not meet among " + voters.size() + " voters";
        }
        String inVoters = wrongOrder(voters, nextNumber);
        if (inVoters != null) {
            return inVoters;
        }
        String inObservers = wrongOrder(observers, nextNumber);
        if (inObservers != null) {
            return inObservers;
        }
        for (MemberRef observer : observers) {
            if (indexOf(voters, observer.uuid()) >= 0) {
                return observer.uuid() + " is both voter and observer";
            }
            if (isNumberOf(voters, observer.number())) {
                return "number " + observer.number() + " names a voter and an observer";
            }
        }
        return null;
    }

    private static @Nullable String wrongOrder(List<MemberRef> members, int nextNumber) {
        int previous = 0;
        for (int i = 0; i < members.size(); i++) {
            MemberRef member = members.get(i);
            if (member.number() <= previous || member.number() >= nextNumber) {
                return "member number " + member.number() + " is out of order or not below " + nextNumber;
            }
            previous = member.number();
            for (int j = 0; j < i; j++) {
                if (members.get(j).uuid().equals(member.uuid())) {
                    return member.uuid() + " appears twice";
                }
            }
        }
        return null;
    }

    private static boolean isNumberOf(List<MemberRef> members, int number) {
        for (MemberRef member : members) {
            if (member.number() == number) {
                return true;
            }
        }
        return false;
    }

    private static int indexOf(List<MemberRef> members, UUID uuid) {
        for (int i = 0; i < members.size(); i++) {
            if (members.get(i).uuid().equals(uuid)) {
                return i;
            }
        }
        return -1;
    }

    /** Slot of the voter with this UUID in {@link #voters()}, or -1. */
    public int voterSlot(UUID uuid) {
        return indexOf(voters, uuid);
    }

    /** Whether the UUID is a voter. */
    public boolean isVoter(UUID uuid) {
        return indexOf(voters, uuid) >= 0;
    }

    /** Whether the UUID is an observer. */
    public boolean isObserver(UUID uuid) {
        return indexOf(observers, uuid) >= 0;
    }

    /** The voter or observer with this UUID, or null. */
    public @Nullable MemberRef member(UUID uuid) {
        int slot = indexOf(voters, uuid);
        if (slot >= 0) {
            return voters.get(slot);
        }
        slot = indexOf(observers, uuid);
        return slot >= 0 ? observers.get(slot) : null;
    }

    /** The voter with this number, or null. */
    public @Nullable MemberRef voterNumbered(int number) {
        for (int i = 0; i < voters.size(); i++) {
            if (voters.get(i).number() == number) {
                return voters.get(i);
            }
        }
        return null;
    }

    /** Voters and observers together. */
    public List<MemberRef> everyone() {
        List<MemberRef> everyone = new ArrayList<>(voters.size() + observers.size());
        everyone.addAll(voters);
        everyone.addAll(observers);
        return everyone;
    }

    /**
     * The configuration after {@code payload} is decided; this one when the payload does not change the
     * members.
     */
    public Configuration after(Payload payload) {
        return switch (payload) {
            case Payload.StopSign stop -> stop.next();
            case Payload.AddObserver add -> withObserver(add.uuid(), add.address());
            case Payload.RemoveObserver remove -> withoutObserver(remove.uuid());
            case Payload.LeaderStart start -> this;
            case Payload.Agreement agreement -> this;
            case Payload.Command command -> this;
        };
    }

    private Configuration withObserver(UUID uuid, String address) {
        if (member(uuid) != null || observers.size() >= OBSERVERS_MAX) {
            return this;
        }
        List<MemberRef> next = new ArrayList<>(observers);
        next.add(new MemberRef(nextNumber, uuid, address));
        return new Configuration(epoch, voters, next, nextNumber + 1, quorums);
    }

    private Configuration withoutObserver(UUID uuid) {
        if (!isObserver(uuid)) {
            return this;
        }
        List<MemberRef> next = new ArrayList<>(observers);
        next.removeIf(member -> member.uuid().equals(uuid));
        return new Configuration(epoch, voters, next, nextNumber, quorums);
    }

    /**
     * The configuration of the next epoch, with the voters named by {@code uuids}: each a voter or an
     * observer of this one. Voters left out leave the cluster; observers not promoted stay.
     *
     * @throws IllegalArgumentException when a UUID is unknown here or the result breaks a bound
     */
    public Configuration nextEpoch(List<UUID> uuids) {
        List<MemberRef> nextVoters = new ArrayList<>();
        for (UUID uuid : uuids) {
            MemberRef member = member(uuid);
            if (member == null) {
                throw new IllegalArgumentException(uuid + " is neither voter nor observer of epoch " + epoch);
            }
            nextVoters.add(member);
        }
        nextVoters.sort((a, b) -> Integer.compare(a.number(), b.number()));
        List<MemberRef> nextObservers = new ArrayList<>(observers);
        nextObservers.removeIf(member -> uuids.contains(member.uuid()));
        return new Configuration(
                epoch + 1, nextVoters, nextObservers, nextNumber, Quorums.majority(nextVoters.size()));
    }
}
