package dev.synod.spring;

import static dev.synod.spring.Applications.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import dev.synod.client.Coordination;
import dev.synod.client.LockHandle;
import dev.synod.shedlock.SynodLockProvider;
import dev.synod.testkit.SynodTest;
import dev.synod.testkit.TestCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import net.javacrumbs.shedlock.core.LockProvider;
import net.javacrumbs.shedlock.spring.annotation.EnableSchedulerLock;
import net.javacrumbs.shedlock.spring.annotation.EnableSchedulerLock.InterceptMode;
import net.javacrumbs.shedlock.spring.annotation.SchedulerLock;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.autoconfigure.context.LifecycleAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.diagnostics.FailureAnalysis;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Primary;
import org.springframework.context.support.GenericApplicationContext;
import org.springframework.scheduling.concurrent.ThreadPoolTaskScheduler;
import reactor.core.publisher.Mono;

@SynodTest
@Tag("slow")
final class StartTest {
    private final Applications applications = new Applications();
    private final String endpoint;

    StartTest(TestCluster cluster) {
        endpoint = cluster.member(0).endpoint();
    }

    /** Returns what Spring Boot prints for an application that does not start. */
    private static String report(SpringApplicationBuilder application, String... arguments) {
        FailureAnalysis analysis = Objects.requireNonNull(
                new StartFailure.Analyzer()
                        .analyze(catchThrowable(() -> application.run(arguments).close())));
        return analysis.getDescription() + "\n" + analysis.getAction();
    }

    @Test
    void aMissingSidecarIsReportedWithItsAddress() {
        try (TestCluster gone = TestCluster.start(1)) {
            String address = gone.member(0).endpoint();
            gone.member(0).kill();

            assertThat(report(applications.at(address), "--synod.connect-timeout=200ms"))
                    .contains("no sidecar answers at " + address, "set synod.endpoint");
        }
    }

    @Test
    void aWrongTokenIsReportedWithItsProperty(@TempDir Path folder) throws IOException {
        Path token = Files.writeString(folder.resolve("token"), "wrong");
        try (TestCluster guarded = TestCluster.start(1, List.of("container:web read default/"))) {
            assertThat(report(applications.at(guarded.member(0).endpoint()), "--synod.token-file=" + token))
                    .contains("the token of the call is wrong", "Set synod.token-file");
        }
    }

    @Test
    void aLostQuorumIsReported() {
        try (TestCluster pair = TestCluster.start(2)) {
            pair.member(1).kill();

            assertThat(report(applications.at(pair.member(0).endpoint()), "--synod.connect-timeout=3s"))
                    .contains("no leader", "start the members that are missing");
        }
    }

    @Test
    void aBadNameIsReportedWithWhatIsAllowed() {
        assertThat(report(applications.at(endpoint), "--synod.leader.roles=a:b"))
                .contains("\"a:b\"", "ASCII letters", "Correct the properties");
        assertThat(report(applications.at(endpoint), "--synod.namespace=a b")).contains("\"a b\"");
    }

    @Test
    void anEmptyNamespaceIsReported() {
        assertThat(report(applications.at(endpoint), "--synod.namespace=")).contains("namespace", "\"\"");
    }

    @Test
    void aMalformedTimeToFinishIsReported() {
        assertThat(report(applications.at(endpoint), "--SYNOD_FINISH_SECONDS=5m"))
                .contains("SYNOD_FINISH_SECONDS is \"5m\"", "whole seconds");
    }

    @Test
    void aMisspeltPropertyFailsTheStart() {
        assertThat(catchThrowable(() -> applications.at(endpoint).run("--synod.namspace=shop").close()))
                .rootCause().hasMessageContaining("synod.namspace");
        applications.at(endpoint).run("--synod.enabled=true", "--synod.shedlock.hold-until-done=true")
                .close();
    }

    @Test
    void theStarterCanBeTurnedOff() {
        try (var application = applications.at(endpoint).run("--synod.enabled=false")) {
            assertThat(application.getBeansOfType(Coordination.class)).isEmpty();
        }
    }

    static class Job {
        @SchedulerLock(name = "job")
        public void run(Runnable work) {
            work.run();
        }
    }

    @Configuration(proxyBeanMethods = false)
    @EnableSchedulerLock(defaultLockAtMostFor = "1m")
    static final class OwnShedLock {
        @Bean
        LockProvider never() {
            return job -> {
                assertThat(job.getLockAtMostFor()).isEqualTo(Duration.ofMinutes(1));
                return Optional.empty();
            };
        }
    }

    @Test
    void theApplicationsOwnConfigurationOfShedLockIsKept() {
        try (var application = applications.at(endpoint, OwnShedLock.class, Job.class).run()) {
            CompletableFuture<Boolean> ran = new CompletableFuture<>();

            application.getBean(Job.class).run(() -> ran.complete(true));

            assertThat(ran).isNotDone();
        }
    }

    @Test
    void anotherProviderNeedsLockAtMostFor() {
        assertThat(report(applications.at(endpoint, Job.class)
                .initializers((GenericApplicationContext context) -> context
                        .registerBean(LockProvider.class, () -> job -> Optional.empty()))))
                .contains("Job.run has no lockAtMostFor", "defaultLockAtMostFor");
    }

