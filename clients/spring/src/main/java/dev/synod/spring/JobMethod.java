package dev.synod.spring;

import dev.synod.shedlock.SynodLockProvider;
import java.lang.reflect.Method;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Future;
import java.util.stream.Stream;
import net.javacrumbs.shedlock.core.LockProvider;
import net.javacrumbs.shedlock.spring.annotation.LockProviderToUse;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.framework.AopProxyUtils;
import org.springframework.aop.support.AopUtils;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.core.KotlinDetector;
import org.springframework.core.ReactiveAdapter;
import org.springframework.core.ReactiveAdapterRegistry;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.scheduling.annotation.Async;
import org.springframework.util.ClassUtils;

/** A method with {@code @SchedulerLock} in a bean of the class {@code type}. */
record JobMethod(Class<?> type, Method method) {
    /** Returns whether the work begins only with a subscription, as for a Mono or a suspend function. */
    boolean isReactive() {
        ReactiveAdapter adapter =
                ReactiveAdapterRegistry.getSharedInstance().getAdapter(method.getReturnType());
        return isSuspending() || (adapter != null && adapter.getDescriptor().isDeferred());
    }

    boolean isSuspending() {
        return KotlinDetector.isSuspendingFunction(method);
    }

    /** Returns whether the method returns a future that the starter cannot replace by its own. */
    boolean returnsSpecialFuture() {
        Class<?> result = method.getReturnType();
        return (Future.class.isAssignableFrom(result) || CompletionStage.class.isAssignableFrom(result))
                && !result.isAssignableFrom(CompletableFuture.class);
    }

    boolean isAsync() {
        return AnnotatedElementUtils.hasAnnotation(implementation(), Async.class)
                || AnnotatedElementUtils.hasAnnotation(type, Async.class);
    }

    /** Returns the method of the bean's class, since a proxy may be called through an interface. */
    Method implementation() {
        return AopUtils.getMostSpecificMethod(method, type);
    }

    /** Returns the provider that ShedLock chooses for this method. */
    @Nullable
    LockProvider provider(BeanFactory beans) {
        return Stream.of(method, type, method.getDeclaringClass().getPackage())
                .map(place -> AnnotatedElementUtils.findMergedAnnotation(place, LockProviderToUse.class))
                .filter(Objects::nonNull).findFirst().map(LockProviderToUse::value)
                .filter(beans::containsBean).map(name -> beans.getBean(name, LockProvider.class))
                .orElseGet(() -> beans.getBeanProvider(LockProvider.class).getIfUnique());
    }

    /** Returns whether the provider is Synod's, without a wrapper. */
    boolean isLockedBySynod(BeanFactory beans) {
        LockProvider provider = provider(beans);
        Class<?> kind = provider == null ? null : AopProxyUtils.ultimateTargetClass(provider);
        return kind == StarterLockProvider.class || kind == SynodLockProvider.class;
    }

    @Override
    public String toString() {
        return ClassUtils.getUserClass(type).getName() + "." + method.getName();
    }
}
