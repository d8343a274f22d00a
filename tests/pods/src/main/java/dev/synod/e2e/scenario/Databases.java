package dev.synod.e2e.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import dev.synod.e2e.kubernetes.Terminal;
import dev.synod.e2e.kubernetes.Waiting;
import java.time.Duration;
import java.util.List;

/**
 * Debian's MariaDB and PostgreSQL with their default settings, and the example with Redis, each behind a
 * Service for its leader in the namespace billing.
 */
final class Databases {
    static final List<String> ALL = List.of("mariadb", "postgres", "redis");

    private static final String KUBECTL = "kubectl -n billing ";
    private static final String IMAGE = "synod.e2e/databases:1";
    private static final Duration PATIENCE = Duration.ofMinutes(2);
    private static final String MARIADB = """
            options="--no-defaults --datadir=/data --tmpdir=/data --socket=/data/socket"
            cd /usr/share/mysql
            { printf '%s;\\n' 'create database mysql' 'use mysql' 'set @auth_root_socket=NULL'
              cat mysql_system_tables.sql mysql_system_tables_data.sql; } | mariadbd $options --bootstrap
            echo "create user if not exists app;" >/data/init.sql
            exec mariadbd $options --init-file=/data/init.sql
            """;
    private static final String POSTGRES = """
            initdb --no-sync -D /data/db && echo 'host all all all trust' >>/data/db/pg_hba.conf
            exec postgres -D /data/db -h 0.0.0.0 -k /data
            """;
    private static final String OBJECTS =
            """
                    apiVersion: v1
                    kind: Service
                    metadata: {name: %1$s}
                    spec:
                      selector: {app: %1$s, synod.dev/leader: "true"}
                      ports: [{port: %2$s, targetPort: synod-route}]
                    ---
                    apiVersion: apps/v1
                    kind: Deployment
                    metadata: {name: %1$s}
                    spec:
                      replicas: 2
                      selector: {matchLabels: {app: %1$s}}
                      template:
                        metadata:
                          labels: {app: %1$s, synod.dev/inject: shared}
                          annotations:
                            synod.dev/election: billing/%1$s
                            synod.dev/leader-port: "%2$s"
                            synod.dev/leader-route: "true"
                        spec:
                          volumes: [{name: data, emptyDir: {}}]
                          containers:
                            - name: app
                              image: %3$s
                              imagePullPolicy: Never
                              volumeMounts: [{name: data, mountPath: /data}]
                              command: [sh, -c]
                              args:
                                - |
                    %4$s""";

    private final Terminal terminal;

    Databases(Terminal terminal) {
        this.terminal = terminal;
    }

    /** Creates all three, and waits until each has a leader. */
    void create() {
        for (String objects : List.of(OBJECTS.formatted("mariadb", 3_306, IMAGE, MARIADB.indent(14)),
                OBJECTS.formatted("postgres", 5_432, IMAGE, POSTGRES.indent(14)))) {
            terminal.type(KUBECTL + "apply -f - <<'END'\n" + objects + "END");
        }
        terminal.type(
                "sed 's|image: .*|image: %s|' deploy/examples/teams/leader-redis.yaml | kubectl apply -f -"
                        .formatted(IMAGE));
        for (String name : ALL) {
            terminal.type(KUBECTL + "rollout status --timeout=5m deployment/" + name);
            awaitLeaderOtherThan(name, "");
        }
    }

    /** Returns the pod with the label, as soon as that is another one. */
    String awaitLeaderOtherThan(String name, String pod) {
        Waiting.until("a new leader of " + name, PATIENCE,
                () -> pods(name, "synod.dev/leader").size() == 1 && !leader(name).equals(pod), this::state);
        return leader(name);
    }

    String leader(String name) {
        return pods(name, "synod.dev/leader").getFirst();
    }

    List<String> pods(String name, String selector) {
        return terminal.run(KUBECTL + "get pods -o name -l app=%s,%s".formatted(name, selector)).out().lines()
                .map(line -> line.substring("pod/".length())).toList();
    }

    /** Waits until a client in a pod gets this answer. */
    void awaitAnswer(String pod, String command, String answer) {
        String line = KUBECTL + "exec %s -c app -- %s".formatted(pod, command);
        Waiting.until("the answer " + answer, PATIENCE, () -> terminal.run(line).out().strip().equals(answer),
                () -> terminal.run(line) + "\n" + state());
    }

    /** Deletes the leader, and asks its successor through the Service. */
    void assertStandbyServes(String name) {
        String first = leader(name);
        terminal.type(KUBECTL + "delete pod --wait=false " + first);
        String next = awaitLeaderOtherThan(name, first);
        awaitAnswer(next, switch (name) {
            case "mariadb" -> "mariadb --no-defaults -h mariadb -u app -N -e 'select 1'";
            case "postgres" -> "psql -h postgres -At -c 'select 1' postgres";
            default -> "redis-cli -h redis del written-before";
        }, "1");
        assertThat(terminal.type(KUBECTL + "logs -c app " + next).lines()).as("traces of the check")
                .filteredOn(line -> line.contains("Aborted connection")).hasSizeLessThan(5);
    }

    private String state() {
        return terminal.run(KUBECTL + "get pods -L synod.dev/leader").out();
    }

    void delete() {
        terminal.run(KUBECTL + "delete deployment,service --ignore-not-found " + String.join(" ", ALL));
    }
}
