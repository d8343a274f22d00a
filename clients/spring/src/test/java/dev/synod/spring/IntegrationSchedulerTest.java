package dev.synod.spring;

import static dev.synod.spring.Applications.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;

import dev.synod.testkit.SynodTest;
import dev.synod.testkit.TestCluster;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.autoconfigure.integration.IntegrationAutoConfiguration;
import org.springframework.boot.autoconfigure.task.TaskSchedulingAutoConfiguration;
import org.springframework.context.support.GenericApplicationContext;
import org.springframework.core.task.TaskExecutor;
import org.springframework.integration.context.IntegrationContextUtils;
import org.springframework.scheduling.TaskScheduler;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.scheduling.concurrent.ThreadPoolTaskScheduler;

@SynodTest
final class IntegrationSchedulerTest {
    @EnableScheduling
    @ImportAutoConfiguration({IntegrationAutoConfiguration.class, TaskSchedulingAutoConfiguration.class})
    static final class Job {
        final CompletableFuture<String> thread = new CompletableFuture<>();
        final TaskScheduler injected;

        Job(TaskScheduler injected) {
            this.injected = injected;
        }

        @Scheduled(initialDelay = 0)
        void run() {
            thread.complete(Thread.currentThread().getName());
        }
    }

    private static <T> void assertUsed(TestCluster cluster, Class<T> type, Supplier<T> own) {
        try (var application = new Applications().at(cluster.member(0).endpoint(), Job.class)
                .initializers((GenericApplicationContext context) -> context.registerBean("mine", type, own))
                .run()) {
            assertThat(application.getBean(Job.class).thread).succeedsWithin(PATIENCE).isEqualTo("mine-1");
            assertThat(application.getBeanNamesForType(TaskExecutor.class)).isSubsetOf("mine");
            assertThat(IntegrationContextUtils.getTaskScheduler(application)).isNotNull();
        }
    }

    @Test
    void jobsStayOnTheSchedulerOfTheApplication(TestCluster cluster) {
        assertUsed(cluster, ThreadPoolTaskScheduler.class, ThreadPoolTaskScheduler::new);
    }

    @Test
    void jobsStayOnTheExecutorOfTheApplication(TestCluster cluster) {
        assertUsed(cluster, ScheduledExecutorService.class,
                () -> Executors.newScheduledThreadPool(1, task -> new Thread(task, "mine-1")));
    }
}
