package dev.synod.state;

import static org.assertj.core.api.Assertions.assertThat;

import dev.synod.bytes.Bytes;
import dev.synod.bytes.SeededRandom;
import dev.synod.state.pages.PagePool;
import dev.synod.state.registry.StoreRegistry;
import dev.synod.state.tree.Acl;
import dev.synod.state.tree.Acls;
import dev.synod.state.tree.TreeCommand;
import dev.synod.state.tree.TreeOperation;
import java.lang.management.ManagementFactory;
import java.lang.management.MemoryType;
import java.util.Arrays;
import java.util.List;
import java.util.function.IntConsumer;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Compares the estimated memory with the heap of a real JVM that has the options of the sidecar's image. */
@Tag("slow")
class FootprintTest {
    private static final int COUNT = 4_000;
    /**
     * Other threads of the JVM sometimes allocate memory, too; a wrong estimate is wrong in every attempt.
     */
    private static final int ATTEMPTS = 5;

    /** Elements that can fill a state. */
    enum Filling {
        SMALL_KEYS, SMALL_KEYS_DELETED, DEEP_HISTORY, LONG_KEYS, VALUES_OF_2_KB, BOUND_KEYS, NAMESPACES,
        LOCKS, LOCK_QUEUE, ELECTIONS,
        ELECTION_QUEUE, SESSIONS, REPLIES, NODES, SEQUENTIAL_NODES, PARENTS, NODES_WITH_A_LIST
    }

    /** The first measurement would include the memory for loading and compiling classes. */
    @BeforeAll
    static void warmUp() {
        var machine = new Machine();
        fill(machine, machine.open(), Filling.SMALL_KEYS);
        assertThat(machine.state.capture().hasNext()).isTrue();
        assertThat(heapUsed()).isPositive();
    }

    @ParameterizedTest
    @EnumSource
    void theStateNeverUsesMoreMemoryThanIsCounted(Filling filling) {
        Measured measured = measure(filling);
        for (int i = 1; i < ATTEMPTS && !measured.fits(); i++) {
            measured = measure(filling);
        }
        assertThat(measured.heapBytes()).isBetween(measured.bookedBytes() / 3, measured.bookedBytes());
    }

    private record Measured(long heapBytes, long bookedBytes) {
        boolean fits() {
            return heapBytes >= bookedBytes / 3 && heapBytes <= bookedBytes;
        }
    }

    private static Measured measure(Filling filling) {
        Object[] held = filled(filling);
        long booked = ((StateMachine) held[0]).memoryBytes();
        long with = heapUsed();
        assertThat(held).doesNotContainNull();
        Arrays.fill(held, null);
        return new Measured(with - heapUsed(), booked);
    }

    /** A state, and a snapshot of it that is being written. */
    private static Object[] filled(Filling filling) {
        var machine = new Machine();
        fill(machine, machine.open(), filling);
        return new Object[] {machine.state, machine.state.capture()};
    }

    private static void fill(Machine machine, long session, Filling filling) {
        machine.agree(Level.KNOWN);
        IntConsumer one = switch (filling) {
            case SMALL_KEYS, SMALL_KEYS_DELETED -> i -> machine.put("default/" + i, "0123456789");
            case DEEP_HISTORY -> i -> machine.put("default/one", "0123456789");
            case LONG_KEYS -> i -> machine.put("default/" + "k".repeat(200) + i, "");
            case VALUES_OF_2_KB -> i -> machine.put("default/" + i, "v".repeat(2_000));
            case BOUND_KEYS -> i -> machine.commit(new Operation.Put("default/" + i, Bytes.EMPTY, session));
            case NAMESPACES -> i -> machine.put(i + "/key", "");
            case LOCKS -> i -> machine.apply(lock(session, "default/" + i, "me"));
            case LOCK_QUEUE -> i -> machine.apply(lock(session, "default/one", "owner-" + i));
            case ELECTIONS -> i -> machine.apply(campaign(session, "default/" + i, "me"));
            case ELECTION_QUEUE -> i -> machine.apply(campaign(session, "default/one", "candidate-" + i));
            case SESSIONS -> i -> machine.open("application-" + i);
            case NODES -> i -> create(machine, session, i, "/" + i, Acls.OPEN, 0);
            case SEQUENTIAL_NODES -> i -> create(machine, session, i, "/lock-", Acls.OPEN, 3);
            case PARENTS -> i -> create(machine, session, i,
                    i % 2 == 0 ? "/parent-" + i : "/parent-" + (i - 1) + "/child", Acls.OPEN, 0);
            case NODES_WITH_A_LIST -> i -> create(machine, session, i, "/" + i,
                    List.of(new Acl(Acl.ALL, "digest", "anna:" + i)), 0);
            case REPLIES -> i -> {
                long of = i % Limits.REPLIES_MAX == 0
                        ? machine.open()
                        : machine.state.sessions().getLast().id();
                machine.apply(
                        Command.Commit.of(machine.request(of), new Operation.Range(KeyRange.ALL, 0, true)));
            };
        };
        for (int i = 0; i < COUNT; i++) {
            one.accept(i);
        }
        if (filling == Filling.SMALL_KEYS_DELETED) {
            machine.commit(new Operation.Delete(KeyRange.ALL));
        }
    }

