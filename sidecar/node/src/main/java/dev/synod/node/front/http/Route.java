package dev.synod.node.front.http;

import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * The routes of the HTTP API, by the second part of the path. A test checks that each one identifies the
 * client.
 */
enum Route {
    /** {@code /v1/elections/{name}}, and whether its leader uses this sidecar. */
    ELECTIONS,
    /** {@code /v1/locks/{name}}, and whether a token is valid. */
    LOCKS,
    /** {@code /v1/values/{key}}. */
    VALUES,
    /** {@code /v1/status}. */
    STATUS,
    /** {@code /v1/hold}, a stream. */
    HOLD,
    /** {@code /v1/watch/{prefix}}, a stream. */
    WATCH,
    /** {@code /v1/changes/{prefix}}, a stream. */
    CHANGES,
    /** {@code /v1/observe/{election}}, a stream. */
    OBSERVE,
    /** {@code /v1/observe-group/{name}}, a stream. */
    OBSERVE_GROUP,
    /** {@code /v1/watches}, a stream with many of the last four. */
    WATCHES,
    /** {@code /v1/{Service}/{Method}}: all unary methods. */
    METHOD;

    boolean isWatch() {
        return this == WATCH || this == CHANGES || this == OBSERVE || this == OBSERVE_GROUP;
    }

    /** The parameters that a request for this route may have. */
    List<String> parameters(HttpCall request) {
        return switch (this) {
            case ELECTIONS ->
                    request.asks("is-leader") ? List.of("namespace", "identity") : List.of("namespace");
            case LOCKS -> request.asks("check-token") ? List.of("namespace", "token") : List.of("namespace");
            case VALUES -> request.method().equals("GET")
                    ? List.of("namespace")
                    : List.of("namespace", "if_mod_revision");
            case CHANGES -> List.of("namespace", "start_revision");
            case WATCH, OBSERVE, OBSERVE_GROUP -> List.of("namespace");
            case STATUS, HOLD, WATCHES, METHOD -> List.of();
        };
    }

    /** Null if the path has no route. */
    static @Nullable Route of(HttpCall request) {
        if (request.path().size() < 2 || !request.path().getFirst().equals("v1")) {
            return null;
        }
        String part = request.path().get(1);
        for (Route route : values()) {
            if (route != METHOD && route.name().toLowerCase(Locale.ROOT).replace('_', '-').equals(part)) {
                return route;
            }
        }
        return METHOD;
    }
}
