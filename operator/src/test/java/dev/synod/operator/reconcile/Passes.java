package dev.synod.operator.reconcile;

import dev.synod.crd.CoordinationCluster;
import dev.synod.operator.act.CertificateProblems;
import dev.synod.operator.act.Keepers;
import dev.synod.operator.act.MemberIssuer;
import dev.synod.operator.act.MemberRequests;
import dev.synod.operator.act.ObjectKeeper;
import dev.synod.operator.act.ScriptedApi;
import dev.synod.operator.act.Steps;
import dev.synod.operator.members.MemberAdmin;
import dev.synod.operator.model.OperatorSettings;
import dev.synod.operator.tls.MemberCertificates;
import java.security.SecureRandom;
import java.time.InstantSource;
import java.util.Map;
import java.util.UUID;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;

/** Runs each pass with new tools, like an operator that has just started. */
record Passes(MemberAdmin members, InstantSource clock, BooleanSupplier leads, LongSupplier nanos) {
    static final OperatorSettings SETTINGS =
            new OperatorSettings("synod/sidecar:2", "synod-system", Map.of("app", "operator"));
    static final String CLUSTER = "/apis/synod.dev/v1alpha1/namespaces/shop/coordinationclusters/orders";

    Pass.Result run(ScriptedApi server, CoordinationCluster cluster) {
        return run(server, cluster, Keepers.of(server.client, clock));
    }

    /** With keepers of earlier passes, which do not verify the signatures of all certificates again. */
    Pass.Result run(ScriptedApi server, CoordinationCluster cluster, Keepers keepers) {
        ApiReader reader = new ApiReader(server.client, clock);
        server.has(CLUSTER, cluster); // for the second check; no pass writes it
        CertificateProblems problems = keepers.problems();
        Pass.Result result = new Pass(new Pass.Tools(reader, new Recheck(reader),
                keepers.secrets(), problems,
                new MemberIssuer(members, new MemberCertificates(new SecureRandom()), problems, clock),
                new MemberRequests(members, keepers.requests(), problems, clock),
                new ObjectKeeper(server.client, new SecureRandom()),
                new Steps(server.client, members, UUID::randomUUID), members, SETTINGS, leads, nanos),
                cluster).run();
        keepers.turns().runDue();
        server.has(CLUSTER, null);
        return result;
    }
}
