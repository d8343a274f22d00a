package dev.synod.spring;

import static dev.synod.spring.Applications.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.AppenderBase;
import dev.synod.client.Loss;
import dev.synod.shedlock.SynodLockProvider;
import dev.synod.testkit.SynodTest;
import dev.synod.testkit.TestCluster;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeoutException;
import net.javacrumbs.shedlock.core.LockConfiguration;
import net.javacrumbs.shedlock.core.LockProvider;
import net.javacrumbs.shedlock.core.SimpleLock;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;
import org.slf4j.LoggerFactory;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.autoconfigure.context.LifecycleAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.support.DefaultLifecycleProcessor;

/** The times that apply to a slow job. Runs alone, because the start of an application resets the log. */
@SynodTest
@Tag("slow")
@Isolated
final class TimeLimitsTest {
    private static final Duration INSTANT = Duration.ofMillis(1);
    private static final String NO_TIME = "--SYNOD_FINISH_SECONDS=0";

    private final String endpoint;
    private final CompletableFuture<Loss> signal = new CompletableFuture<>();

    @ImportAutoConfiguration(LifecycleAutoConfiguration.class)
    static final class Lifecycle {}

    static final class OwnProcessor {
        @Bean
        DefaultLifecycleProcessor lifecycleProcessor() {
            return new DefaultLifecycleProcessor();
        }
    }

    static final class Log extends AppenderBase<ILoggingEvent> {
        final List<String> lines = new CopyOnWriteArrayList<>();

        @Override
        protected void append(ILoggingEvent event) {
            lines.add(event.getFormattedMessage());
        }
    }

    TimeLimitsTest(TestCluster cluster) {
        endpoint = cluster.member(0).endpoint();
    }

    private SpringApplicationBuilder application() {
        return new Applications().at(endpoint, Lifecycle.class);
    }

    private SimpleLock startJob(ConfigurableApplicationContext application, String name) {
        SimpleLock lock = application.getBean(LockProvider.class)
                .lock(new LockConfiguration(Instant.now(), name, INSTANT, Duration.ZERO)).orElseThrow();
        SynodLockProvider.currentLock().onLost(signal::complete);
        return lock;
    }

    private void assertNoSignal() {
        assertThat(signal).failsWithin(Duration.ofSeconds(1)).withThrowableThat()
                .isInstanceOf(TimeoutException.class);
    }

    @Test
    void lockAtMostForOnlyLogsOneWarningWhichHoldUntilDoneLeavesOut() {
        Logger logger = (Logger) LoggerFactory.getLogger(SynodLockProvider.class);
        Log log = new Log();
        try (var quiet = application().run("--synod.shedlock.hold-until-done=true");
                var usual = application().run()) {
            log.start();
            logger.addAppender(log);
            logger.setLevel(Level.WARN);
            SimpleLock expected = startJob(quiet, "expected");
            SimpleLock slow = startJob(usual, "slow");
            await().atMost(PATIENCE).until(() -> !log.lines.isEmpty());

            SimpleLock extended = slow.extend(INSTANT, Duration.ZERO).orElseThrow();

            assertNoSignal();
            extended.unlock();
            expected.unlock();
            assertThat(log.lines).singleElement().asString()
                    .contains("the job slow", "synodctl lock break shedlock/slow");
        } finally {
            logger.detachAppender(log);
            logger.setLevel(null);
        }
    }

    @Test
    void aShutdownGivesAJobTheTimeOfThePod() {
        assertAtShutdown(application().run(NO_TIME), () -> assertThat(signal).as("before Spring's 30 s")
                .succeedsWithin(Duration.ofSeconds(25)));
    }

    @Test
    void thePropertyOfTheApplicationOverridesTheTimeOfThePod() {
        assertAtShutdown(application().run(NO_TIME, "--spring.lifecycle.timeoutPerShutdownPhase=5m"),
                this::assertNoSignal);
    }

    @Test
    void theLifecycleProcessorOfTheApplicationKeepsItsTime() {
        assertAtShutdown(application().sources(OwnProcessor.class).run(NO_TIME), this::assertNoSignal);
    }

    private void assertAtShutdown(ConfigurableApplicationContext application, Runnable assertion) {
        SimpleLock job = startJob(application, "job");
        var closed = CompletableFuture.runAsync(application::close, Thread::startVirtualThread);
        try {
            assertion.run();
        } finally {
            job.unlock();
        }
        assertThat(closed).succeedsWithin(PATIENCE);
    }
}
