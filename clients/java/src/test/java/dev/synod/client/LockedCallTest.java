package dev.synod.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;

class LockedCallTest {
    @Test
    void doesNotStartTheTaskIfTheCallerWasInterruptedDuringTheGrant() throws Exception {
        AtomicBoolean started = new AtomicBoolean();
        try (ScriptedSidecar sidecar = new ScriptedSidecar();
                Coordination coordination = sidecar.client().connect();
                LockHandle handle = coordination.lock("a").acquire()) {
            assertThatThrownBy(() -> {
                Thread.currentThread().interrupt();
                LockedCall.run(handle, held -> started.getAndSet(true));
            }).isInstanceOf(InterruptedException.class);

            assertThat(Thread.interrupted()).isFalse();
            assertThat(started).isFalse();
        }
    }
}
