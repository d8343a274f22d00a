# A CronJob whose runs never overlap. Kubernetes does not guarantee this with concurrencyPolicy, but a lock does. A run
# that finds the lock held exits with status 75. This uses the cluster in minimal.yaml.
#
#   kubectl create job --from=cronjob/nightly nightly-now
apiVersion: batch/v1
kind: CronJob
metadata:
  name: nightly
spec:
  schedule: "0 3 * * *"
  concurrencyPolicy: Forbid
  jobTemplate:
    spec:
      backoffLimit: 0
      # A run that hangs would prevent all later ones.
      activeDeadlineSeconds: 3600
      template:
        metadata:
          labels:
            app: nightly
            synod.dev/agent-of: minimal
          annotations:
            consul.hashicorp.com/transparent-proxy-exclude-inbound-ports: "7403"
        spec:
          restartPolicy: Never
          initContainers:
            # Added by synodctl inject --cluster minimal. The agent starts before the application and ends after it.
            - name: synod
              image: synod/sidecar:0.12.0-SNAPSHOT
              restartPolicy: Always
              args:
                - --form=agent
                - --cluster-name=minimal
                - --members=minimal-0.minimal-peers:7401,minimal-1.minimal-peers:7401,minimal-2.minimal-peers:7401
                - --tls-cert=/etc/synod/tls/tls.crt
                - --tls-key=/etc/synod/tls/tls.key
                - --tls-ca=/etc/synod/tls/ca.crt
              envFrom:
                - configMapRef:
                    name: minimal-synod-namespace
              env:
                - name: SYNOD_MEMBER_NAME
                  valueFrom:
                    fieldRef:
                      fieldPath: metadata.name
                - name: SYNOD_STARTED_FILE
                  value: /dev/shm/synod-$(SYNOD_MEMBER_NAME)
                - name: SYNOD_POD_NAMESPACE
                  valueFrom:
                    fieldRef:
                      fieldPath: metadata.namespace
                - name: SYNOD_POD_FILES
                  value: /etc/synod/pod
              ports:
                - name: synod-probes
                  containerPort: 7403
              startupProbe:
                httpGet:
                  path: /healthz/ready?or=started
                  port: 7403
                periodSeconds: 1
                failureThreshold: 3600
              livenessProbe:
                httpGet:
                  path: /healthz/live
                  port: 7403
                timeoutSeconds: 10
              resources:
                requests:
                  cpu: 20m
                  memory: 64Mi
                limits:
                  memory: 256Mi
              securityContext:
                runAsNonRoot: true
                allowPrivilegeEscalation: false
                readOnlyRootFilesystem: true
                capabilities:
                  drop: [ALL]
                seccompProfile:
                  type: RuntimeDefault
              volumeMounts:
                - name: synod-tls
                  mountPath: /etc/synod/tls
                  readOnly: true
                - name: synod-pod
                  mountPath: /etc/synod/pod
                  readOnly: true
          volumes:
            - name: synod-tls
              secret:
                secretName: minimal-client
            - name: synod-pod
              downwardAPI:
                items:
                  - path: candidate
                    fieldRef:
                      fieldPath: metadata.labels['synod.dev/agent-of']
                  - path: not-ready
                    fieldRef:
                      fieldPath: metadata.annotations['synod.dev/not-ready']
                  - path: pod-template-hash
                    fieldRef:
                      fieldPath: metadata.labels['pod-template-hash']
                  - path: controller-revision-hash
                    fieldRef:
                      fieldPath: metadata.labels['controller-revision-hash']
                  - path: rollouts-pod-template-hash
                    fieldRef:
                      fieldPath: metadata.labels['rollouts-pod-template-hash']
          containers:
            - name: app
              image: synod/sidecar:0.12.0-SNAPSHOT # replace this by the image of your application
              command: [synodctl, lock, run, nightly, --wait, 0s, --]
              args: [synodctl, kv, put, nightly/done, "yes"]
              envFrom:
                - configMapRef:
                    name: minimal-synod-namespace
              env:
                - name: SYNOD_ENDPOINT
                  value: 127.0.0.1:7400
                - name: SYNOD_HTTP_ENDPOINT
                  value: 127.0.0.1:7404
              resources:
                requests:
                  cpu: 50m
                  memory: 64Mi
                limits:
                  memory: 256Mi
              securityContext:
                runAsNonRoot: true
                allowPrivilegeEscalation: false
                readOnlyRootFilesystem: true
                capabilities:
                  drop: [ALL]
                seccompProfile:
                  type: RuntimeDefault
