---
apiVersion: "apps/v1"
kind: "StatefulSet"
metadata:
  labels:
    app.kubernetes.io/component: "coordination"
    app.kubernetes.io/instance: "orders"
    app.kubernetes.io/managed-by: "synod-operator"
    app.kubernetes.io/name: "synod"
    app.kubernetes.io/part-of: "orders"
    synod.dev/cluster: "orders"
  name: "orders"
  namespace: "shop"
  ownerReferences:
  - apiVersion: "synod.dev/v1alpha1"
    kind: "CoordinationCluster"
    blockOwnerDeletion: true
    controller: true
    name: "orders"
    uid: "5e1f1c1e-0000-4000-8000-000000000001"
spec:
  persistentVolumeClaimRetentionPolicy:
    whenDeleted: "Retain"
    whenScaled: "Retain"
  podManagementPolicy: "Parallel"
  replicas: 3
  revisionHistoryLimit: 10
  selector:
    matchLabels:
      synod.dev/cluster: "orders"
      synod.dev/set: "voter"
  serviceName: "orders-peers"
  template:
    metadata:
      annotations:
        note: "b"
        synod.dev/pod-hash: "1f0342ed8c690131"
        synod.dev/app-images: "app=app:1"
        consul.hashicorp.com/transparent-proxy-exclude-inbound-ports: "7403"
      labels:
        app.kubernetes.io/component: "coordination"
        app.kubernetes.io/instance: "orders"
        app.kubernetes.io/managed-by: "synod-operator"
        app.kubernetes.io/name: "synod"
        app.kubernetes.io/part-of: "orders"
        synod.dev/cluster: "orders"
        synod.dev/set: "voter"
        team: "a"
    spec:
      affinity:
        podAntiAffinity:
          preferredDuringSchedulingIgnoredDuringExecution:
          - podAffinityTerm:
              labelSelector:
                matchLabels:
                  synod.dev/cluster: "orders"
                  synod.dev/set: "voter"
              topologyKey: "kubernetes.io/hostname"
            weight: 100
      containers:
      - env:
        - name: "SYNOD_NAMESPACE"
          value: "mine"
        - name: "SYNOD_ENDPOINT"
          value: "127.0.0.1:7400"
        - name: "SYNOD_TOKEN_FILE"
          value: "/var/run/synod/token/token"
        - name: "SYNOD_HTTP_ENDPOINT"
          value: "127.0.0.1:7404"
        image: "app:1"
        name: "app"
        volumeMounts:
        - mountPath: "/var/run/synod/token"
          name: "synod-token"
          readOnly: true
      dnsPolicy: "ClusterFirst"
      enableServiceLinks: false
      initContainers:
      - args:
        - "--form=member"
        - "--cluster-name=orders"
        - "--volume=/var/lib/synod"
        - "--listen-native=127.0.0.1:7400"
        - "--listen-http=127.0.0.1:7404"
        - "--listen-peers=0.0.0.0:7401"
        - "--listen-admin=0.0.0.0:7402"
        - "--listen-probes=0.0.0.0:7403"
        - "--heartbeat=100ms"
        - "--election-timeout=1s"
        env:
        - name: "SYNOD_MEMBER_NAME"
          valueFrom:
            fieldRef:
              apiVersion: "v1"
              fieldPath: "metadata.name"
        - name: "SYNOD_TOKEN_FILE"
          value: "/var/run/synod/token/token"
        - name: "SYNOD_TLS_CERT"
          value: "/etc/synod/tls/tls.crt"
        - name: "SYNOD_TLS_KEY"
          value: "/etc/synod/tls/tls.key"
        - name: "SYNOD_TLS_CA"
          value: "/etc/synod/tls/ca.crt"
        - name: "SYNOD_TLS_SERVER_NAME"
          value: "orders-peers"
        - name: "SYNOD_ENDPOINT"
          value: "127.0.0.1:7400"
        - name: "SYNOD_ADMIN"
          value: "127.0.0.1:7402"
        - name: "SYNOD_UPGRADE_AFTER"
          value: "never"
        envFrom:
        - configMapRef:
            name: "orders-synod-namespace"
            optional: true
        image: "synod/sidecar:0.1.0"
        imagePullPolicy: "IfNotPresent"
        livenessProbe:
          failureThreshold: 3
          httpGet:
            path: "/healthz/live"
            port: 7403
            scheme: "HTTP"
          periodSeconds: 10
          successThreshold: 1
          timeoutSeconds: 10
        name: "synod"
        ports:
        - containerPort: 7401
          name: "synod-peers"
          protocol: "TCP"
        - containerPort: 7402
          name: "synod-admin"
          protocol: "TCP"
        - containerPort: 7403
          name: "synod-probes"
          protocol: "TCP"
        readinessProbe:
          failureThreshold: 1
          httpGet:
            path: "/healthz/ready"
            port: 7403
            scheme: "HTTP"
          periodSeconds: 5
          successThreshold: 1
          timeoutSeconds: 3
        resources:
          limits:
            memory: "288Mi"
          requests:
            cpu: "100m"
            memory: "128Mi"
        restartPolicy: "Always"
        securityContext:
          allowPrivilegeEscalation: false
          capabilities:
            drop:
            - "ALL"
          privileged: false
          readOnlyRootFilesystem: true
          runAsGroup: 65532
          runAsNonRoot: true
          runAsUser: 65532
          seccompProfile:
            type: "RuntimeDefault"
        startupProbe:
          failureThreshold: 300
          httpGet:
            path: "/healthz/started"
            port: 7403
            scheme: "HTTP"
          periodSeconds: 1
          successThreshold: 1
          timeoutSeconds: 3
        terminationMessagePath: "/dev/termination-log"
        terminationMessagePolicy: "FallbackToLogsOnError"
        volumeMounts:
        - mountPath: "/var/lib/synod"
          name: "synod"
        - mountPath: "/etc/synod/tls"
          name: "synod-tls"
          readOnly: true
        - mountPath: "/var/run/synod/token"
          name: "synod-token"
          readOnly: true
      - env:
        - name: "SYNOD_ENDPOINT"
          value: "127.0.0.1:7400"
        - name: "SYNOD_NAMESPACE"
          value: "default"
        - name: "SYNOD_TOKEN_FILE"
          value: "/var/run/synod/token/token"
        - name: "SYNOD_HTTP_ENDPOINT"
          value: "127.0.0.1:7404"
        image: "app:1"
        name: "migrate"
        volumeMounts:
        - mountPath: "/var/run/synod/token"
          name: "synod-token"
          readOnly: true
      restartPolicy: "Always"
      schedulerName: "default-scheduler"
      securityContext:
        fsGroup: 65532
        fsGroupChangePolicy: "OnRootMismatch"
      serviceAccountName: "orders"
      terminationGracePeriodSeconds: 30
      topologySpreadConstraints:
      - labelSelector:
          matchLabels:
            synod.dev/cluster: "orders"
            synod.dev/set: "voter"
        maxSkew: 1
        topologyKey: "topology.kubernetes.io/zone"
        whenUnsatisfiable: "ScheduleAnyway"
      volumes:
      - emptyDir: {}
        name: "scratch"
      - name: "synod-tls"
        secret:
          defaultMode: 288
          secretName: "orders-member-tls"
      - name: "synod-token"
        secret:
          defaultMode: 288
          secretName: "orders-token"
  updateStrategy:
    type: "OnDelete"
  volumeClaimTemplates:
  - apiVersion: "v1"
    kind: "PersistentVolumeClaim"
    metadata:
      labels:
        synod.dev/cluster: "orders"
        synod.dev/owner-uid: "5e1f1c1e-0000-4000-8000-000000000001"
        synod.dev/set: "voter"
      name: "synod"
    spec:
      accessModes:
      - "ReadWriteOnce"
      resources:
        requests:
          storage: "1Gi"
      volumeMode: "Filesystem"
