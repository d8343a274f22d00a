package dev.synod.e2e.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;

/** The manifests of the README, with nginx and the image of the sidecar as those of the reader. */
public final class ReadmeManifests {
    /** The input for {@link Nginx#CREATE}: the server answers with the name of its pod. */
    public static final String SERVER = Nginx.configuration("location / { return 200 $hostname; }");

    private static final String WAIT = ", agents: {wait: readiness}";
    private static final String NGINX =
            "'%s', imagePullPolicy: Never, %s".formatted(Nginx.IMAGE, Nginx.CONTAINER);

    private final List<String> manifests = new Page(Terminal.TREE.resolve("README.md")).manifests();

    /** Reads the README. */
    public ReadmeManifests() {
        assertThat(manifests).hasSize(5);
    }

    /** The cluster {@code shared}. */
    public String cluster() {
        return manifest(0);
    }

    /** The same cluster, whose pods wait for their agents as they do by default. */
    public String clusterWithDefaultWait() {
        assertThat(cluster()).contains(WAIT);
        return cluster().replace(WAIT, "");
    }

    /** The Deployment {@code shop} with the job {@code report}. */
    public String shop() {
        return manifest(1);
    }

    /** The file that the README links for it, whose server checks the secret of the job. */
    public String shopThatChecksItsSecret() {
        return Examples.text("readme/job.yaml", text -> text.replaceFirst("\"nginxinc/[^\"]+\"",
                "'" + Nginx.IMAGE + "', imagePullPolicy: Never"));
    }

    /** The Deployment {@code web} with the Service of its leader. */
    public String web() {
        return manifest(2);
    }

    /** The Job {@code publish}, which writes the key {@code published} under a lock. */
    public String publish() {
        return manifest(3);
    }

    /** The Deployment of the group {@code orders}. The README has only its command, so this is its file. */
    public String orders() {
        return Examples.text("readme/group.yaml", text -> text);
    }

    private String manifest(int index) {
        return manifests.get(index).replace("registry.example.com/server:1.0", NGINX)
                .replace("containers:", Nginx.VOLUMES + "\n      containers:")
                .replace("registry.example.com/tools:1.0", Stage.sidecarImage())
                .replace("./publish.sh", "synodctl, kv, put, published, \"yes\"");
    }
}
