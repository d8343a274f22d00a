package dev.synod.spring;

import static org.assertj.core.api.Assertions.assertThat;

import dev.synod.testkit.SynodTest;
import dev.synod.testkit.TestCluster;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import net.javacrumbs.shedlock.spring.annotation.SchedulerLock;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.support.GenericApplicationContext;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.scheduling.config.ScheduledTaskHolder;
import org.springframework.scheduling.support.ScheduledMethodRunnable;
import reactor.core.publisher.Mono;

@SynodTest
final class TicksTest {
    private static final String RARELY = "0 0 0 29 2 *";

    private final Applications applications = new Applications();
    private final List<String> runs = new CopyOnWriteArrayList<>();

    interface Schedules {
        @Scheduled(cron = "* * * * * *")
        void eachSecond();

        @Scheduled(cron = "0 0 4 * * *", zone = "Europe/Berlin")
        void daily();

        @Scheduled(cron = "0 0 3 * * *", zone = "UTC")
        @Scheduled(cron = "0 1 3 * * *", zone = "UTC")
        void twice();

        @Scheduled(fixedRate = 10, timeUnit = TimeUnit.SECONDS)
        void rate();

        @Scheduled(fixedDelayString = "1h")
        void delay();
    }

    @ParameterizedTest(name = "{0}: {4}")
    @CsvSource(delimiter = '|', textBlock = """
            eachSecond | 01T03:00:00.002 | 01T03:00:00.600 | false | a late scheduler
            eachSecond | 01T03:00:05.002 | 01T03:00:00.001 | false | a clock that is behind
            eachSecond | 01T03:00:00.600 | 01T03:00:01.001 | true  | the tick after a late run
            eachSecond | 01T03:00:00.002 | 01T03:00:00.999 | true  | an early tick
            eachSecond | 02T03:00:00.000 | 01T03:00:00.000 | true  | a start from a wrong clock
            daily      | 01T03:00:00.002 | 01T05:00:00.000 | false | a busy scheduler
            daily      | 01T02:59:58.000 | 01T03:00:00.001 | false | the tick of an early run
            daily      | 01T05:00:00.000 | 02T02:59:58.000 | true  | an early tick
            twice      | 01T03:00:00.002 | 01T03:00:20.000 | false | a late scheduler
            twice      | 01T03:00:00.002 | 01T03:01:00.001 | true  | the other schedule
            rate       | 01T03:00:00.000 | 01T03:00:04.000 | false | less than half the period
            rate       | 01T03:00:00.000 | 01T03:00:09.900 | true  | the next period
            delay      | 01T03:00:00.000 | 01T03:00:20.000 | false | a replica that started a little later
            delay      | 01T03:00:00.000 | 01T03:01:00.000 | true  | a replica that started much later
            """)
    void onlyALaterTickIsDue(String method, String last, String now, boolean due, String what)
            throws NoSuchMethodException {
        JobMethod job = new JobMethod(Schedules.class, Schedules.class.getMethod(method));
        Ticks ticks = new Ticks(job, text -> text);

        assertThat(ticks.isDue(inJanuary(last), inJanuary(now))).as(what).isEqualTo(due);
    }

    private static Instant inJanuary(String dayAndTime) {
        return Instant.parse("2030-01-" + dayAndTime + "Z");
    }

    class Jobs {
        @Scheduled(cron = RARELY)
        @SchedulerLock(name = "shared")
        public void report() {
            runs.add("report");
        }

        @Scheduled(cron = RARELY)
        @SchedulerLock(name = "shared")
        public void cleanUp() {
            runs.add("cleanUp");
        }

        @Scheduled(fixedDelayString = "1h", initialDelayString = "1h")
        @SchedulerLock(name = "reactive")
        public Mono<Boolean> reactive() {
            return Mono.fromCallable(() -> runs.add("reactive"));
        }
    }

    @EnableScheduling
    static final class Scheduling {}

    private ConfigurableApplicationContext start(TestCluster cluster) {
        return applications.at(cluster.member(0).endpoint(), Scheduling.class)
                .initializers((GenericApplicationContext context) -> context
                        .registerBean(Jobs.class, () -> new Jobs()))
                .run();
    }

    /** Runs each task as the scheduler does. With a fixed delay, Spring waits for a publisher. */
    private static void tick(ConfigurableApplicationContext application) {
        application.getBean(ScheduledTaskHolder.class).getScheduledTasks()
                .forEach(task -> task.getTask().getRunnable().run());
    }

    @Test
    void eachJobRunsOnceForATickThatReplicasFireOneAfterTheOther(TestCluster cluster) {
        try (var a = start(cluster); var b = start(cluster)) {
            tick(a);
            tick(b);

            assertThat(runs).containsExactlyInAnyOrder("report", "cleanUp", "reactive");
        }
    }

    @Test
    void aCallThatIsNoTickAlwaysRuns(TestCluster cluster) throws NoSuchMethodException {
        try (var a = start(cluster); var b = start(cluster)) {
            new ScheduledMethodRunnable(a.getBean(Jobs.class), "report").run();

            b.getBean(Jobs.class).report();
            new ScheduledMethodRunnable(new Caller(b.getBean(Jobs.class)), "report").run();

            assertThat(runs).containsExactly("report", "report", "report");
        }
    }

    /** Another scheduled task, which calls the job. */
    public record Caller(Jobs jobs) {
        public void report() {
            jobs.report();
        }
    }
}
