package dev.synod.spring;

import dev.synod.client.CoordinationException;
import org.springframework.boot.diagnostics.AbstractFailureAnalyzer;
import org.springframework.boot.diagnostics.FailureAnalysis;

/** The application cannot start with Synod. Spring Boot prints the reason and a remedy, not a stack trace. */
final class StartFailure extends RuntimeException {
    private static final long serialVersionUID = 1;

    private final String action;

    StartFailure(RuntimeException cause) {
        super("Synod cannot be used: " + cause.getMessage(), cause);
        action = actionFor(cause);
    }

    StartFailure(String description, String action) {
        super(description);
        this.action = action;
    }

    private static String actionFor(RuntimeException cause) {
        if (!(cause instanceof CoordinationException refused)) {
            return "Correct the properties synod.* or the variables SYNOD_*.";
        }
        return switch (refused.reason()) {
            case ERROR_REASON_SIDECAR_UNAVAILABLE -> """
                    Check the sidecar and its log, or set synod.endpoint to its address. In a test, use \
                    @WithSidecar from synod-junit, or set synod.enabled=false.""";
            case ERROR_REASON_UNAUTHENTICATED ->
                    "Set synod.token-file or SYNOD_TOKEN_FILE to the token file of this application.";
            case ERROR_REASON_PERMISSION_DENIED ->
                    "Give this application an access rule for its namespace, or correct synod.namespace.";
            case ERROR_REASON_NO_LEADER -> """
                    Run synodctl status, and start the members that are missing. To wait longer for them, \
                    raise synod.connect-timeout.""";
            default -> "Check the properties synod.*, and the log of the sidecar.";
        };
    }

    /** Registered in {@code META-INF/spring.factories}. */
    static final class Analyzer extends AbstractFailureAnalyzer<StartFailure> {
        @Override
        protected FailureAnalysis analyze(Throwable root, StartFailure failure) {
            return new FailureAnalysis(failure.getMessage(), failure.action, failure);
        }
    }
}
