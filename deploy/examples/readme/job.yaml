# Three replicas of nginx, one of which gets a POST every night. This uses the cluster in cluster.yaml.
#
#   kubectl synod job trigger report --wait     # runs it now
#   kubectl synod job show report
apiVersion: apps/v1
kind: Deployment
metadata: {name: shop}
spec:
  replicas: 3
  selector: {matchLabels: {app: shop}}
  template:
    metadata:
      labels: {app: shop, synod.dev/inject: shared}
      annotations:
        synod.dev/jobs: report schedule="0 3 * * *" port=8080 path=/jobs/report
    spec:
      terminationGracePeriodSeconds: 630 # a rollout waits for a run
      volumes: [{name: nginx, configMap: {name: shop}}, {name: tmp, emptyDir: {}}]
      containers:
        - {name: app, image: "nginxinc/nginx-unprivileged:1.28",
           # nginx cannot read variables. Without this one, it does not start.
           command: [sh, -c, 'sed "s/SECRET/${SYNOD_JOB_SECRET:?}/" /etc/nginx/nginx.conf >/tmp/nginx.conf &&
                              exec nginx -e stderr -c /tmp/nginx.conf'],
           volumeMounts: [{name: nginx, mountPath: /etc/nginx}, {name: tmp, mountPath: /tmp}],
           resources: {requests: {cpu: 100m}}}
---
apiVersion: v1
kind: ConfigMap
metadata: {name: shop}
data:
  nginx.conf: |
    daemon off; pid /tmp/pid; events {}
    http {
      client_body_temp_path /tmp/a; proxy_temp_path /tmp/b; fastcgi_temp_path /tmp/c;
      uwsgi_temp_path /tmp/d; scgi_temp_path /tmp/e; access_log off;
      server {
        listen 8080;
        location / { return 200 "$hostname\n"; }
        location /jobs/ {
          if ($http_synod_secret != "SECRET") { return 403; } # only the agent of this pod knows it
          return 200 "done\n";
        }
      }
    }
