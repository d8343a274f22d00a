package dev.synod.state;

import static org.assertj.core.api.Assertions.assertThat;

import dev.synod.bytes.ByteReader;
import dev.synod.bytes.ByteWriter;
import dev.synod.bytes.Bytes;
import dev.synod.bytes.SeededRandom;
import dev.synod.state.pages.PagePool;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Gives random commands to the values in pages and to {@link ModelValues}, and compares all results. */
@Tag("slow")
final class ModelValuesTest {
    private static final int COMMANDS = Integer.getInteger("synod.commands", 2_000);
    private static final Reply DONE = new Reply.Done(true);
    private static final long[] SESSIONS = {1, 2, 300, 1L << 40};

    private record Open(SnapshotParts parts, List<Bytes> expected, List<Bytes> written) {}

    private final SeededRandom random = new SeededRandom(Long.getLong("synod.seed", 1));
    private final Ledger modelLedger = new Ledger(new PagePool(), Level.KNOWN);
    private final ModelValues model = new ModelValues(modelLedger);
    private final ArrayDeque<Open> snapshots = new ArrayDeque<>();
    private Ledger ledger = new Ledger(new PagePool(), Level.KNOWN);
    private Versions versions = new Versions(ledger);
    private Values values = new Values(ledger, versions);
    private int pageBytes;
    private int keys;
    private int valueBytesMax;

    @ParameterizedTest
    @CsvSource({"256, 3, 10", "256, 200, 100", "8192, 20, 5000", "8192, 2000, 20"})
    void repliesEventsDigestsAndSnapshotsAreThoseOfTheModel(int pageBytes, int keys, int valueBytesMax) {
        this.pageBytes = pageBytes;
        this.keys = keys;
        this.valueBytesMax = valueBytesMax;
        createEmpty();
        for (int i = 0; i < COMMANDS; i++) {
            change();
            assertThat(ledger.applied(DONE)).isEqualTo(modelLedger.applied(DONE));
            assertThat(ledger.tally().digest(header())).isEqualTo(modelLedger.tally().digest(header()));
            assertThat(ledger.tally().bytes()).isEqualTo(modelLedger.tally().bytes());
            assertThat(versions.historyBytes()).isEqualTo(model.historyBytes());
            read();
            continueSnapshots();
            if (random.chance(0.004)) {
                restore();
            }
        }
        values.delete(KeyRange.ALL, ledger.advance());
        values.compact(ledger.revision());
        assertThat(ledger.tally().footprint().total()).isZero();
        assertThat(versions.historyMemoryBytes()).isZero();
        assertThat(ledger.pages().livePages()).isZero();
    }

    private void createEmpty() {
        ledger = new Ledger(new PagePool(pageBytes, true), Level.KNOWN);
        versions = new Versions(ledger);
        values = new Values(ledger, versions);
    }

    private Element.Header header() {
        return new Element.Header(Machine.CLUSTER, 0, modelLedger.revision(), model.compacted(), 1,
                Machine.TERM, ledger.level(), Limits.STATE_BYTES_MAX, 1);
    }

    private void change() {
        int choice = random.below(1_000);
        if (choice < 10) {
            long revision = random.between(model.compacted(), modelLedger.revision() + 1);
            assertThat(values.compact(revision)).isEqualTo(model.compact(revision));
        } else if (choice < 20) {
            long session = SESSIONS[random.below(SESSIONS.length)];
            values.end(session);
            model.end(session);
        } else if (choice < 22) {
            ledger.leap(Command.NewEra.LEAP);
            modelLedger.leap(Command.NewEra.LEAP);
            assertThat(values.compact(ledger.revision())).isEqualTo(model.compact(ledger.revision()));
        } else {
            commit(choice < 30 ? range() : KeyRange.of(key()));
        }
    }

