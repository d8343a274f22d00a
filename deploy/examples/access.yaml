# Applications with different rights. The containers web and worker run beside each member: web can read the keys below
# config/, and worker can also write them, and hold locks below jobs/. The Deployment reports has an agent with its own
# name, which can read everything. Requests that no rule allows are denied. synodctl in the container synod may
# always do everything. Here, synodctl acts as the applications:
#
#   kubectl exec shop-0 -c worker -- synodctl kv put config/color blue
#   kubectl exec shop-0 -c web -- synodctl kv get config/color
#   kubectl exec shop-0 -c web -- synodctl kv put config/color red     # the client container:web may not write …
#   kubectl exec deployment/reports -c app -- synodctl kv get config/color
apiVersion: synod.dev/v1alpha1
kind: CoordinationCluster
metadata:
  name: shop
spec:
  voters:
    replicas: 3
  access:
    rules:
      - clients: ["container:web"]
        verbs: [read]
        prefixes: [config/]
      - clients: ["container:worker"]
        verbs: [read, write]
        prefixes: [config/]
      - clients: ["container:worker"]
        verbs: [read, hold]
        prefixes: [jobs/]
      - clients: ["agent:reports"]
        verbs: [read]
  template:
    spec:
      securityContext:
        runAsNonRoot: true
        seccompProfile:
          type: RuntimeDefault
      initContainers:
        # The pods of members start before there is a quorum. Applications that wait for the cluster do not need this.
        - name: quorum
          image: synod/sidecar:0.12.0-SNAPSHOT
          command: [synodctl, wait, --for=leader, --timeout=10m]
          resources:
            requests:
              cpu: 50m
              memory: 64Mi
            limits:
              memory: 256Mi
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities:
              drop: [ALL]
      containers:
        - name: web
          image: synod/sidecar:0.12.0-SNAPSHOT
          command: [synodctl, kv, watch, config/, --prefix]
          resources:
            requests:
              cpu: 50m
              memory: 64Mi
            limits:
              memory: 256Mi
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities:
              drop: [ALL]
        - name: worker
          image: synod/sidecar:0.12.0-SNAPSHOT
          command: [synodctl, election, run, jobs/publish, --again, --]
          args: [synodctl, kv, watch, config/, --prefix]
          resources:
            requests:
              cpu: 50m
              memory: 64Mi
            limits:
              memory: 256Mi
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities:
              drop: [ALL]
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: reports
spec:
  replicas: 1
  selector:
    matchLabels:
      app: reports
  template:
    metadata:
      labels:
        app: reports
        synod.dev/agent-of: shop
      annotations:
        consul.hashicorp.com/transparent-proxy-exclude-inbound-ports: "7403"
    spec:
      initContainers:
        # Added by synodctl inject --cluster shop --agent reports, with the Secret of this agent.
        - name: synod
          image: synod/sidecar:0.12.0-SNAPSHOT
          restartPolicy: Always
          args:
            - --form=agent
            - --cluster-name=shop
            - --members=shop-0.shop-peers:7401,shop-1.shop-peers:7401,shop-2.shop-peers:7401
            - --tls-cert=/etc/synod/tls/tls.crt
            - --tls-key=/etc/synod/tls/tls.key
            - --tls-ca=/etc/synod/tls/ca.crt
          envFrom:
            - configMapRef:
                name: shop-synod-namespace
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
            secretName: shop-client-reports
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
          command: [synodctl, kv, watch, config/, --prefix]
          envFrom:
            - configMapRef:
                name: shop-synod-namespace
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
