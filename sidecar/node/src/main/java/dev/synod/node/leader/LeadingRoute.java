package dev.synod.node.leader;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.gson.JsonObject;
import dev.synod.agent.CampaignRules.Status;
import dev.synod.job.RunnerHost.Role;
import dev.synod.node.probe.ProbeAnswer;
import dev.synod.node.probe.Probes;
import dev.synod.node.settings.Setting;
import dev.synod.node.settings.Settings;
import java.net.URLEncoder;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Adds {@code GET /v1/leading} to the probe port: whether this pod leads its election. The answer names the
 * pod, because its address may have belonged to another one a moment ago.
 */
public final class LeadingRoute implements Probes.Routes {
    private static final int YES = 200;
    private static final int NO = 409;

    private final Settings settings;
    private final @Nullable Campaign campaign;
    private final Probes.Routes others;

    /**
     * Creates the route.
     *
     * @param campaign null if the application campaigns itself
     * @param others answers all other requests, and {@code is-leader}
     */
    public LeadingRoute(Settings settings, @Nullable Campaign campaign, Probes.Routes others) {
        this.settings = settings;
        this.campaign = campaign;
        this.others = others;
    }

    /** The role of this pod for its jobs. Call it on the event loop. */
    public CompletableFuture<Role> role() {
        return answer("GET", "/v1/leading").thenApply(given -> switch (given.status()) {
            case YES -> campaign == null || campaign.admits() ? Role.LEADER : Role.LEAVING;
            case NO -> Role.STANDBY;
            default -> Role.UNKNOWN;
        });
    }

    @Override
    public CompletableFuture<ProbeAnswer> answer(String method, String uri) {
        if (!method.equals("GET") || !uri.equals("/v1/leading") || !LeaderSettings.hasElection(settings)) {
            return others.answer(method, uri);
        }
        if (campaign != null) {
            return CompletableFuture.completedFuture(answer(campaign.status()));
        }
        String question = "/v1/elections/%s/is-leader?namespace=%s".formatted(
                URLEncoder.encode(settings.text(Setting.ELECTION), UTF_8),
                LeaderSettings.namespace(settings));
        return others.answer(method, question).thenApply(given -> switch (given.status()) {
            case YES -> answer(Status.LEADING);
            case NO -> answer(Status.STANDBY);
            default -> given;
        });
    }

    private ProbeAnswer answer(Status status) {
        var json = new JsonObject();
        json.addProperty("leading", status == Status.LEADING);
        json.addProperty("podUid", settings.text(Setting.POD_UID));
        json.addProperty("state", status.name().toLowerCase(Locale.ROOT));
        return new ProbeAnswer(status == Status.LEADING ? YES : NO, "application/json",
                (json + "\n").getBytes(UTF_8));
    }
}
