package dev.synod.spring;

import org.springframework.boot.autoconfigure.service.connection.ConnectionDetails;

/** The address of the sidecar. A bean of this type overrides the property {@code synod.endpoint}. */
@FunctionalInterface
public interface SynodConnectionDetails extends ConnectionDetails {
    /** Returns {@code host:port} or {@code unix:///path}, or several of them, separated by commas. */
    String getEndpoint();
}
