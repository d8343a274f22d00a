package dev.synod.member.tree;

import static org.assertj.core.api.Assertions.assertThat;

import dev.synod.member.Cluster;
import dev.synod.member.MemberEvent;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

final class TreeTurnsTest {
    private final Cluster cluster = new Cluster(1);
    private final Cluster.Node node = cluster.leader();

    @Test
    void aClientThatListsManyNodesLetsAnotherOneGoFirst() {
        var large = new TreeClient(cluster, node);
        var small = new TreeClient(cluster, node);
        int nodes = TreeTurns.NODES_PER_STEP / 8;
        IntStream.range(0, nodes).forEach(i -> large.ask(TreeClient.createNode("/n" + i)));
        large.output(nodes);
        node.partOutput.clear();
        List<MemberEvent> events = new ArrayList<>(
                Collections.nCopies(100, large.asking(new TreeRequest.GetChildren("/", false))));
        events.add(small.asking(new TreeRequest.Exists("/", false)));

        node.step(events.toArray(MemberEvent[]::new));

        assertThat(large.output()).hasSize(8);
        small.output(1);
        assertThat(large.output()).hasSize(16);
        assertThat(large.output(100)).hasSize(100);
    }
}
