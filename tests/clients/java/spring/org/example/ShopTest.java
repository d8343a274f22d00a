package org.example;

import static org.junit.jupiter.api.Assertions.assertFalse;

import dev.synod.client.Coordination;
import dev.synod.junit.TestSidecar;
import dev.synod.junit.WithSidecar;
import java.util.concurrent.locks.Lock;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.integration.support.locks.LockRegistry;

@SpringBootTest
@WithSidecar
class ShopTest {
    @Autowired LockRegistry<Lock> locks;

    @Test
    void anOrderThatIsLockedElsewhereIsBusy(TestSidecar sidecar) throws Exception {
        try (Coordination other = sidecar.connect(); var held = other.lock("orders/42").acquire()) {
            assertFalse(locks.obtain("orders/42").tryLock());
        }
    }
}
