package dev.synod.simulation.walk;

/**
 * The part of one member in a state of the group: the member, and every frame that it has sent and that may
 * still matter. A state of the group consists of one share for each member. Equal shares are the same object.
 */
final class Share implements Keyed {
    final int id;
    final MemberState member;
    /** Indexed by the receiver. */
    final Outbox[] to;
    /** The part of this share in the fingerprint of a state of the group. */
    final long part;
    /** The part that it would have if no process of the member had crashed. */
    final long freshPart;
    private final long key;

    Share(int id, MemberState member, Outbox[] to) {
        this.id = id;
        this.member = member;
        this.to = to;
        this.key = key(member.key(), to);
        this.part = Hash.add(key, member.slot);
        this.freshPart = Hash.add(key(Hash.add(member.freshKey, 0), to), member.slot);
    }

    static long key(long member, Outbox[] to) {
        long hash = member;
        for (Outbox box : to) {
            hash = Hash.add(hash, box.key());
        }
        return hash;
    }

    @Override
    public long key() {
        return key;
    }
}
