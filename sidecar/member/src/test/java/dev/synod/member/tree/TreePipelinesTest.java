package dev.synod.member.tree;

import static org.assertj.core.api.Assertions.assertThat;

import dev.synod.bytes.SeededRandom;
import dev.synod.member.Cluster;
import dev.synod.member.tree.TreeOutput.Answered;
import dev.synod.member.tree.TreeOutput.HungUp;
import dev.synod.state.StateMachine;
import dev.synod.state.tree.Tree;
import dev.synod.state.tree.TreeElement;
import dev.synod.state.tree.TreeOutcome;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

/**
 * Clients that send many writes without waiting, while leaders are cut off and clients move, by seed
 * ({@code -Dsynod.seed}). Every write creates the next of a client's own nodes, so what took effect, how
 * often and in which order can be read from the tree.
 */
final class TreePipelinesTest {
    private static final long SEED = Long.getLong("synod.seed", 1);
    private static final int RUNS = Integer.getInteger("synod.runs", 12);
    private static final int STEPS = 120;
    private static final int CLIENTS = 3;

    /** A client, with the numbers of its writes on the current connection that have no answer yet. */
    private static final class Writer {
        final TreeClient client;
        final String parent;
        final List<Integer> open = new ArrayList<>();
        final TreeSet<Integer> confirmed = new TreeSet<>();
        int next;
        int seen;
        long revision;

        Writer(TreeClient client, String parent) {
            this.client = client;
            this.parent = parent;
        }

        void write(int count) {
            for (int i = 0; i < count; i++) {
                open.add(next);
                client.ask(TreeClient.createNode(parent + "/" + next++));
            }
        }

        /** Answers come in the order of the requests, and their revisions never fall. */
        void read() {
            List<TreeOutput> output = client.output();
            for (TreeOutput each : output.subList(seen, output.size())) {
                if (each instanceof Answered answered) {
                    assertThat(answered.revision()).isGreaterThan(revision);
                    revision = answered.revision();
                    var outcome = ((TreeAnswer.Changed) answered.answer()).outcome();
                    int number = open.removeFirst();
                    assertThat(outcome).isInstanceOfSatisfying(TreeOutcome.Done.class, done -> assertThat(
                            done.results().getFirst().path()).isEqualTo(parent + "/" + number));
                    confirmed.add(number);
                }
            }
            seen = output.size();
        }

        void moveTo(Cluster.Node node) {
            read();
            client.moveTo(node);
            open.clear();
            seen = 0;
        }
    }

    @Test
    void writesTakeEffectOnceAndInOrderWhateverHappensToLeaders() {
        int moves = 0;
        for (long seed = SEED; seed < SEED + RUNS; seed++) {
            moves += run(seed);
        }
        assertThat(moves).as("clients that were hung up and moved").isGreaterThan(RUNS);
    }

    private static int run(long seed) {
        var random = new SeededRandom(seed);
        var cluster = new Cluster(3);
        List<Writer> writers = new ArrayList<>();
        for (int i = 0; i < CLIENTS; i++) {
            cluster.leader();
            var client = new TreeClient(cluster, cluster.node(1 + i));
            client.ask(TreeClient.createNode("/" + i));
            client.output(1);
            writers.add(new Writer(client, "/" + i));
            writers.getLast().seen = 1;
        }
        int moves = 0;
        Cluster.Node away = null;
        for (int i = 0; i < STEPS; i++) {
            writers.get(random.below(CLIENTS)).write(random.below(8));
            cluster.pass(random.chance(0.9) ? random.below(4) : random.below(2_000));
            if (away != null && random.chance(0.2)) {
                cluster.heal(away);
                away = null;
            } else if (away == null && random.chance(0.08)) {
                away = random.chance(0.7) ? cluster.leader() : cluster.follower();
                cluster.cut(away);
            }
            for (Writer writer : writers) {
                writer.read();
                boolean hungUp = !writer.client.output().isEmpty()
                        && writer.client.output().getLast() instanceof HungUp;
                if (hungUp || random.chance(0.02)) {
                    writer.moveTo(random.chance(0.5) ? cluster.leader() : cluster.follower());
                    moves++;
                }
            }
        }
        if (away != null) {
            cluster.heal(away);
        }
        cluster.pass(20_000);
        check(cluster, writers, seed);
        return moves;
    }

    private static void check(Cluster cluster, List<Writer> writers, long seed) {
        StateMachine state = cluster.leader().member.state();
        for (Writer writer : writers) {
            writer.read();
            List<Long> revisions = new ArrayList<>();
            TreeSet<Integer> existing = new TreeSet<>();
            for (int number = 0; number < writer.next; number++) {
                var node = Tree.of(state).find(writer.parent + "/" + number);
                if (node != null) {
                    existing.add(number);
                    revisions.add(node.stat().czxid());
                }
            }
            assertThat(existing).as("seed %d: confirmed writes", seed).containsAll(writer.confirmed);
            assertThat(revisions).as("seed %d: order", seed).isSorted();
        }
        List<TreeElement> elements = elementsOf(state);
        for (Cluster.Node node : cluster.nodes.values()) {
            assertThat(elementsOf(node.member.state())).as("seed %d: %s", seed, node.uuid)
                    .isEqualTo(elements);
        }
    }

    private static List<TreeElement> elementsOf(StateMachine state) {
        List<TreeElement> elements = new ArrayList<>();
        Tree.of(state).forEach(elements::add);
        return elements;
    }
}