    static final class Wrapper {
        @Bean
        @SuppressWarnings("UnnecessaryMethodReference") // it hides the type of the provider
        LockProvider wrapped(Coordination client) {
            return new SynodLockProvider(client)::lock;
        }
    }

    @Test
    void aWrapperOfSynodsProviderNeedsNoLockAtMostFor() {
        try (var application = applications.at(endpoint, Wrapper.class, Job.class).run()) {
            application.getBean(Job.class).run(() -> SynodLockProvider.currentLock().ensureHeld());
        }
    }

    static class ReactiveWork {
        @SchedulerLock(name = "job", lockAtMostFor = "1m")
        public Mono<String> run() {
            return Mono.empty();
        }
    }

    static class TaskJob {
        @SchedulerLock(name = "job")
        public FutureTask<String> run() {
            return new FutureTask<>(() -> "done");
        }
    }

    @Configuration(proxyBeanMethods = false)
    @SuppressWarnings("removal") // applications still use this mode
    @EnableSchedulerLock(defaultLockAtMostFor = "1m", interceptMode = InterceptMode.PROXY_SCHEDULER)
    static final class SchedulerMode {}

    @Test
    void aJobThatCannotKeepItsLockIsReported() {
        assertThat(report(applications.at(endpoint, Wrapper.class, ReactiveWork.class)))
                .contains("ReactiveWork.run", "is a wrapper", "@LockProviderToUse");
        assertThat(report(applications.at(endpoint, TaskJob.class))).contains("a cancelled FutureTask");
        assertThat(report(applications.at(endpoint, SchedulerMode.class, Job.class)))
                .contains("Remove interceptMode");
    }

    static final class SecondProvider {
        @Bean
        @Primary
        LockProvider other() {
            return job -> Optional.empty();
        }
    }

    @Test
    void anotherProviderNeedsLockAtMostForEvenBesideThatOfSynod() {
        assertThat(report(applications.at(endpoint, Wrapper.class, SecondProvider.class, Job.class)))
                .contains("Job.run has no lockAtMostFor");
    }

    static class FinalJob {
        @SchedulerLock(name = "job")
        public final void run() {}
    }

    static class PrivateJob {
        @SchedulerLock(name = "job")
        @SuppressWarnings("UnusedMethod") // Spring finds it
        private void run() {}
    }

    @Test
    void aJobThatCannotBeInterceptedIsReported() {
        assertThat(report(applications.at(endpoint, FinalJob.class))).contains("Job.run", "a final method");
        assertThat(report(applications.at(endpoint, PrivateJob.class))).contains("a private method");
    }

    /** As with AOT, the property changes after the conditions were evaluated. */
    @Test
    void anApplicationThatWasBuiltWithoutTheStarterDoesNotRunAsIfItHadIt() {
        assertThat(report(applications.at(endpoint).initializers(context -> context
                .addBeanFactoryPostProcessor(
                        beans -> context.getEnvironment().getPropertySources().remove("commandLineArgs"))),
                "--synod.enabled=false")).contains("built with AOT");
    }

    @Test
    void connectionDetailsOverrideTheProperty() {
        try (var application = applications.at("not an address")
                .initializers((GenericApplicationContext context) -> context
                        .registerBean(SynodConnectionDetails.class, () -> () -> endpoint))
                .run()) {
            assertThat(application.getBean(Coordination.class).values().get("key")).isEmpty();
        }
    }

    /** A scheduler that waits for its jobs when it is destroyed, and reports when it begins to wait. */
    @SuppressWarnings("serial") // never serialized
    static final class PatientScheduler extends ThreadPoolTaskScheduler {
        final CompletableFuture<Void> destroying = new CompletableFuture<>();

        PatientScheduler() {
            setWaitForTasksToCompleteOnShutdown(true);
            setAwaitTerminationMillis(PATIENCE.toMillis());
        }

        @Override
        public void destroy() {
            destroying.complete(null);
            super.destroy();
        }
    }

    @Test
    void aJobKeepsItsLockWhileTheSchedulerWaitsForIt() {
        CompletableFuture<LockHandle> started = new CompletableFuture<>();
        CompletableFuture<Boolean> heldAtTheEnd = new CompletableFuture<>();
        // Created before the client, so that Spring would destroy it after the client.
        try (var application = applications.at(endpoint, Job.class)
                .initializers((GenericApplicationContext context) -> context
                        .registerBean(PatientScheduler.class, PatientScheduler::new))
                .sources(LifecycleAutoConfiguration.class)
                .run("--spring.lifecycle.timeout-per-shutdown-phase=1ms")) {
            PatientScheduler scheduler = application.getBean(PatientScheduler.class);
            scheduler.schedule(() -> application.getBean(Job.class).run(() -> {
                started.complete(SynodLockProvider.currentLock());
                scheduler.destroying.join();
                heldAtTheEnd.complete(started.join().isHeld());
            }), Instant.now());
            assertThat(started).succeedsWithin(PATIENCE);
        }
        assertThat(heldAtTheEnd).isCompletedWithValue(true);
    }
}
