package dev.synod.spring;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.context.annotation.Bean;
import org.springframework.core.env.Environment;

/** Reports that the starter is turned off, because its jobs then run on every instance. */
@AutoConfiguration
@ConditionalOnProperty(name = "synod.enabled", havingValue = "false")
final class DisabledAutoConfiguration {
    private static final Logger LOG = LoggerFactory.getLogger(SynodAutoConfiguration.class);

    @Bean
    SmartInitializingSingleton synodDisabled(Environment environment) {
        return () -> {
            // AOT evaluates the condition of this class in the build, and not again at run time.
            if (!"false".equalsIgnoreCase(environment.getProperty("synod.enabled"))) {
                throw new StartFailure("""
                        This application was built with AOT and synod.enabled=false, so Synod cannot be \
                        turned on, and its jobs would run unlocked.""", """
                        Build it without synod.enabled=false; the build needs no sidecar. To run without \
                        Synod, set synod.enabled=false also at run time.""");
            }
            LOG.warn("synod.enabled is false, so Synod locks no job and elects no leader");
        };
    }
}
