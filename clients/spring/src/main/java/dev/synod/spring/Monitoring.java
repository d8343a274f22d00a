package dev.synod.spring;

import dev.synod.client.Coordination;
import dev.synod.client.Session;
import dev.synod.client.SessionState;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.binder.MeterBinder;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.boot.health.contributor.Health;
import org.springframework.boot.health.contributor.HealthIndicator;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;

/** Health and gauges, if the application has Actuator. They make no call to the sidecar. */
@Configuration(proxyBeanMethods = false)
final class Monitoring {
    private static boolean isGuaranteed(SessionState state) {
        return state == SessionState.ACTIVE || state == SessionState.SUSPENDED;
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(HealthIndicator.class)
    @ConditionalOnProperty(name = "management.health.synod.enabled", matchIfMissing = true)
    static final class SessionHealth {
        @Bean
        @ConditionalOnMissingBean(name = "synodHealthIndicator")
        HealthIndicator synodHealthIndicator(Coordination client) {
            return () -> {
                Session session = client.session();
                SessionState state = session.state();
                Health.Builder health =
                        Health.up().withDetail("session", session.number()).withDetail("state", state.name());
                if (!isGuaranteed(state)) {
                    health.down().withDetail("error", """
                            the sidecar does not answer, or the cluster has no quorum; check both with \
                            synodctl status""");
                }
                return health.build();
            };
        }
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(MeterBinder.class)
    static final class Gauges {
        @Bean
        MeterBinder synodGauges(Coordination client, ObjectProvider<SynodLeaders> leaders) {
            return registry -> {
                Gauge.builder("synod.session.guaranteed",
                        () -> isGuaranteed(client.session().state()) ? 1 : 0)
                        .description("1 while the session is guaranteed").register(registry);
                leaders.ifAvailable(all -> all.roles().forEach(role -> Gauge
                        .builder("synod.leader", () -> all.leads(role) ? 1 : 0)
                        .description("1 while this application leads the role").tag("role", role)
                        .register(registry)));
            };
        }
    }
}
