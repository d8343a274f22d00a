package dev.synod.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.synod.bytes.SeededRandom;
import dev.synod.member.Answer;
import dev.synod.member.Consistency;
import dev.synod.member.Member;
import dev.synod.member.MemberEffects;
import dev.synod.member.MemberOptions;
import dev.synod.node.core.Resolver;
import dev.synod.node.settings.Setting;
import dev.synod.node.testing.LoopbackMember;
import dev.synod.paxos.Ballot;
import dev.synod.paxos.Configuration;
import dev.synod.paxos.Recovered;
import dev.synod.paxos.Seal;
import dev.synod.state.InitialState;
import dev.synod.state.KeyRange;
import dev.synod.state.Limits;
import java.nio.file.Path;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A cluster that has not reached the level of release 0.8.0, with clients behind an agent. */
@Tag("whole")
@Timeout(180)
final class GroupWithOldMemberTest {
    private static final int OLD_LEVEL = 5;
    /** The first leader would raise the level of a cluster that was never used. */
    private static final long USED_REVISION = 1_000;

    private final UUID cluster = UUID.randomUUID();
    private final UUID old = UUID.randomUUID();

    @TempDir Path folder;

    @Test
    void aJoinIsRefusedOnlyWhileAMemberIsTooOldAndTheClientKeepsItsHolds() throws Exception {
        try (var member = new LoopbackMember(Cluster.settings(folder, "new"), (_, _, _) -> {},
                Resolver.SYSTEM)) {
            String address = member.address(Setting.LISTEN_PEERS);
            LoopbackMember.createCluster(cluster,
                    Configuration.initial(List.of(member.id()), List.of(address)),
                    new InitialState(OLD_LEVEL, USED_REVISION), List.of(member),
                    Cluster.PATIENCE);
            try (var agent = AgentNode.start(Cluster.settings(folder, "agent").with(Setting.FORM, "agent")
                    .with(Setting.MEMBERS, address), (_, _, _) -> {})) {
                await().atMost(Cluster.PATIENCE).until(agent::connected);
                try (var client = new HoldLines(agent.ports().ofHttp()).open("web")) {
                    joinBeforeAndAfter(client, member);
                }
            }
        }
    }

    private void joinBeforeAndAfter(HoldLines client, LoopbackMember member) throws Exception {
        client.hold(1, "'lock':'held'");
        client.granted(1);
        client.hold(2, "'group':{'name':'before'}");
        client.granted(2);
        Node node = member.node();
        assertThat(node.coordinator().addObserver(old, "old.invalid:7401", Cluster.PATIENCE).join())
                .isEqualTo(new Answer.Changed());

        // The old member must have been heard within the last seconds, so a slow machine tries again.
        for (int id = 3; true; id++) {
            assertThat(id).as("the number of joins").isLessThan(20);
            firstFramesOfOldMember(member.id()).forEach(node::received);
            client.hold(id, "'group':{'name':'after-%s'}".formatted(id));
            var line = client.next();
            if (line.has("ended")) {
                assertThat(line.toString()).contains("UNIMPLEMENTED", "upgrade the cluster");
                break;
            }
        }

        assertThat(client.ping()).isPositive();
        assertThat(node.coordinator()
                .read(Consistency.linearizable(), Cluster.PATIENCE, state -> state.locks(KeyRange.ALL, 9))
                .join()).containsExactly("default/held");
    }

    private List<byte[]> firstFramesOfOldMember(UUID peer) {
        var both = Configuration.initial(List.of(peer, old), List.of("new:1", "old:1"));
        var volume =
                new Recovered(cluster, old, 1, 1, false, Ballot.BOTTOM, Ballot.BOTTOM, Seal.NONE, both, 0,
                        null, 0, List.of(), 0, null, null);
        var effects = new MemberEffects();
        new Member(volume, null, MemberOptions.DEFAULT.knowing(OLD_LEVEL, 0, Limits.STATE_BYTES_MAX),
                List.of(), new SeededRandom(1), 0).step(0, List.of(), effects);
        return effects.outgoing().stream().map(outgoing -> outgoing.frame()).toList();
    }
}
