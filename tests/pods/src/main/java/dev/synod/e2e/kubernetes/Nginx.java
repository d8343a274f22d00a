package dev.synod.e2e.kubernetes;

/** The parts of a manifest that run the nginx of this machine on port 8080. */
public final class Nginx {
    /** The image, which {@code tests/pods/image/debian} builds. */
    public static final String IMAGE = "synod.e2e/nginx:1";
    /** The fields of a container besides its name and its image, in the flow style of YAML. */
    public static final String CONTAINER = """
            command: [nginx, -e, stderr, -c, /etc/nginx/nginx.conf], \
            volumeMounts: [{name: nginx, mountPath: /etc/nginx}, {name: tmp, mountPath: /tmp}]""";
    /** The field {@code volumes} of the pod. */
    public static final String VOLUMES =
            "volumes: [{name: nginx, configMap: {name: nginx}}, {name: tmp, emptyDir: {}}]";
    /** The arguments of kubectl that create the ConfigMap, with a {@link #configuration} as input. */
    public static final String CREATE = "create configmap nginx --from-file=nginx.conf=/dev/stdin";

    private Nginx() {}

    /** The file {@code nginx.conf} for a server with these blocks. */
    public static String configuration(String locations) {
        return """
                daemon off; pid /tmp/pid; events {}
                http {
                  client_body_temp_path /tmp/a; proxy_temp_path /tmp/b; fastcgi_temp_path /tmp/c;
                  uwsgi_temp_path /tmp/d; scgi_temp_path /tmp/e; access_log off;
                  server { listen 8080; %s }
                }
                """.formatted(locations);
    }
}
