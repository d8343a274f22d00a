package dev.synod.simulation.reference;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.synod.bytes.ByteWriter;
import dev.synod.bytes.Bytes;
import dev.synod.bytes.SeededRandom;
import dev.synod.paxos.Ballot;
import dev.synod.paxos.Entry;
import dev.synod.paxos.Payload;
import dev.synod.simulation.mutants.Mutant;
import dev.synod.simulation.mutants.MutantCatalogue;
import dev.synod.simulation.mutants.MutantLoader;
import dev.synod.state.Applied;
import dev.synod.state.Command;
import dev.synod.state.CommandCodec;
import dev.synod.state.KeyRange;
import dev.synod.state.Limits;
import dev.synod.state.Operation;
import dev.synod.state.Reply;
import dev.synod.state.Request;
import dev.synod.state.Restore;
import dev.synod.state.StateEvent;
import dev.synod.state.StateMachine;
import dev.synod.state.registry.StoreRegistry;
import dev.synod.state.tree.Acls;
import dev.synod.state.tree.Tree;
import dev.synod.state.tree.TreeAnswered;
import dev.synod.state.tree.TreeCommand;
import dev.synod.state.tree.TreeElement;
import dev.synod.state.tree.TreeImport;
import dev.synod.state.tree.TreeLevel;
import dev.synod.state.tree.TreeOperation;
import dev.synod.state.tree.TreeOutcome;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.UUID;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Random transactions by seed ({@code -Dsynod.seed}) for the state machine, beside {@link PlainTree}. */
@Tag("slow")
final class TreeComparisonTest {
    private static final long SEED = Long.getLong("synod.seed", 1);
    private static final int RUNS = Integer.getInteger("synod.runs", 12);
    private static final int COMMANDS = 500;
    private static final int SESSIONS = 3;
    /** Comparing the whole tree takes longer than a transaction. */
    private static final int COMMANDS_PER_COMPARISON = 20;
    private static final Bytes LARGE = Bytes.of(new byte[2_000]);
    private static final UUID CLUSTER = new UUID(1, 1);
    private static final Bytes SECRET = Bytes.of(new byte[32]);

    private final StateMachine product = new StateMachine(CLUSTER, StoreRegistry.ALL);
    private final Comparison comparison = new Comparison(CLUSTER, product);
    private final List<Long> sessions = new ArrayList<>();
    private final Map<Long, Long> numbers = new TreeMap<>();

    @Test
    void outcomesEventsAndNodesFollowTheReference() {
        var kinds = new TreeMap<String, Integer>();
        for (long seed = SEED; seed < SEED + RUNS; seed++) {
            new TreeComparisonTest().run(seed, kinds);
        }
        for (String kind : List.of("Create", "Delete", "SetData", "SetAcl", "Check")) {
            assertThat(kinds).containsKeys(kind + " OK", kind + " NO_NODE", kind + " NO_AUTH",
                    kind + " BAD_ARGUMENTS");
        }
        assertThat(kinds).containsKeys("Create NODE_EXISTS", "Create NO_CHILDREN_FOR_EPHEMERALS",
                "Create INVALID_ACL", "SetAcl INVALID_ACL", "SetAcl BAD_VERSION", "Delete BAD_VERSION",
                "Delete NOT_EMPTY", "SetData BAD_VERSION", "Check BAD_VERSION", "prune true", "prune false",
                "change false", "Create SYSTEM_ERROR", "PlantTree true", "PlantTree false", "ImportTree true",
                "ImportTree false");
    }

    private void run(long seed, Map<String, Integer> kinds) {
        var random = new SeededRandom(seed);
        var operations = new RandomOperations(random);
        agree();
        if (random.chance(0.3)) {
            fill();
        }
        for (int i = 0; i < COMMANDS; i++) {
            if (sessions.size() < SESSIONS) {
                open();
            }
            if (sessions.isEmpty()) {
                continue; // the state is full
            }
            long session = sessions.get(random.below(sessions.size()));
            if (random.chance(0.03)) {
                apply(new Command.CloseSession(session));
                sessions.remove(session);
            } else if (random.chance(0.1)) {
                long seen = Math.max(0, product.revision() - random.below(3));
                Applied pruned = apply(new TreeCommand.PruneTree(operations.path(), seen).asCommand());
                kinds.merge("prune " + changed(pruned), 1, Integer::sum);
            } else if (seed % 4 == 0 && random.chance(0.1)) { // imports open the access lists again
                long seen = Math.max(0, product.revision() - random.below(30));
                TreeCommand imported = random.chance(0.3)
                        ? new TreeCommand.PlantTree(RandomImport.next(random, seen))
                        : new TreeCommand.ImportTree(RandomImport.next(random, seen, Tree.of(product)));
                Reply reply = apply(imported.asCommand()).reply();
                boolean written = reply instanceof Reply.Done(boolean done) && done;
                kinds.merge(imported.getClass().getSimpleName() + " " + written, 1, Integer::sum);
                if (written && random.chance(0.5)) {
                    apply(imported.asCommand()); // again
                }
            } else if (random.chance(0.3)) {
                apply(new TreeCommand.SetTreeClock(i).asCommand());
            } else {
                change(session, operations, random, kinds);
            }
            if (i % COMMANDS_PER_COMPARISON == 0) {
                comparison.everything();
                assertThat(restored().digest()).as("seed %d, command %d", seed, i)
                        .isEqualTo(product.digest());
            }
        }
    }

    private void agree() {
        Payload payload = new Payload.Agreement(TreeLevel.IMPORTS, Limits.STATE_BYTES_LEAST);
        product.apply(new Entry(1, Ballot.BOTTOM, payload));
        comparison.passed(payload);
    }

