package dev.synod.member.tree;

import static org.assertj.core.api.Assertions.assertThat;

import dev.synod.member.tree.TreeRequest.Watch;
import dev.synod.state.tree.Acls;
import dev.synod.state.tree.TreeEvent;
import java.lang.management.ManagementFactory;
import java.lang.management.MemoryType;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;

final class TreeWatchesTest {
    private static final int MIB = 1 << 20;
    private static final int CONNECTIONS = 10;

    /** Adds watches until there is no memory for more; each path is a string of its own, as from a client. */
    private static TreeWatches filled(int paths) {
        var watches = new TreeWatches(4 * MIB);
        int i = 0;
        while (watches.add(Watch.values()[i % 4], i % CONNECTIONS, "/services/node-" + i % paths)) {
            i++;
        }
        return watches;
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
    void watchesNeverTakeMoreMemoryThanIsCounted() {
        for (int paths : List.of(1_000_000, 30_000)) {
            long least = Long.MAX_VALUE;
            // Other threads of the JVM may use memory, too; a wrong estimate is wrong in every attempt.
            for (int i = 0; i < 3 && least > 4L * MIB; i++) {
                TreeWatches[] held = {filled(paths)};
                long with = heapUsed();
                assertThat(held[0].size()).isGreaterThan(20_000);
                Arrays.fill(held, null);
                least = Math.min(least, with - heapUsed());
            }
            assertThat(least).as("%d paths", paths).isBetween(2L * MIB, 4L * MIB);
        }
    }

    @Test
    void thereIsMemoryAgainWhenWatchesFireOrTheirConnectionsEnd() {
        TreeWatches watches = filled(1_000_000);
        for (long connection = 0; connection < CONNECTIONS; connection++) {
            watches.forget(connection);
        }
        assertThat(watches.size()).isZero();
        var told = new ArrayList<Long>();
        for (int i = 0; i < 200_000; i++) {
            watches.add(Watch.DATA, 1, "/" + i);
            watches.fire(new TreeEvent(TreeEvent.Kind.CREATED, "/" + i, i, Acls.OPEN, Acls.OPEN),
                    (connection, change, path, acl) -> told.add(connection));
        }
        assertThat(told).hasSize(200_000);
        assertThat(watches.size()).isZero();
    }
}
