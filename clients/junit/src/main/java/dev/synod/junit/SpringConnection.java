package dev.synod.junit;

import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.core.env.MapPropertySource;
import org.springframework.test.context.ContextConfigurationAttributes;
import org.springframework.test.context.ContextCustomizer;
import org.springframework.test.context.ContextCustomizerFactory;
import org.springframework.test.context.MergedContextConfiguration;
import org.springframework.test.context.TestContextAnnotationUtils;

/**
 * Connects the context of a class with {@link WithSidecar}. Registered in {@code META-INF/spring.factories}.
 */
final class SpringConnection implements ContextCustomizerFactory {
    @Override
    public @Nullable ContextCustomizer createContextCustomizer(
            Class<?> test, List<ContextConfigurationAttributes> attributes) {
        return TestContextAnnotationUtils.hasAnnotation(test, WithSidecar.class)
                ? new Endpoint(TestSidecar.shared().endpoint())
                : null;
    }

    /** Spring uses a context again if the customizers are equal, and so only with the same sidecar. */
    private record Endpoint(String address) implements ContextCustomizer {
        @Override
        public void customizeContext(ConfigurableApplicationContext context, MergedContextConfiguration all) {
            context.getEnvironment().getPropertySources()
                    .addFirst(new MapPropertySource("synodTestSidecar", Map.of("synod.endpoint", address)));
        }
    }
}
