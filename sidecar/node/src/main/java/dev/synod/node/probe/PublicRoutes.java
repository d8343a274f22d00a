package dev.synod.node.probe;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.netty.handler.codec.http.QueryStringDecoder;
import io.netty.handler.codec.http.QueryStringEncoder;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Limits the routes below {@code /v1/} to what everybody may learn: whether this pod leads. A kubelet needs
 * that, and has no credential. An election that another pod leads, one that the rules hide, and one that does
 * not exist all get the same answer, so nobody can search a cluster for names. Errors lose their texts, which
 * can name clients, namespaces and rights.
 */
final class PublicRoutes implements Probes.Routes {
    private static final int YES = 200;
    private static final int MALFORMED = 400;
    private static final int DENIED = 403;
    private static final int NO = 409;
    private static final ProbeAnswer NOT_LEADER =
            new ProbeAnswer(NO, "application/json", "{\"isLeader\":false}\n".getBytes(UTF_8));

    private final Probes.Routes routes;

    PublicRoutes(Probes.Routes routes) {
        this.routes = routes;
    }

    @Override
    public CompletableFuture<ProbeAnswer> answer(String method, String uri) {
        CompletableFuture<ProbeAnswer> answer = routes.answer(method, uri);
        if (uri.equals("/v1/leading")) {
            return answer.thenApply(PublicRoutes::withoutText);
        }
        String ofThisPod = withoutIdentity(uri);
        if (ofThisPod != null) {
            // Both are always asked, so that the time of the answer does not show which one has failed.
            answer = answer.thenCombine(routes.answer(method, ofThisPod),
                    (asked, own) -> own.status() == YES || asked.status() == MALFORMED ? asked : own);
        }
        return answer.thenApply(
                given -> given.status() == NO || given.status() == DENIED ? NOT_LEADER : withoutText(given));
    }

    /** The same question about the clients of this sidecar; null if it asks for no identity. */
    private static @Nullable String withoutIdentity(String uri) {
        try {
            var asked = new QueryStringDecoder(uri);
            var own = new QueryStringEncoder(asked.rawPath());
            asked.parameters().getOrDefault("namespace", List.of())
                    .forEach(namespace -> own.addParam("namespace", namespace));
            return asked.parameters().containsKey("identity") ? own.toString() : null;
        } catch (IllegalArgumentException e) {
            return null; // the route refuses this encoding too
        }
    }

    private static ProbeAnswer withoutText(ProbeAnswer given) {
        return given.status() == YES || given.status() == NO
                ? given
                : ProbeAnswer.text(given.status(), """
                        this port shows no reasons, and serves only /v1/elections/{name}/is-leader of the \
                        HTTP API; in the pod, send the request to the port of that API, by default 7404""");
    }
}
