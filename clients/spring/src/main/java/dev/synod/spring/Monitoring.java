package dev.synod.spring;

import dev.synod.client.Coordination;
import dev.synod.client.Session;
import dev.synod.client.SessionState;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.binder.MeterBinder;
import java.util.LinkedHashMap;
import java.util.Map;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;

/**
 * Health and gauges, if the application has Actuator. They make no call to the sidecar. Spring Boot 4 has
 * moved the types for health to another package, so the indicator exists twice.
 */
@Configuration(proxyBeanMethods = false)
final class Monitoring {
    private static final String HEALTH_ENABLED = "management.health.synod.enabled";

    /** One look at the session. */
    private record Report(String status, Map<String, Object> details) {
        static Report of(Coordination coordination) {
            Session session = coordination.session();
            SessionState state = session.state();
            Map<String, Object> details = new LinkedHashMap<>();
            details.put("session", session.number());
            details.put("state", state.name());
            if (isGuaranteed(state)) {
                return new Report("UP", details);
            }
            details.put("error", """
                    the sidecar does not answer, or the cluster has no quorum; check both with synodctl \
                    status""");
            return new Report("DOWN", details);
        }
    }

    private static boolean isGuaranteed(SessionState state) {
        return state == SessionState.ACTIVE || state == SessionState.SUSPENDED;
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(name = "org.springframework.boot.actuate.health.HealthIndicator")
    @ConditionalOnProperty(name = HEALTH_ENABLED, matchIfMissing = true)
    static final class Boot3 {
        @Bean
        @ConditionalOnMissingBean(name = "synodHealthIndicator")
        org.springframework.boot.actuate.health.HealthIndicator synodHealthIndicator(Coordination client) {
            return () -> {
                Report report = Report.of(client);
                return org.springframework.boot.actuate.health.Health.status(report.status())
                        .withDetails(report.details()).build();
            };
        }
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(name = "org.springframework.boot.health.contributor.HealthIndicator")
    @ConditionalOnProperty(name = HEALTH_ENABLED, matchIfMissing = true)
    static final class Boot4 {
        @Bean
        @ConditionalOnMissingBean(name = "synodHealthIndicator")
        org.springframework.boot.health.contributor.HealthIndicator synodHealthIndicator(
                Coordination client) {
            return () -> {
                Report report = Report.of(client);
                return org.springframework.boot.health.contributor.Health.status(report.status())
                        .withDetails(report.details()).build();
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
