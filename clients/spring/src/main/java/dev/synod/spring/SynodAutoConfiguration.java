package dev.synod.spring;

import dev.synod.client.Coordination;
import dev.synod.shedlock.SynodLockProvider;
import io.micrometer.observation.ObservationRegistry;
import java.nio.file.Path;
import java.util.concurrent.locks.Lock;
import java.util.function.Consumer;
import net.javacrumbs.shedlock.core.ExtensibleLockProvider;
import net.javacrumbs.shedlock.core.LockProvider;
import net.javacrumbs.shedlock.spring.ExtendedLockConfigurationExtractor;
import net.javacrumbs.shedlock.spring.annotation.EnableSchedulerLock;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.context.ApplicationEventPublisher;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;
import org.springframework.context.annotation.Lazy;
import org.springframework.context.support.DefaultLifecycleProcessor;
import org.springframework.core.SpringProperties;
import org.springframework.integration.support.locks.LockRegistry;

/**
 * Connects to the sidecar, and provides locks for ShedLock and Spring Integration, and leader events. A bean
 * of the application replaces the one of the same type. {@code synod.enabled=false} turns everything off.
 */
@AutoConfiguration
@ConditionalOnProperty(name = "synod.enabled", matchIfMissing = true)
@EnableConfigurationProperties(SynodProperties.class)
@Import(Monitoring.class)
public final class SynodAutoConfiguration {
    SynodAutoConfiguration() {}

    @Bean
    @ConditionalOnMissingBean
    Coordination synodCoordination(SynodProperties set, ObjectProvider<SynodConnectionDetails> details) {
        Coordination.Builder builder = Coordination.builder();
        ifSet(set.endpoint(), builder::endpoint);
        details.ifAvailable(found -> builder.endpoint(found.getEndpoint()));
        if (set.namespace() != null) { // an empty one is an error, and not the namespace of everybody
            builder.namespace(set.namespace());
        }
        ifSet(set.tokenFile(), file -> builder.tokenFile(Path.of(file)));
        ifSet(set.identity(), builder::identity);
        ifSet(set.ttl(), builder::ttl);
        ifSet(set.callTimeout(), builder::callTimeout);
        ifSet(set.connectTimeout(), builder::connectTimeout);
        try {
            return isTrainingRun() ? builder.connectLazily() : builder.connect();
        } catch (RuntimeException failure) {
            throw new StartFailure(failure);
        }
    }

    /** Returns whether Spring ends the JVM as soon as the beans exist, as in the build of an image. */
    private static boolean isTrainingRun() {
        return DefaultLifecycleProcessor.ON_REFRESH_VALUE
                .equalsIgnoreCase(SpringProperties.getProperty(DefaultLifecycleProcessor.EXIT_PROPERTY_NAME));
    }

    /** An empty text counts as not set. */
    private static <T> void ifSet(@Nullable T value, Consumer<T> setter) {
        if (value != null && !value.equals("")) {
            setter.accept(value);
        }
    }

    @Bean
    @Lazy(false)
    SessionRenewal synodSessionRenewal(Coordination coordination) {
        SessionRenewal renewal = new SessionRenewal(coordination);
        if (!isTrainingRun()) {
            renewal.start();
        }
        return renewal;
    }

    @Bean
    LockedWork synodLockedWork(ConfigurableApplicationContext context) {
        return new LockedWork(context);
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(EnableSchedulerLock.class)
    static final class Jobs {
        @Bean
        @ConditionalOnMissingBean(LockProvider.class)
        ExtensibleLockProvider synodLockProvider(Coordination coordination, SynodProperties set,
                ObjectProvider<ObservationRegistry> observations, LockedWork work) {
            SynodLockProvider provider = new SynodLockProvider(coordination);
            return new StarterLockProvider(
                    set.shedlock().holdUntilDone() ? provider.holdUntilDone() : provider,
                    new LockObservations(observations, "shedlock"), work);
        }

        @Bean
        static JobInterceptor.Installer synodJobInterceptor(ConfigurableListableBeanFactory beans) {
            return new JobInterceptor.Installer(beans);
        }

        @Bean
        static JobChecks synodJobChecks(ConfigurableListableBeanFactory beans) {
            return new JobChecks(beans);
        }

        /**
         * Without this, {@code @SchedulerLock} would be ignored silently. The limit is long, because a
         * process that dies frees its locks in any case. {@link JobChecks} keeps this limit from other
         * providers.
         */
        @Configuration(proxyBeanMethods = false)
        @ConditionalOnMissingBean(ExtendedLockConfigurationExtractor.class)
        @EnableSchedulerLock(defaultLockAtMostFor = "3650d")
        static final class Annotations {}
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(LockRegistry.class)
    static final class Integration {
        @Bean
        @ConditionalOnMissingBean(LockRegistry.class)
        LockRegistry<Lock> synodLockRegistry(Coordination coordination, SessionRenewal renewal,
                LockedWork work, ObjectProvider<ObservationRegistry> observations) {
            return new SynodLockRegistry(
                    coordination, renewal, work, new LockObservations(observations, "registry"));
        }

        @Bean
        SynodLeaders synodLeaders(
                Coordination coordination, SynodProperties set, ApplicationEventPublisher events) {
            try {
                return new SynodLeaders(coordination, set.leader().roles(), events);
            } catch (IllegalArgumentException badName) {
                throw new StartFailure(badName);
            }
        }
    }
}
