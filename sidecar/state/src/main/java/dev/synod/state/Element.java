package dev.synod.state;

import dev.synod.bytes.Bytes;
import dev.synod.paxos.Ballot;
import java.util.UUID;

/**
 * One immutable part of the state. A state consists of a header and elements, and a snapshot contains their
 * encoded forms, sorted by place. All other data of the state is derived from elements. The elements of
 * values are no objects; see {@link Version}.
 */
sealed interface Element {
    /** The place in a snapshot. Each element of a state has a different place. */
    Place place();

    /**
     * The fields that a state has only once.
     *
     * @param clusterId id of the cluster
     * @param index index of the last applied entry
     * @param revision revision of the last grant or change
     * @param compacted the lowest revision that can be read
     * @param nextSession number of the next session
     * @param term term of the last established leader
     * @param level level of the formats that all members share
     * @param stateBytesMax limit of the size of the state
     * @param firstWithKey number of the first session that has a key; {@link Long#MAX_VALUE} at level 1
     */
    record Header(UUID clusterId, long index, long revision, long compacted, long nextSession, Ballot term,
            int level, long stateBytesMax, long firstWithKey)
            implements Element {
        @Override
        public Place place() {
            return new Place(ElementCodec.HEADER, 0, "", 0, "");
        }
    }

    /** A session. */
    record OfSession(Session session) implements Element {
        @Override
        public Place place() {
            return new Place(ElementCodec.SESSION, session.id(), "", 0, "");
        }
    }

    /** A reply that its session has not acknowledged, encoded by {@link KeptReply}. */
    record OfReply(long session, long request, Bytes reply) implements Element {
        @Override
        public Place place() {
            return new Place(ElementCodec.REPLY, session, "", request, "");
        }
    }

    /** A holder of a lock. */
    record OfHolder(String name, Holder holder) implements Element {
        @Override
        public Place place() {
            Claimant claimant = holder.claimant();
            return new Place(ElementCodec.HOLDER, 0, name, claimant.session(), claimant.owner());
        }
    }

    /** A waiter in the queue of a lock. */
    record OfWaiter(String name, Waiter waiter) implements Element {
        @Override
        public Place place() {
            return new Place(ElementCodec.WAITER, 0, name, waiter.ticket(), "");
        }
    }

    /** The leader of an election. */
    record OfLeader(String name, Leader leader) implements Element {
        @Override
        public Place place() {
            return new Place(ElementCodec.LEADER, 0, name, 0, "");
        }
    }

    /** A candidate in the queue of an election. */
    record OfCandidate(String name, Candidate candidate) implements Element {
        @Override
        public Place place() {
            return new Place(ElementCodec.CANDIDATE, 0, name, candidate.ticket(), "");
        }
    }

    /** An element of a {@link Store}. */
    record OfStore(StoreElement element) implements Element {
        @Override
        public Place place() {
            return element.place();
        }
    }
}
