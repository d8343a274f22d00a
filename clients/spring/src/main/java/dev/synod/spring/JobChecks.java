package dev.synod.spring;

import dev.synod.client.Coordination;
import java.lang.reflect.Modifier;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.stream.Stream;
import net.javacrumbs.shedlock.core.LockProvider;
import net.javacrumbs.shedlock.spring.annotation.SchedulerLock;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.aop.framework.AopProxyUtils;
import org.springframework.aop.support.AopUtils;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.core.MethodIntrospector;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.core.annotation.AnnotationUtils;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.scheduling.annotation.ScheduledAnnotationBeanPostProcessor;
import org.springframework.util.ClassUtils;

/** Fails the start, or warns, if a method with {@code @SchedulerLock} would run unlocked or never. */
final class JobChecks implements BeanPostProcessor, SmartInitializingSingleton {
    private static final Logger LOG = LoggerFactory.getLogger(JobChecks.class);

    private final ConfigurableListableBeanFactory beans;
    private final Set<Class<?>> seen = ConcurrentHashMap.newKeySet();
    /** The checks need other beans, so they wait until all singletons exist. */
    private final Queue<Runnable> pending = new ConcurrentLinkedQueue<>();
    private volatile boolean started;

    JobChecks(ConfigurableListableBeanFactory beans) {
        this.beans = beans;
    }

    @Override
    public Object postProcessAfterInitialization(Object bean, String name) {
        Class<?> type = ClassUtils.getUserClass(AopProxyUtils.ultimateTargetClass(bean));
        if (seen.contains(type) || !AnnotationUtils.isCandidateClass(type, SchedulerLock.class)) {
            return bean;
        }
        MethodIntrospector.MetadataLookup<SchedulerLock> lookup =
                method -> AnnotatedElementUtils.findMergedAnnotation(method, SchedulerLock.class);
        MethodIntrospector.selectMethods(type, lookup)
                .forEach((method, lock) -> pending.add(() -> check(bean, new JobMethod(type, method), lock)));
        if (started) {
            runPending();
        }
        seen.add(type);
        return bean;
    }

    @Override
    public void afterSingletonsInstantiated() {
        started = true;
        runPending();
    }

    private void runPending() {
        for (Runnable check = pending.poll(); check != null; check = pending.poll()) {
            check.run();
        }
    }

    private void check(Object bean, JobMethod job, SchedulerLock lock) {
        if (AnnotatedElementUtils.hasAnnotation(job.method(), Scheduled.class)
                && !hasBean(ScheduledAnnotationBeanPostProcessor.class)) {
            LOG.warn("the job {} is never scheduled, because the application has no @EnableScheduling", job);
        }
        boolean methodsAreIntercepted = beans.getBean(JobInterceptor.Installer.class).isInstalled();
        int obstacles = job.method().getModifiers() & (Modifier.PRIVATE | Modifier.STATIC
                | (AopUtils.isJdkDynamicProxy(bean) ? 0 : Modifier.FINAL));
        if (methodsAreIntercepted && obstacles != 0) {
            throw unlocked(job, "Spring cannot intercept a %s method".formatted(Modifier.toString(obstacles)),
                    "Make the method public, and neither static nor final. In Kotlin, make it open.");
        }
        if (!job.isLockedBySynod(beans)) {
            checkForOtherProvider(job, lock);
        } else if (job.isReactive()) {
            if (!methodsAreIntercepted) {
                throw unlocked(job, "it is reactive, and ShedLock does not intercept methods",
                        "Remove interceptMode from @EnableSchedulerLock.");
            }
            require(job, "reactor.core.publisher.Flux", "io.projectreactor:reactor-core");
            if (job.isSuspending()) {
                require(job, "kotlinx.coroutines.reactor.MonoKt",
                        "org.jetbrains.kotlinx:kotlinx-coroutines-reactor");
            }
        }
    }

    private void checkForOtherProvider(JobMethod job, SchedulerLock lock) {
        if (lock.lockAtMostFor().isBlank() && hasBean(SynodAutoConfiguration.Jobs.Annotations.class)) {
            String risk = """
                    The job %s has no lockAtMostFor. Unless its LockProvider wraps that of Synod, the job \
                    never runs again after its process has died.""".formatted(job);
            if (!someProviderUsesSynod()) {
                throw new StartFailure(risk, """
                        Set lockAtMostFor in @SchedulerLock, or defaultLockAtMostFor in \
                        @EnableSchedulerLock.""");
            }
            LOG.warn(risk);
        }
        if (job.isReactive()) {
            LOG.warn("the reactive job {} runs unlocked; it needs the unwrapped LockProvider of Synod", job);
        }
    }

    /** A wrapper cannot be recognized by its type, but its bean depends on the client. */
    private boolean someProviderUsesSynod() {
        List<String> providers = List.of(beans.getBeanNamesForType(LockProvider.class));
        return Stream.of(beans.getBeanNamesForType(Coordination.class))
                .flatMap(client -> Stream.of(beans.getDependentBeans(client))).anyMatch(providers::contains);
    }

    private boolean hasBean(Class<?> type) {
        return beans.getBeanNamesForType(type, true, false).length > 0;
    }

    private static void require(JobMethod job, String type, String library) {
        if (!ClassUtils.isPresent(type, JobChecks.class.getClassLoader())) {
            throw unlocked(job, "a library is missing", "Add the dependency %s.".formatted(library));
        }
    }

    private static StartFailure unlocked(JobMethod job, String reason, String action) {
        return new StartFailure(
                "The method %s has @SchedulerLock, but would run unlocked: %s.".formatted(job, reason),
                action);
    }
}
