package org.example;

import static java.util.concurrent.TimeUnit.MINUTES;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.synod.junit.WithSidecar;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.test.annotation.DirtiesContext;

@SpringBootTest(classes = Invoices.class, properties = {"cron=@every 2s", "synod.namespace=invoices"})
@DirtiesContext
@WithSidecar
class InvoicesTest {
    @Autowired Shop.Store store;

    @Test
    void theJobRuns() throws InterruptedException {
        String written = String.valueOf(store.written.poll(1, MINUTES));
        assertTrue(written.startsWith("invoices of "), written);
    }
}
