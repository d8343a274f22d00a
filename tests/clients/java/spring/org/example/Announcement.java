package org.example;

import dev.synod.client.Coordination;
import dev.synod.client.Names;
import dev.synod.client.Value;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.context.event.ApplicationReadyEvent;
import org.springframework.context.event.EventListener;

/** The example for a registry in docs/use/spring.md. */
class Announcement {
    @Autowired Coordination synod;

    @EventListener(ApplicationReadyEvent.class)
    void announce() {
        String address = System.getenv("POD_IP") + ":8080";
        synod.values().registerWhileReady("services/shop/" + Names.escape(address), Value.of(address));
    }
}
