package dev.synod.simulation.walk;

import dev.synod.paxos.Ballot;
import dev.synod.paxos.Codec;
import dev.synod.paxos.Envelope;
import java.util.Arrays;
import java.util.UUID;

/** All frames of a search, and the members that send them. Thread-safe. */
final class Frames {
    static final UUID CLUSTER = new UUID(7, 7);

    private final Known<Frame> frames = new Known<>();

    static UUID uuid(int slot) {
        return new UUID(1, slot + 1);
    }

    static int slot(UUID uuid) {
        return (int) uuid.getLeastSignificantBits() - 1;
    }

    /**
     * Returns the only frame with these bytes. Without {@code newIncarnations}, the accepted ballot and the
     * last index of the sender in the envelope are ignored, because a receiver reads them only if the
     * incarnation of the sender is new.
     */
    Frame of(byte[] sent, boolean newIncarnations) {
        Envelope envelope = Codec.decode(sent);
        if (envelope == null) {
            throw new IllegalStateException("the core sent a frame that its codec refuses");
        }
        byte[] bytes = newIncarnations ? sent : Codec.encode(withoutLog(envelope));
        long key = Hash.of(bytes);
        Frame known = frames.get(key);
        if (known == null) {
            int from = slot(envelope.from());
            known = frames.putIfAbsent(new Frame(from, slot(envelope.to()), bytes, envelope, key));
        }
        if (!Arrays.equals(known.bytes, bytes)) {
            throw new IllegalStateException("two frames have one hash: " + known + " and another");
        }
        return known;
    }

    private static Envelope withoutLog(Envelope sent) {
        return new Envelope(sent.cluster(), sent.from(), sent.to(), sent.incarnation(), sent.nonce(),
                sent.addressee(),
                sent.epoch(), sent.seal(), sent.promised(), Ballot.bottomOf(sent.epoch()),
                sent.seal().index(), sent.message());
    }
}
