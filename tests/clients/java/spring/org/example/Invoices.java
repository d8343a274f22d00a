package org.example;

import dev.synod.client.Coordination;
import dev.synod.client.ScheduledJob;
import org.example.Shop.Store;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Import;

/** The scheduled job of docs/use/spring.md. */
@EnableAutoConfiguration
@Import(Store.class)
class Invoices {
    @Bean
    ScheduledJob invoiceJob(Coordination synod, Store store, @Value("${cron:0 3 * * *}") String cron) {
        return synod.job("invoices", cron).zone("Europe/Berlin")
                .start(run -> store.save("invoices of " + run.planned(), run.fencingToken()));
    }
}