    /** Puts some keys outside {@code deleted}, and sometimes deletes that range. */
    private void commit(KeyRange deleted) {
        long revision = ledger.nextRevision();
        var put = new TreeSet<String>();
        while (random.chance(0.7)) {
            String key = key();
            if (!deleted.contains(key) && put.add(key)) {
                Bytes value = value();
                long session = random.chance(0.8) ? 0 : SESSIONS[random.below(SESSIONS.length)];
                values.put(key, value, session, revision);
                model.put(key, value, session, revision);
            }
        }
        while (random.chance(0.3)) {
            assertThat(values.delete(deleted, revision)).isEqualTo(model.delete(deleted, revision));
        }
        assertThat(values.changedAt(revision)).isEqualTo(model.changedAt(revision));
        if (model.changedAt(revision)) {
            ledger.advance();
            values.reportNewest();
            modelLedger.advance();
            model.reportNewest();
        }
    }

    private void read() {
        long revision = random.chance(0.5)
                ? modelLedger.revision()
                : random.between(model.compacted(), modelLedger.revision());
        String key = key();
        assertThat(values.get(key, revision)).isEqualTo(model.get(key, revision));
        var wanted = new Operation.Range(range(), random.below(5), random.chance(0.3));
        long bytesMax = random.below(3_000);
        assertThat(values.range(wanted, revision, bytesMax))
                .isEqualTo(model.range(wanted, revision, bytesMax));
        if (random.chance(0.1)) {
            long from = revision + random.below(3);
            int enough = random.below(600);
            assertThat(values.replay(wanted.range(), from, enough))
                    .isEqualTo(model.replay(wanted.range(), from, enough));
        }
    }

    /** Snapshots overlap, and are written a little after each command. Some are given up. */
    private void continueSnapshots() {
        if (random.chance(0.02)) {
            var parts = new SnapshotParts();
            versions.capture(parts);
            snapshots.add(new Open(parts, model.elements(), new ArrayList<>()));
        }
        Open open = snapshots.poll();
        if (open == null) {
            return;
        }
        for (int i = 0; i <= open.expected().size() / 30 && open.parts().hasNext(); i++) {
            var writer = new ByteWriter(0);
            open.parts().writeNext(writer);
            open.written().add(Bytes.of(writer.toArray()));
        }
        if (!open.parts().hasNext()) {
            assertThat(open.written()).isEqualTo(open.expected());
            assertThat(open.parts().count()).isEqualTo(open.expected().size());
        } else if (random.chance(0.005)) {
            open.parts().close();
        } else {
            snapshots.add(open);
        }
    }

    /** Continues with values that are restored from a snapshot of the model. */
    private void restore() {
        Element.Header header = header();
        long memory = ledger.tally().footprint().total();
        long historyMemory = versions.historyMemoryBytes();
        createEmpty();
        ledger.restore(header);
        versions.restore(header);
        model.elements().forEach(form -> versions.restore(new ByteReader(form.array(), 1, form.length())));
        assertThat(ledger.tally().footprint().total()).isEqualTo(memory);
        assertThat(versions.historyMemoryBytes()).isEqualTo(historyMemory);
    }

    /** Keys of several lengths, up to the longest. Some are prefixes of others. */
    private String key() {
        int number = random.below(keys);
        String key = number % 3 + "/" + number;
        return number % 17 == 2 ? key + "k".repeat(Limits.NAME_BYTES_MAX - key.length()) : key;
    }

    private KeyRange range() {
        return switch (random.below(6)) {
            case 0 -> KeyRange.ALL;
            case 1 -> KeyRange.of(key());
            case 2 -> KeyRange.prefix(key());
            case 3 -> KeyRange.ALL.after(key());
            case 4 -> new KeyRange(key(), key() + "\u0101");
            default -> new KeyRange(key(), key());
        };
    }

    private Bytes value() {
        var value = new byte[random.below(valueBytesMax)];
        int first = random.below(256);
        for (int i = 0; i < value.length; i++) {
            value[i] = (byte) (first + i % 251);
        }
        return Bytes.of(value);
    }
}
