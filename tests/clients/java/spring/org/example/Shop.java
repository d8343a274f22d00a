package org.example;

import dev.synod.client.FencingToken;
import dev.synod.client.Leadership;
import dev.synod.shedlock.SynodLockProvider;
import dev.synod.spring.SynodLeaders;
import dev.synod.spring.SynodLocks;
import java.time.Duration;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.locks.Lock;
import net.javacrumbs.shedlock.spring.annotation.SchedulerLock;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.SpringBootConfiguration;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.context.annotation.Import;
import org.springframework.context.event.EventListener;
import org.springframework.integration.leader.event.OnGrantedEvent;
import org.springframework.integration.leader.event.OnRevokedEvent;
import org.springframework.integration.support.locks.LockRegistry;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.stereotype.Component;

/** The examples of docs/use/spring.md. */
@SpringBootConfiguration
@EnableAutoConfiguration
@EnableScheduling
@Import(Shop.Store.class)
class Shop {
    /** Stands for a database, and notes what was written. */
    static class Store {
        final BlockingQueue<String> written = new LinkedBlockingQueue<>();

        void save(String what, FencingToken token) {
            written.add(what + " with token " + token);
        }

        void startImport(FencingToken token) {
            save("import", token);
        }

        void stopImport() {
            written.add("import stopped");
        }
    }

    @Component
    static class Reports {
        @Autowired Store store;

        @Scheduled(cron = "0 0 3 * * *")
        @SchedulerLock(name = "report")
        public void report() {
            store.save("report", SynodLockProvider.currentToken());
        }
    }

    @Component
    static class Orders {
        @Autowired Store store;
        @Autowired LockRegistry<Lock> locks;

        void ship(String order) throws Exception {
            locks.executeLocked(order, Duration.ofSeconds(5),
                    () -> store.save(order, SynodLocks.handle(locks.obtain(order)).fencingToken()));
        }
    }

    @Component
    static class Importer {
        @Autowired Store store;
        @Autowired SynodLeaders leaders;

        @EventListener
        void start(OnGrantedEvent event) {
            leaders.leadership(event.getRole()).map(Leadership::fencingToken).ifPresent(store::startImport);
        }

        @EventListener
        void stop(OnRevokedEvent event) {
            store.stopImport();
        }
    }
}
