package dev.synod.spring;

import dev.synod.client.Coordination;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import net.javacrumbs.shedlock.core.LockProvider;
import net.javacrumbs.shedlock.spring.annotation.SchedulerLock;
import org.jspecify.annotations.Nullable;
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

/** Fails the start if a method with {@code @SchedulerLock} cannot keep its lock while it works. */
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
        if (job.isLockedBySynod(beans) || isBuiltOnClient(job.provider(beans))) {
            checkForSynod(job, methodsAreIntercepted);
        } else if (lock.lockAtMostFor().isBlank() && hasBean(SynodAutoConfiguration.Jobs.Annotations.class)) {
            throw new StartFailure("""
                    The job %s has no lockAtMostFor, and its LockProvider is not that of Synod. So the job \
                    would never run again after its process has died.""".formatted(job),
                    "Set lockAtMostFor in @SchedulerLock, or defaultLockAtMostFor in @EnableSchedulerLock.");
        }
        if (job.isReactive()) {
            checkReactive(job);
        }
    }

    private static void checkForSynod(JobMethod job, boolean methodsAreIntercepted) {
        if (!methodsAreIntercepted) {
            throw unlocked(job, "ShedLock does not intercept methods, so it cannot follow their work",
                    "Remove interceptMode from @EnableSchedulerLock.");
        }
        if (job.returnsSpecialFuture()) {
            throw unlocked(job, "a cancelled %s does not report the end of its work"
                    .formatted(job.method().getReturnType().getSimpleName()),
                    "Declare its result as Future, CompletionStage or CompletableFuture.");
        }
    }

    private void checkReactive(JobMethod job) {
        if (!job.isLockedBySynod(beans)) {
            throw unlocked(job, "it is reactive, and its LockProvider is a wrapper or is not that of Synod",
                    """
                            Choose an unwrapped provider of Synod with @LockProviderToUse, or let the method \
                            block until its work has ended.""");
        }
        require(job, "reactor.core.publisher.Flux", "io.projectreactor:reactor-core");
        if (job.isSuspending()) {
            require(job, "kotlinx.coroutines.reactor.MonoKt",
                    "org.jetbrains.kotlinx:kotlinx-coroutines-reactor");
        }
    }

    /** A wrapper cannot be recognized by its type, but its bean depends on the client. */
    private boolean isBuiltOnClient(@Nullable LockProvider provider) {
        List<String> names = new ArrayList<>(List.of(beans.getBeanNamesForType(Coordination.class)));
        for (int i = 0; i < names.size(); i++) {
            for (String dependent : beans.getDependentBeans(names.get(i))) {
                if (!names.contains(dependent)) {
                    names.add(dependent);
                }
            }
        }
        return provider != null && names.stream().anyMatch(name -> beans.getSingleton(name) == provider);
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
