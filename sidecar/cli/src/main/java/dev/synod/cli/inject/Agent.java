package dev.synod.cli.inject;

import java.util.ArrayList;
import java.util.List;

/**
 * The agent as a container of a pod.
 *
 * @param cluster the cluster that the agent forwards to
 * @param voters the number of voters of the cluster
 * @param peersPort the peer port of its members
 * @param image the image of the sidecar
 * @param secret the Secret with the certificate of the client
 * @param zookeeper the port of ZooKeeper's protocol; 0 for none
 */
record Agent(String cluster, int voters, int peersPort, String image, String secret, int zookeeper) {
    static final String NAME = "synod";

    /** An environment variable for each container of the application. */
    static final String ENDPOINT = """
            name: SYNOD_ENDPOINT
            value: 127.0.0.1:7400
            """;

    /** Another one, with the connection string for clients of ZooKeeper; empty if there is none. */
    String connectionString() {
        return zookeeper == 0
                ? ""
                : """
                        name: SYNOD_ZOOKEEPER
                        value: 127.0.0.1:%d
                        """.formatted(zookeeper);
    }

    String container() {
        List<String> members = new ArrayList<>();
        for (int i = 0; i < voters; i++) {
            members.add(cluster + "-" + i + "." + cluster + "-peers:" + peersPort);
        }
        return """
                name: synod
                image: "%s"
                restartPolicy: Always
                args:
                - --form=agent
                - "--cluster-name=%s"
                - "--members=%s"
                - --tls-cert=/etc/synod/tls/tls.crt
                - --tls-key=/etc/synod/tls/tls.key
                - --tls-ca=/etc/synod/tls/ca.crt%s
                env:
                - name: SYNOD_MEMBER_NAME
                  valueFrom:
                    fieldRef:
                      fieldPath: metadata.name
                ports:
                - name: synod-probes
                  containerPort: 7403
                startupProbe:
                  httpGet:
                    path: /healthz/started
                    port: 7403
                  periodSeconds: 1
                  failureThreshold: 3600
                livenessProbe:
                  httpGet:
                    path: /healthz/live
                    port: 7403
                resources:
                  requests:
                    cpu: 100m
                    memory: 128Mi
                  limits:
                    memory: 256Mi
                securityContext:
                  runAsNonRoot: true
                  allowPrivilegeEscalation: false
                  readOnlyRootFilesystem: true
                  capabilities:
                    drop:
                    - ALL
                  seccompProfile:
                    type: RuntimeDefault
                volumeMounts:
                - name: synod-tls
                  mountPath: /etc/synod/tls
                  readOnly: true
                """.formatted(image, cluster, String.join(",", members),
                zookeeper == 0 ? "" : "\n- --listen-zookeeper=localhost:" + zookeeper);
    }

    String volume() {
        return """
                name: synod-tls
                secret:
                  secretName: "%s"
                """.formatted(secret);
    }
}
