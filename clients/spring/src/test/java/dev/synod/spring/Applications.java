package dev.synod.spring;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.synod.client.Coordination;
import dev.synod.testkit.TestCluster;
import java.time.Duration;
import java.util.UUID;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.springframework.boot.Banner;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.autoconfigure.aop.AopAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.annotation.Configuration;

/** Builds applications with the starter, which share one new namespace. */
final class Applications {
    static final Duration PATIENCE = Duration.ofMinutes(1);

    private final String namespace = UUID.randomUUID().toString();

    @Configuration(proxyBeanMethods = false)
    @ImportAutoConfiguration({SynodAutoConfiguration.class, DisabledAutoConfiguration.class,
        AopAutoConfiguration.class})
    static final class Starter {}

    /** Returns another client in the namespace of the applications. */
    Coordination connect(TestCluster cluster) {
        return cluster.member(0).client().namespace(namespace).ttl(PATIENCE).callTimeout(PATIENCE).connect();
    }

    /** Returns when the thread is interrupted, and fails if that does not happen. */
    static void awaitInterrupt() {
        assertThatThrownBy(() -> new CountDownLatch(1).await(PATIENCE.toSeconds(), TimeUnit.SECONDS))
                .isInstanceOf(InterruptedException.class);
    }

    SpringApplicationBuilder at(String endpoint, Class<?>... beans) {
        return new SpringApplicationBuilder(Starter.class).sources(beans).bannerMode(Banner.Mode.OFF)
                .registerShutdownHook(false).properties("synod.endpoint=" + endpoint,
                        "synod.namespace=" + namespace, "synod.ttl=1m", "synod.call-timeout=1m");
    }
}
