package dev.synod.client;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class ClientTest {
    /** Otherwise, nobody would release a lock that was granted at that moment. */
    @Test
    void aResultThatArrivesDuringAnInterruptIsReturned() throws Exception {
        CompletableFuture<String> answeredDuringInterrupt = new CompletableFuture<>() {
            @Override
            public String get() throws InterruptedException {
                complete("lock");
                throw new InterruptedException();
            }
        };

        String result = Client.await(answeredDuringInterrupt);

        assertThat(Thread.interrupted()).isTrue();
        assertThat(result).isEqualTo("lock");
    }
}
