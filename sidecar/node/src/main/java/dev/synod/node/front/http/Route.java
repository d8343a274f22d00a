package dev.synod.node.front.http;

import java.util.Locale;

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
    /** {@code /v1/{Service}/{Method}}: all unary methods. */
    METHOD;

    static Route of(String part) {
        for (Route route : values()) {
            if (route != METHOD && route.name().toLowerCase(Locale.ROOT).equals(part)) {
                return route;
            }
        }
        return METHOD;
    }
}
