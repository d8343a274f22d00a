package org.example;

import dev.synod.client.LockHandle;
import dev.synod.shedlock.SynodLockProvider;
import java.io.FileOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.TimeUnit;
import net.javacrumbs.shedlock.spring.annotation.SchedulerLock;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;

/** The program of the part "restarts": a job that notes each of its steps, and obeys its signal. */
@EnableAutoConfiguration
@EnableScheduling
public class Steps {
    public static void main(String[] arguments) throws IOException {
        // The process outlives its client, so that steps after an early release would be seen.
        SpringApplication.getShutdownHandlers().add(() -> pause(500));
        SpringApplication.run(Steps.class, arguments);
        note(0, "ready");
    }

    @Scheduled(fixedRate = 100)
    @SchedulerLock(name = "steps")
    public void work() throws IOException {
        LockHandle lock = SynodLockProvider.currentLock();
        long token = lock.fencingToken().value();
        note(token, "begin");
        for (int i = 0; i < 50 && lock.isHeld(); i++) {
            step(token);
        }
        for (int i = 0; i < 15; i++) { // the clean-up
            step(token);
        }
        note(token, "end");
    }

    private static void step(long token) throws IOException {
        pause(20);
        note(token, "step");
    }

    private static void pause(long millis) {
        try {
            TimeUnit.MILLISECONDS.sleep(millis);
        } catch (InterruptedException ignored) {
            // only the signal of the lock ends this work
        }
    }

    private static void note(long token, String word) throws IOException {
        String line = "%s %s %s %s\n"
                .formatted(System.getenv("INSTANCE"), ProcessHandle.current().pid(), token, word);
        try (var file = new FileOutputStream(System.getenv("STEPS_FILE"), true)) {
            file.write(line.getBytes(StandardCharsets.UTF_8));
        }
    }
}
