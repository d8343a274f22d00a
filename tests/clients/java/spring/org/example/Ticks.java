package org.example;

import static java.nio.file.StandardOpenOption.APPEND;
import static java.nio.file.StandardOpenOption.CREATE;

import dev.synod.shedlock.SynodLockProvider;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import net.javacrumbs.shedlock.core.LockConfiguration;
import net.javacrumbs.shedlock.core.LockingTaskExecutorListener;
import net.javacrumbs.shedlock.spring.annotation.SchedulerLock;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.context.annotation.Bean;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;

/** A job for each second, which one of all instances runs. The starter is not configured in any way. */
@EnableAutoConfiguration
@EnableScheduling
public class Ticks {
    private static volatile long tick;

    public static void main(String[] arguments) {
        SpringApplication.run(Ticks.class, arguments);
    }

    @Scheduled(cron = "* * * * * *")
    @SchedulerLock(name = "tick")
    public void tick() throws IOException {
        String line = tick + " " + ProcessHandle.current().pid() + " " + SynodLockProvider.currentToken();
        Files.writeString(Path.of(System.getenv("TICKS_FILE")), line + "\n", CREATE, APPEND);
    }

    /** Notes when the scheduler fired. While members elect a leader, the job starts in a later second. */
    @Bean
    static LockingTaskExecutorListener clock() {
        return new LockingTaskExecutorListener() {
            @Override
            public void onLockAttempt(LockConfiguration job) {
                tick = job.getLockAtLeastUntil().minus(job.getLockAtLeastFor()).getEpochSecond();
            }
        };
    }
}
