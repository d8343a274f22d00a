# The operator writes the token for the metrics with names into this Secret. It has no data here, so that the token
# stays the same when the chart is rendered and applied again.
apiVersion: v1
kind: Secret
metadata:
  name: {{ include "synod.operator" . }}-metrics
  namespace: {{ .Release.Namespace }}
  labels:
    {{- include "synod.labels" . | nindent 4 }}
type: Opaque
