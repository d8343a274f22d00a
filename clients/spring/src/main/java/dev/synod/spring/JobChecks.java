package dev.synod.spring;

import java.lang.reflect.Modifier;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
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
import org.springframework.scheduling.config.TaskManagementConfigUtils;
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
        if (AnnotatedElementUtils.hasAnnotation(job.method(), Scheduled.class) && !beans
                .containsBean(TaskManagementConfigUtils.SCHEDULED_ANNOTATION_PROCESSOR_BEAN_NAME)) {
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
        if (lock.lockAtMostFor().isBlank()
                && beans.getBeanNamesForType(SynodAutoConfiguration.Jobs.Annotations.class).length > 0) {
            throw new StartFailure("""
                    The job %s has no lockAtMostFor, and its LockProvider is not that of Synod. If its \
                    process died, it would never run again.""".formatted(job),
                    "Set lockAtMostFor in @SchedulerLock, or defaultLockAtMostFor in @EnableSchedulerLock.");
        }
        if (job.isReactive()) {
            LOG.warn("the reactive job {} runs unlocked, because its LockProvider is not that of Synod", job);
        }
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
