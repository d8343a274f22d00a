package dev.synod.node.loop;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.synod.paxos.Configuration;
import dev.synod.storage.FileDisk;
import dev.synod.storage.Volume;
import dev.synod.storage.VolumeLimits;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.nio.file.Path;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class DiskThreadTest {
    @TempDir private Path folder = Path.of("");

    /** Without this the member would refuse requests until it happened to write something. */
    @Test
    void theMemberIsNotifiedOfFreeSpaceAfterWorkThatWaitedForIt() throws Exception {
        FileDisk files = FileDisk.open(folder);
        Volume volume = Volume.open(files, VolumeLimits.withSegments(256 << 10));
        UUID member = new UUID(1, 1);
        volume.format(new UUID(7, 7), member, Configuration.initial(List.of(member), List.of("a:1")), true);
        List<Boolean> told = new CopyOnWriteArrayList<>();
        List<String> halts = new CopyOnWriteArrayList<>();
        DiskThread disk = new DiskThread("test", files, volume, (code, message, cause) -> halts.add(message),
                new LoopMeters(new SimpleMeterRegistry()));
        disk.execute(used -> {
            used.recover(1);
            disk.reportTo(new DiskThread.Listener() {
                @Override
                public void durable(long sequence) {}

                @Override
                public void full(boolean full, long spaceBytes) {
                    told.add(full);
                }
            });
            disk.recovered();
            disk.awaitSpace("a removal found no space");
        });
        disk.start();

        await().until(() -> told.size() == 2);

        disk.stop().get();
        assertThat(told).containsExactly(true, false);
        assertThat(halts).isEmpty();
    }
}
