package org.example;

import static java.util.concurrent.TimeUnit.MINUTES;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.synod.client.Coordination;
import dev.synod.client.KeyRange;
import dev.synod.junit.WithSidecar;
import dev.synod.spring.SynodLeaders;
import io.micrometer.core.instrument.MeterRegistry;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.health.actuate.endpoint.HealthEndpoint;
import org.springframework.boot.health.contributor.Status;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.context.ApplicationContext;
import org.springframework.scheduling.support.ScheduledMethodRunnable;

/** Runs the examples, and looks at health and metrics. */
@SpringBootTest
@WithSidecar
class StarterTest {
    @Autowired ApplicationContext application;
    @Autowired Shop.Store store;
    @Autowired MeterRegistry meters;

    private void expect(String start) throws InterruptedException {
        String written = String.valueOf(store.written.poll(1, MINUTES));
        assertTrue(written.startsWith(start), written);
    }

    @Test
    void theExamplesRunAndAreMeasured() throws Exception {
        expect("import with token");
        assertEquals(1, meters.get("synod.leader").tag("role", "importer").gauge().value());

        var tick = new ScheduledMethodRunnable(application.getBean(Shop.Reports.class), "report");
        try (var elsewhere = application.getBean(Coordination.class).lock("shedlock/report").acquire()) {
            tick.run();
        }
        tick.run();
        application.getBean(Shop.Orders.class).ship("order:42");
        application.getBean(SynodLeaders.class).stop();

        expect("report with token");
        expect("order:42 with token");
        expect("import stopped");
        assertEquals(1,
                meters.get("synod.lock.wait").tags("source", "shedlock", "outcome", "busy").timer().count());
        assertEquals(1, meters.get("synod.lock.hold").tag("source", "shedlock").timer().count());
        assertEquals(1, meters.get("synod.lock.hold").tag("source", "registry").timer().count());
        assertEquals(1, application.getBean(Coordination.class).values()
                .list(KeyRange.prefix("shedlock/report/tick-")).values().size());
        assertEquals(1, meters.get("synod.session.guaranteed").gauge().value());
    }

    @Test
    void theSessionIsPartOfTheHealth() {
        assertEquals(Status.UP, application.getBean(HealthEndpoint.class).healthForPath("synod").getStatus());
    }
}
