package dev.synod.e2e.kubernetes;

import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.apps.Deployment;
import io.fabric8.kubernetes.api.model.apps.DeploymentSpec;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.util.List;
import java.util.function.Consumer;

/** The nginx behind the leader's Service in deploy/examples/teams, with the nginx of this machine. */
public final class WebExample {
    private static final String FILE = "deploy/examples/teams/leader-service.yaml";
    private static final String KUBECTL = "kubectl -n billing ";

    private final Stage stage;
    private final Terminal terminal;

    /** The namespace billing must have the binding shared. */
    public WebExample(Stage stage, Terminal terminal) {
        this.stage = stage;
        this.terminal = terminal;
    }

    /** Creates the objects with a changed Deployment, and waits until all pods are ready. */
    public void create(Consumer<DeploymentSpec> change) throws IOException {
        try (InputStream file = Files.newInputStream(Terminal.TREE.resolve(FILE))) {
            for (HasMetadata object : stage.client().load(file).items()) {
                if (object instanceof Deployment web) {
                    web.getSpec().getTemplate().getSpec().getContainers().getFirst().setImage(Nginx.IMAGE);
                    change.accept(web.getSpec());
                }
                stage.client().resource(object).create();
            }
        }
        awaitRollout();
    }

    /** Waits until all pods are of the latest template, and ready. Standbys must be ready for that. */
    public void awaitRollout() {
        terminal.type(KUBECTL + "rollout status deployment/web --timeout=4m");
    }

    /** The pods that are not terminating. */
    public List<Pod> pods() {
        return stage.client().pods().inNamespace("billing").withLabel("app", "web").list().getItems().stream()
                .filter(pod -> !pod.isMarkedForDeletion()).toList();
    }

    /** Starts clients of the Service, and reads the logs of the current pods. */
    public WebTraffic traffic() {
        String service = stage.client().services().inNamespace("billing").withName("web").require().getSpec()
                .getClusterIP();
        return new WebTraffic(service, pods(), stage.access(),
                () -> terminal.run(KUBECTL + "get pods -o wide -L synod.dev/leader").out());
    }

    /** Prepares to kill the server in a pod of billing, which then works without the API server. */
    public Runnable killer(String pod) {
        return new PodProcesses(stage.client(), "billing", stage.access()).killer(pod, ClusterUnderTest.APP);
    }

    /** Saves what explains a failure. */
    public void leaveTraces(String name) {
        terminal.run("""
                exec >'%s.log' 2>&1
                kubectl -n billing get pods,endpointslices -o wide --show-labels
                kubectl -n billing events
                kubectl -n billing logs -l synod.dev/candidate -c synod --prefix --tail=100 --ignore-errors \
                --request-timeout=5s
                kubectl -n billing logs -l synod.dev/candidate -c app --prefix --tail=5 --ignore-errors \
                --request-timeout=5s
                kubectl -n synod-system logs deployment/synod-operator --tail=200
                """.formatted(stage.traces().resolve(name)));
    }

    /** Deletes the objects, and does not wait for the pods. */
    public void delete() {
        terminal.type("kubectl delete --ignore-not-found -f " + FILE);
    }
}
