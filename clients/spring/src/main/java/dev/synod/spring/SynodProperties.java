package dev.synod.spring;

import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;

/**
 * The properties {@code synod.*}. One that is not set has the default of
 * {@link dev.synod.client.Coordination.Builder}. {@code META-INF/spring-configuration-metadata.json}
 * describes them for editors. A misspelt name fails the start.
 */
@ConfigurationProperties(prefix = "synod", ignoreUnknownFields = false)
record SynodProperties(
        @Nullable Boolean enabled, @Nullable String endpoint, @Nullable String namespace,
        @Nullable String tokenFile, @Nullable String identity, @Nullable Duration ttl,
        @Nullable Duration callTimeout, @Nullable Duration connectTimeout, @DefaultValue Leader leader,
        @DefaultValue Shedlock shedlock) {

    record Leader(@DefaultValue List<String> roles) {}

    record Shedlock(boolean holdUntilDone) {}
}
