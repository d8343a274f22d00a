package dev.synod.simulation.agents;

import dev.synod.agent.CampaignRules;
import dev.synod.member.Moment;

/**
 * A gate with the production {@link CampaignRules}, which follows the campaigns of a {@link Worker}. Its
 * checks succeed while the worker wants to lead. It has no timers, so it learns nothing while its pod is
 * paused or isolated, and its permit must end by itself. It drains during every second leadership, until the
 * worker resigns.
 */
final class GateModel {
    private static final int CHECKS = 3;

    private final Application application;
    private final CampaignRules candidate;
    private boolean drains;

    GateModel(Application application) {
        this.application = application;
        this.candidate = new CampaignRules(application.ttlNanos());
    }

    /** The worker begins or ends a campaign. */
    void campaigns(boolean wanted) {
        for (int i = 0; i < CHECKS; i++) {
            candidate.checked(wanted);
        }
        advance();
        candidate.drained();
        advance();
        guaranteed();
    }

    void granted() {
        candidate.granted();
        guaranteed();
        drains = !drains;
        if (drains) {
            candidate.handOver();
            guaranteed();
        }
    }

    /** Passes on the present guarantee of the application. */
    void guaranteed() {
        candidate.guaranteed(now(), application.reliesForNanos(), now());
        if (!candidate.isOutside()) {
            advance();
        }
    }

    private void advance() {
        if (candidate.advance(now()) == CampaignRules.Step.LEAVE) {
            candidate.left();
        }
    }

    /** Whether a write would pass at this moment. */
    boolean forwards() {
        return application.pod().isAlive() && candidate.permit().allows(now());
    }

    private Moment now() {
        return new Moment(application.nowNanos(), Moment.UNKNOWN);
    }
}
