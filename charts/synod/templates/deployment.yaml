apiVersion: apps/v1
kind: Deployment
metadata:
  name: {{ include "synod.operator" . }}
  namespace: {{ .Release.Namespace }}
  labels:
    {{- include "synod.labels" . | nindent 4 }}
spec:
  replicas: {{ .Values.replicas }}
  selector:
    matchLabels:
      {{- include "synod.selector" . | nindent 6 }}
  template:
    metadata:
      labels:
        {{- include "synod.labelsWith" (list . (.Values.podLabels | default dict)) | nindent 8 }}
      {{- with .Values.podAnnotations }}
      annotations:
        {{- toYaml . | nindent 8 }}
      {{- end }}
    spec:
      serviceAccountName: {{ include "synod.serviceAccount" . }}
      automountServiceAccountToken: true
      # Otherwise, variables of a Service called synod-operator-something would be read as settings.
      enableServiceLinks: false
      {{- with .Values.imagePullSecrets }}
      imagePullSecrets:
        {{- range . }}
        - name: {{ . }}
        {{- end }}
      {{- end }}
      {{- with .Values.priorityClassName | default (include "synod.priorityClass" .) }}
      priorityClassName: {{ . }}
      {{- end }}
      securityContext:
        runAsNonRoot: true
        {{- if .Values.fixedUser }}
        runAsUser: 65532
        runAsGroup: 65532
        {{- end }}
        seccompProfile:
          type: RuntimeDefault
      containers:
        - name: operator
          image: {{ include "synod.operatorImage" . | quote }}
          imagePullPolicy: {{ include "synod.pullPolicy" . }}
          env:
            - name: SYNOD_OPERATOR_NAMESPACE
              valueFrom:
                fieldRef:
                  fieldPath: metadata.namespace
            - name: SYNOD_OPERATOR_POD
              valueFrom:
                fieldRef:
                  fieldPath: metadata.name
            - name: SYNOD_OPERATOR_POD_LABELS
              value: {{ include "synod.podLabels" . | quote }}
            {{- with .Values.watch.namespaces }}
            - name: SYNOD_OPERATOR_WATCH_NAMESPACES
              value: {{ join "," . | quote }}
            {{- end }}
            - name: SYNOD_OPERATOR_SIDECAR_IMAGE
              value: {{ include "synod.sidecarImage" . | quote }}
            - name: SYNOD_OPERATOR_LEASE
              value: {{ include "synod.operator" . }}
            - name: SYNOD_OPERATOR_LISTEN
              value: 0.0.0.0:8080
            - name: SYNOD_OPERATOR_LOG_LEVEL
              value: {{ .Values.logLevel }}
            - name: SYNOD_METRICS_SECRET
              value: {{ include "synod.operator" . }}-metrics
            {{- if not (has .Values.image.pullPolicy (list "Always" "IfNotPresent")) }}
            - name: SYNOD_PULL_WITHOUT_REGISTRY
              value: "false"
            {{- end }}
            {{- with include "synod.priorityClass" . }}
            - name: SYNOD_PRIORITY_CLASS
              value: {{ . | quote }}
            {{- end }}
            {{- if not .Values.fixedUser }}
            - name: SYNOD_OPERATOR_FIXED_USER
              value: "false"
            {{- end }}
            {{- if include "synod.webhook.enabled" . }}
            - name: SYNOD_WEBHOOK_CONFIGURATION
              value: {{ include "synod.webhook" . }}
            - name: SYNOD_WEBHOOK_LISTEN
              value: 0.0.0.0:{{ .Values.webhook.port }}
            {{- end }}
          ports:
            - name: probes
              containerPort: 8080
            {{- if include "synod.webhook.enabled" . }}
            - name: webhook
              containerPort: {{ .Values.webhook.port }}
            {{- end }}
          startupProbe:
            httpGet:
              path: /healthz/live
              port: probes
            periodSeconds: 1
            failureThreshold: 300
          livenessProbe:
            httpGet:
              path: /healthz/live
              port: probes
            periodSeconds: 10
            timeoutSeconds: 3
          readinessProbe:
            httpGet:
              path: /healthz/ready
              port: probes
            periodSeconds: 5
            timeoutSeconds: 3
          resources:
            {{- toYaml .Values.resources | nindent 12 }}
          terminationMessagePolicy: FallbackToLogsOnError
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities:
              drop: [ALL]
      {{- with .Values.nodeSelector }}
      nodeSelector:
        {{- toYaml . | nindent 8 }}
      {{- end }}
      {{- with .Values.tolerations }}
      tolerations:
        {{- toYaml . | nindent 8 }}
      {{- end }}
      affinity:
        {{- if .Values.affinity }}
        {{- toYaml .Values.affinity | nindent 8 }}
        {{- else }}
        podAntiAffinity:
          preferredDuringSchedulingIgnoredDuringExecution:
            - weight: 100
              podAffinityTerm:
                topologyKey: kubernetes.io/hostname
                labelSelector:
                  matchLabels:
                    {{- include "synod.selector" . | nindent 20 }}
        {{- end }}
      topologySpreadConstraints:
        {{- if .Values.topologySpreadConstraints }}
        {{- toYaml .Values.topologySpreadConstraints | nindent 8 }}
        {{- else }}
        - maxSkew: 1
          topologyKey: topology.kubernetes.io/zone
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels:
              {{- include "synod.selector" . | nindent 14 }}
        {{- end }}