    /** Leaves space for a few nodes. */
    private void fill() {
        open();
        int values = 0;
        while (apply(put("v" + values, LARGE)).reply() instanceof Reply.Committed) {
            values++;
        }
        apply(Command.Commit.of(Request.NONE, new Operation.Delete(KeyRange.of("v0"))));
        apply(new Command.Compact(product.revision()));
    }

    private static Command put(String key, Bytes value) {
        return Command.Commit.of(Request.NONE, new Operation.Put(key, value));
    }

    private Applied apply(Command command) {
        Applied applied = product.apply(product.appliedIndex() + 1, CommandCodec.encode(command));
        comparison.applied(command, applied);
        return applied;
    }

    private static boolean changed(Applied applied) {
        return ((Reply.Done) applied.reply()).changed();
    }

    private void open() {
        Applied applied = apply(new Command.OpenSession(10_000, "app", List.of(), SECRET));
        if (applied.reply() instanceof Reply.Attached attached) {
            sessions.add(attached.session());
            numbers.put(attached.session(), 0L);
        }
    }

    /** Sometimes the number is not the next one, or the attachment is an old one. */
    private void change(long session, RandomOperations operations, SeededRandom random,
            Map<String, Integer> kinds) {
        long number = numbers.getOrDefault(session, 0L) + (random.chance(0.1) ? random.below(3) : 1);
        long generation = Objects.requireNonNull(product.session(session)).attachGeneration();
        if (random.chance(0.05)) {
            apply(new Command.AttachSession(session, SECRET));
            numbers.put(session, 0L);
        }
        List<List<TreeOperation>> transactions = new ArrayList<>();
        do {
            transactions.add(operations.transaction());
        } while (random.chance(0.3));
        Applied applied = apply(new TreeCommand.ChangeTree(session, generation, number, operations.client(),
                transactions).asCommand());
        if (!changed(applied)) {
            kinds.merge("change false", 1, Integer::sum);
            return;
        }
        numbers.put(session, number);
        for (StateEvent event : applied.events()) {
            if (event instanceof TreeAnswered answered) {
                note(transactions.get(answered.transaction()), answered.outcome(), kinds);
            }
        }
    }

    private static void note(List<TreeOperation> transaction, TreeOutcome outcome,
            Map<String, Integer> kinds) {
        if (outcome instanceof TreeOutcome.Failed failed) {
            String name = transaction.get(failed.operation()).getClass().getSimpleName();
            kinds.merge(name + " " + failed.error(), 1, Integer::sum);
        } else {
            transaction.forEach(o -> kinds.merge(o.getClass().getSimpleName() + " OK", 1, Integer::sum));
        }
    }

    @Test
    void rulesThatAreEasilyForgottenFollowTheReference() {
        agree();
        open();
        long session = sessions.getFirst();
        TreeOperation parent = create("/a", 0);
        change(session, 1, 2, parent);
        change(session, 1, 1, parent);
        apply(new Command.AttachSession(session, SECRET));
        change(session, 1, 2, create("/late", 0));
        change(session, 2, 1, create("/b", 0), create("/b/c", 0), new TreeOperation.Delete("/none", -1));
        change(session, 2, 2, create("/a/n-", 2));
        change(session, 2, 3, new TreeOperation.Delete("/a/n-0000000000", -1));
        change(session, 2, 4, create("/a/n-", 2));
        change(session, 2, 5, create("/box", 4), create("/box/full", 0));
        apply(new TreeCommand.PruneTree("/box", product.revision()).asCommand());
        apply(new TreeCommand.PlantTree(new TreeImport(product.revision(), List.of(),
                List.of(new TreeElement.OfFamily("/a", 1, 0)))).asCommand());
        Command creates = importOf("/box");
        apply(creates);
        change(session, 2, 6, new TreeOperation.SetData("/a", LARGE, -1));
        apply(importOf("/box"));
        apply(creates);
        comparison.everything();
        assertThat(Objects.requireNonNull(Tree.of(product).find("/")).children())
                .containsExactly("a", "box", "zookeeper");
    }

    /** Raises the number of the next sequential node, by a caller that reads the tree now. */
    private Command importOf(String path) {
        return new TreeCommand.ImportTree(new TreeImport(product.revision(), 1, List.of(), List.of(),
                List.of(new TreeElement.OfFamily(path, Math.toIntExact(product.revision()), 0)))).asCommand();
    }

    private void change(long session, long generation, long number, TreeOperation... operations) {
        apply(new TreeCommand.ChangeTree(session, generation, number, List.of(),
                List.of(List.of(operations))).asCommand());
    }

    private static TreeOperation create(String path, int flags) {
        return new TreeOperation.Create(path, null, Acls.OPEN, flags, -1);
    }

    @ParameterizedTest
    @ValueSource(strings = {"T02", "T03", "T06", "T07", "T08", "T09", "T10"})
    void aPlantedBugIsADifference(String name) {
        Mutant mutant = MutantCatalogue.read().named(List.of(name)).getFirst();
        Runnable planted = MutantLoader.of(mutant).create(Planted.class);
        planted.run();
    }

    /** Runs among classes that contain the bug. */
    private static final class Planted implements Runnable {
        @Override
        public void run() {
            assertThatThrownBy(new TreeComparisonTest()::rulesThatAreEasilyForgottenFollowTheReference)
                    .hasMessageContaining("by the rules it is");
        }
    }

    private StateMachine restored() {
        var stream = new ByteWriter(1_024);
        product.capture().writeTo(stream::writeBytes);
        byte[] bytes = stream.toArray();
        Restore restore = new Restore(StoreRegistry.ALL);
        restore.accept(bytes, 0, bytes.length);
        return restore.finish();
    }
}
