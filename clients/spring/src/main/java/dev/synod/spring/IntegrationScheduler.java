package dev.synod.spring;

import java.util.concurrent.Executor;
import java.util.stream.Stream;
import org.springframework.beans.factory.FactoryBean;
import org.springframework.beans.factory.ObjectFactory;
import org.springframework.beans.factory.config.BeanDefinition;
import org.springframework.beans.factory.config.BeanFactoryPostProcessor;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.beans.factory.support.BeanDefinitionRegistry;
import org.springframework.beans.factory.support.RootBeanDefinition;
import org.springframework.integration.dsl.IntegrationFlow;
import org.springframework.scheduling.TaskScheduler;

/**
 * Spring Boot 3.5 adds a scheduler with one thread when it finds Spring Integration, which the starter
 * brings. Spring would then move {@code @Scheduled} and {@code @Async} methods from the executors of the
 * application to this thread. It searches for executors by type, while Spring Integration asks by name. So
 * this class hides the type of that scheduler.
 */
final class IntegrationScheduler implements BeanFactoryPostProcessor {
    private static final String NAME = "taskScheduler";
    private static final String ORIGIN = "org.springframework.boot.autoconfigure.integration.";

    @Override
    public void postProcessBeanFactory(ConfigurableListableBeanFactory beans) {
        if (!beans.containsBeanDefinition(NAME) || !(beans instanceof BeanDefinitionRegistry registry)) {
            return;
        }
        BeanDefinition scheduler = beans.getBeanDefinition(NAME);
        // An application with flows has this scheduler also without the starter.
        if (String.valueOf(scheduler.getFactoryBeanName()).startsWith(ORIGIN)
                && (hasOwn(beans, Executor.class) || hasOwn(beans, TaskScheduler.class))
                && !hasOwn(beans, IntegrationFlow.class)) {
            RootBeanDefinition hidden = new RootBeanDefinition(Untyped.class);
            hidden.getConstructorArgumentValues().addIndexedArgumentValue(0, scheduler);
            // Otherwise Spring would create the bean too early, only to ask for its type.
            hidden.setAttribute(FactoryBean.OBJECT_TYPE_ATTRIBUTE, Object.class);
            registry.removeBeanDefinition(NAME);
            registry.registerBeanDefinition(NAME, hidden);
        }
        // The only scheduler can still be injected. A build with AOT keeps the step above, but not this one.
        if (Untyped.class.getName().equals(beans.getBeanDefinition(NAME).getBeanClassName())
                && !hasOwn(beans, TaskScheduler.class)) {
            beans.registerResolvableDependency(TaskScheduler.class,
                    (ObjectFactory<Object>) () -> beans.getBean(NAME));
        }
    }

    private static boolean hasOwn(ConfigurableListableBeanFactory beans, Class<?> type) {
        return Stream.of(beans.getBeanNamesForType(type, true, false))
                .anyMatch(name -> !name.equals(NAME) && !name.equals("applicationTaskExecutor"));
    }

    /** A bean that can only be found by its name. */
    record Untyped(Object bean) implements FactoryBean<Object> {
        @Override
        public Object getObject() {
            return bean;
        }

        @Override
        public Class<?> getObjectType() {
            return Object.class;
        }
    }
}