    private static void create(Machine machine, long session, int i, String path, List<Acl> acl, int flags) {
        // As from the log: the name and the data are separate objects.
        machine.apply(new TreeCommand.ChangeTree(session, 1, i + 1L, List.of(), List.of(List.of(
                new TreeOperation.Create(path, Machine.text("0123456789"), acl, flags, -1)))).asCommand());
    }

    private static Command lock(long session, String name, String owner) {
        return new Command.AcquireLock(Request.unremembered(session), name, owner, LockMode.EXCLUSIVE, 1,
                true);
    }

    private static Command campaign(long session, String name, String candidate) {
        return new Command.Campaign(Request.unremembered(session), name, candidate, Machine.text("here"));
    }

    /**
     * The heap in use at the end of a collection; a moment later, other threads may have reserved megabytes.
     * The serial collector removes all dead objects only in every fourth collection.
     */
    private static long heapUsed() {
        for (int i = 0; i < 4; i++) {
            System.gc();
        }
        return ManagementFactory.getMemoryPoolMXBeans().stream()
                .filter(pool -> pool.getType() == MemoryType.HEAP)
                .mapToLong(pool -> pool.getCollectionUsage().getUsed()).sum();
    }

    @Test
    void aFullStateCanBeDeletedDuringASnapshotWithinTwiceItsMemory() {
        long before = heapUsed();
        var machine = new Machine();
        machine.agree(Level.KNOWN);
        int keys = 30_000;
        var random = new SeededRandom(1);
        for (int i = 0; i < keys; i++) {
            machine.put("default/" + random.below(10 * keys), "0123456789");
        }
        machine.apply(new Command.Compact(machine.state.revision()));
        long booked = machine.state.memoryBytes();
        try (StateSnapshot snapshot = machine.state.capture()) {
            machine.commit(new Operation.Delete(KeyRange.ALL));
            assertThat(machine.state.memoryBytes()).isEqualTo(booked);
            assertThat(heapUsed() - before).isBetween(booked, 2 * booked);
            assertThat(machine.events()).hasSizeGreaterThan(keys / 2);
            assertThat(snapshot.hasNext()).isTrue();
        }
    }

    @Test
    void steadyWritesAndSnapshotsReuseTheirPages() {
        var pages = new PagePool();
        var machine = new Machine(new StateMachine(Machine.CLUSTER, StoreRegistry.ALL, pages, Level.KNOWN));
        var random = new SeededRandom(1);
        long created = 0;
        for (int round = 0; round < 20; round++) {
            created = round == 10 ? pages.createdPages() : created;
            try (StateSnapshot snapshot = machine.state.capture()) {
                for (int i = 0; i < 1_000; i++) {
                    machine.put("default/" + random.below(1_000), "v".repeat(256));
                }
                assertThat(snapshot.hasNext()).isTrue();
            }
            machine.apply(new Command.Compact(machine.state.revision()));
        }
        assertThat(pages.createdPages() - created).isLessThan(created / 20);
    }

    @Test
    void anEmptiedStateCostsNothing() {
        var machine = new Machine();
        long session = machine.open();
        machine.put("one/key", "value");
        machine.lock(session, "two/lock", "me");
        machine.campaign(session, "election", "me");
        assertThat(machine.state.memoryBytesOf("one")).isPositive();
        assertThat(machine.state.memoryBytesOf("two")).isPositive();
        assertThat(machine.state.memoryBytesOf("")).isPositive();
        assertThat(machine.state.namespaces()).isEqualTo(3);

        machine.apply(new Command.CloseSession(session));
        machine.delete("one/key");
        machine.apply(new Command.Compact(machine.state.revision()));

        assertThat(machine.state.memoryBytes()).isZero();
        assertThat(machine.state.namespaces()).isZero();
    }
}
