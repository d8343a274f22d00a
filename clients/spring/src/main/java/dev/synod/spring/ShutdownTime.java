package dev.synod.spring;

import java.time.Duration;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.boot.autoconfigure.context.LifecycleAutoConfiguration;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.support.AbstractApplicationContext;
import org.springframework.context.support.DefaultLifecycleProcessor;

/**
 * How long a shutdown waits for locked work: the time that the application has configured, else
 * {@code SYNOD_FINISH_SECONDS}, else Spring's default.
 */
final class ShutdownTime {
    private static final String PROPERTY = "spring.lifecycle.timeout-per-shutdown-phase";
    private static final String PROCESSOR = AbstractApplicationContext.LIFECYCLE_PROCESSOR_BEAN_NAME;
    private static final long SECONDS_MAX = Duration.ofDays(1).toSeconds();

    private ShutdownTime() {}

    /** Changes only one phase, so that an endless request does not delay the web server for as long. */
    static void configure(ConfigurableApplicationContext context, int phase) {
        String seconds = context.getEnvironment().getProperty("SYNOD_FINISH_SECONDS", "");
        if (seconds.isEmpty()) {
            return;
        }
        if (!seconds.matches("[0-9]{1,18}") || Long.parseLong(seconds) > SECONDS_MAX) {
            throw new StartFailure("SYNOD_FINISH_SECONDS is \"%s\".".formatted(seconds),
                    "Set it to whole seconds, 0 to %s.".formatted(SECONDS_MAX));
        }
        if (!Binder.get(context.getEnvironment()).bind(PROPERTY, String.class).isBound()
                && !hasOwnProcessor(context.getBeanFactory())
                && context.getBean(PROCESSOR) instanceof DefaultLifecycleProcessor processor) {
            processor.setTimeoutForShutdownPhase(phase, Long.parseLong(seconds) * 1_000);
        }
    }

    private static boolean hasOwnProcessor(ConfigurableListableBeanFactory beans) {
        return beans.containsBeanDefinition(PROCESSOR) && !LifecycleAutoConfiguration.class.getName()
                .equals(beans.getBeanDefinition(PROCESSOR).getFactoryBeanName());
    }
}
