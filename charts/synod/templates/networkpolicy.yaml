{{- if .Values.networkPolicy.enabled }}
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: {{ include "synod.operator" . }}
  namespace: {{ .Release.Namespace }}
  labels:
    {{- include "synod.labels" . | nindent 4 }}
spec:
  podSelector:
    matchLabels:
      {{- include "synod.selector" . | nindent 6 }}
  # Outgoing connections are not restricted, because the chart does not know the address of the API server.
  policyTypes: [Ingress]
  ingress:
    - ports:
        - port: probes
          protocol: TCP
      {{- with .Values.networkPolicy.from }}
      from:
        {{- toYaml . | nindent 8 }}
      {{- end }}
    {{- if include "synod.webhook.enabled" . }}
    # Open to all by default, for the same reason.
    - ports:
        - port: webhook
          protocol: TCP
      {{- with .Values.networkPolicy.webhookFrom }}
      from:
        {{- toYaml . | nindent 8 }}
      {{- end }}
    {{- end }}
{{- end }}
