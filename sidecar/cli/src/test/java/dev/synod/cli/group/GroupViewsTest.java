package dev.synod.cli.group;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.TextFormat;
import dev.synod.coordination.v1.Group;
import org.junit.jupiter.api.Test;

final class GroupViewsTest {
    @Test
    void aGroupShowsOwnersMovesReasonsErrorsAndAnotherNumberOfShards() throws TextFormat.ParseException {
        Group group = TextFormat.parse("""
                name: "orders" shards: 12
                replicas {id: "1" identity: "web-0" value: "http://a" state: REPLICA_STATE_SETTLED
                    shard_count: 12 max_shards: 6 shards: [0, 1, 2, 4, 6, 7] stuck_shards: 7}
                replicas {id: "2" identity: "web-1" value: "\\377" state: REPLICA_STATE_SETTLED
                    shard_count: 12 max_shards: 5 shards: [3, 5] awaited_shards: [6, 7] failed_shards: 3
                    error: "shard 3: no paper"}
                replicas {id: "3" state: REPLICA_STATE_NEW shard_count: 16}
                exceptions {state: SHARD_STATE_UNCLAIMED shards: 8}
                exceptions {state: SHARD_STATE_FAILING shards: 3}
                exceptions {state: SHARD_STATE_STUCK shards: 7}
                exceptions {state: SHARD_STATE_MOVING shards: 6}
                exceptions {state: SHARD_STATE_NO_CAPACITY shards: [9, 10, 11]}
                """, Group.class);

        assertThat(GroupViews.text(group, true)).isEqualToIgnoringWhitespace("""
                group orders
                shards 12
                state 1 unclaimed, 1 failing, 1 stuck, 1 moving, 3 no-capacity,
                      1 replica wants another number of shards

                REPLICA  STATE    HOLDS  MAX  VALUE        SHARDS
                web-0    settled  6      6    http://a     0-2,4,6-7
                web-1    settled  2      5    base64:/w==  3,5
                3        new      0      -    -            -

                STATE        SHARDS  REASON
                unclaimed    8       no owner, although a replica should take it; if this lasts, read its log
                failing      3       the work has failed, and has not run for a minute since
                stuck        7       the work ignores the signal for a move; end it, or restart its pod
                moving       6       the next owner waits until the work has ended
                no-capacity  9-11    no owner: no replica can take more shards

                FROM   TO     SHARDS
                web-0  web-1  6-7

                web-0: the work of shard 7 was asked to end, but continues
                web-1: shard 3 recently failed here; the last error: shard 3: no paper
                3: it wants 16 shards, and gets none while 12 are in force;
                   the number that most ready replicas ask for counts
                """);
    }
}
