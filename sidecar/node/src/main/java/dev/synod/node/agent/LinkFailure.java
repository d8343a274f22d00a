package dev.synod.node.agent;

import com.google.rpc.ErrorInfo;
import dev.synod.agent.LinkEffect;
import dev.synod.node.rpc.Errors;
import io.grpc.Status;
import io.netty.channel.ConnectTimeoutException;
import java.net.ConnectException;
import java.net.NoRouteToHostException;
import java.security.cert.CertificateException;
import java.util.Locale;
import javax.net.ssl.SSLException;

/**
 * Why an agent cannot use a member.
 *
 * @param text the reason for people, with what to check
 */
record LinkFailure(Reason reason, String text) {
    static final LinkFailure NO_ADDRESS = new LinkFailure(Reason.NO_ADDRESS,
            "the name has no address (check --members, and that the members run)");
    static final LinkFailure NO_ANSWER = new LinkFailure(Reason.NO_ANSWER,
            "it does not answer (check that it runs, and the network policies)");
    static final LinkFailure NOT_READY = new LinkFailure(Reason.NOT_READY,
            "it is not ready (it has no leader, is behind, or is stopping)");
    static final LinkFailure FULL = new LinkFailure(Reason.FULL, """
            it has no room for another agent (raise spec.agents.max of the cluster, or --max-agents of its \
            members)""");

    /** Some messages of TLS contain all bytes that were received. */
    private static final int DETAIL_LENGTH_MAX = 300;

    /** The kinds of failures. The log reports each new one, and the metrics count them. */
    enum Reason {
        CERTIFICATE, REFUSED, NO_ANSWER, BROKEN, NOT_READY, NO_ADDRESS, FULL;

        String label() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /** The failure that the core reports. The error of a connection says more than its obstacle. */
    static LinkFailure of(LinkEffect.Unusable unusable) {
        if (unusable.status() instanceof MemberRequest.End end) {
            return of(end.error());
        }
        return switch (unusable.obstacle()) {
            case NO_ADDRESS -> NO_ADDRESS;
            case NO_ANSWER, BROKEN -> NO_ANSWER;
            case NOT_READY -> NOT_READY;
            case FULL -> FULL;
            case NO_NEW_CALLS -> new LinkFailure(Reason.NO_ANSWER,
                    "new calls do not reach it (check proxies and network policies on the way)");
            case OTHER_CLUSTER -> new LinkFailure(Reason.NO_ADDRESS,
                    "its last address belongs to another cluster now (check DNS, and that the members run)");
        };
    }

    /** Whether the error says that a member is at its limit of agents, or of their connections. */
    static boolean isFull(Throwable error) {
        ErrorInfo info = Errors.info(error);
        return info != null && info.getReason().equals("CONNECTION_LIMIT");
    }

    /** The failure that the error of a call shows. */
    static LinkFailure of(Throwable error) {
        if (isFull(error)) {
            return FULL;
        }
        Status status = Status.fromThrowable(error);
        boolean isTls = status.getCode() == Status.Code.PERMISSION_DENIED
                || status.getCode() == Status.Code.UNAUTHENTICATED;
        String detail = String.valueOf(status.getDescription());
        for (Throwable cause = status.getCause(); cause != null; cause = cause.getCause()) {
            if (cause instanceof ConnectTimeoutException || cause instanceof NoRouteToHostException) {
                return NO_ANSWER;
            }
            if (cause instanceof ConnectException) {
                return new LinkFailure(Reason.REFUSED,
                        "the connection was refused (check that it runs, and the port in --members)");
            }
            isTls |= cause instanceof SSLException || cause instanceof CertificateException;
            detail = cause.getMessage() == null ? detail : cause.getMessage();
        }
        detail = detail.lines().findFirst().orElse("");
        detail = detail.substring(0, Math.min(detail.length(), DETAIL_LENGTH_MAX));
        return isTls
                ? new LinkFailure(Reason.CERTIFICATE, """
                        a certificate was not accepted: %s (check that the certificate and the authority of \
                        this agent belong to this cluster, and have not expired)""".formatted(detail))
                : new LinkFailure(Reason.BROKEN, "the connection broke: " + detail);
    }
}
