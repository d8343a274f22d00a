# An unchanged nginx with one active pod and two standbys (docs/use/leader-service.md). Each answers with the name of
# its pod. This uses the binding in billing.yaml.
#
#   kubectl -n billing get pods -L synod.dev/leader
#   curl http://web.billing     # from a pod
apiVersion: v1
kind: Service
metadata:
  name: web
  namespace: billing
spec:
  selector:
    app: web
    synod.dev/leader: "true"
  publishNotReadyAddresses: true # the previous leader passes clients on until the label has moved
  ports:
    - port: 80
      targetPort: synod-route # 8080 would bypass the agent
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: web
  namespace: billing
spec:
  replicas: 3
  minReadySeconds: 3 # a rollout continues only after the new pod has joined the election
  selector:
    matchLabels:
      app: web
  template:
    metadata:
      labels:
        app: web
        synod.dev/inject: shared
      annotations:
        synod.dev/election: billing/web
        synod.dev/leader-port: "8080"
        synod.dev/leader-route: "true"
        synod.dev/leader-check: /healthz
    spec:
      securityContext:
        runAsNonRoot: true
        seccompProfile:
          type: RuntimeDefault
      containers:
        - name: app
          image: nginxinc/nginx-unprivileged:1.28
          command: [nginx, -c, /config/nginx.conf]
          lifecycle:
            preStop: # longer than the drain of 3 s
              exec: {command: [sleep, "5"]}
          volumeMounts:
            - {name: config, mountPath: /config}
            - {name: tmp, mountPath: /tmp}
          resources:
            requests:
              cpu: 10m
              memory: 16Mi
            limits:
              memory: 64Mi
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities:
              drop: [ALL]
      volumes:
        - {name: config, configMap: {name: web}}
        - {name: tmp, emptyDir: {}}
---
apiVersion: v1
kind: ConfigMap
metadata:
  name: web
  namespace: billing
data:
  nginx.conf: |
    daemon off;
    pid /tmp/nginx.pid;
    error_log stderr;
    events {}
    http {
      access_log /dev/stdout;
      client_body_temp_path /tmp/body;
      proxy_temp_path /tmp/proxy;
      fastcgi_temp_path /tmp/fastcgi;
      uwsgi_temp_path /tmp/uwsgi;
      scgi_temp_path /tmp/scgi;
      server {
        listen 8080;
        location / { return 200 "$hostname\n"; }
        location /healthz { access_log off; return 204; }
      }
    }
