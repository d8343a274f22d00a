{{- if .Values.crds.create }}
{{- range list "coordinationclusters" "coordinationbindings" }}
{{- $crd := $.Files.Get (printf "files/%s.synod.dev-v1.yml" .) | fromYaml }}
{{- $_ := set $crd.metadata "labels" (include "synod.labels" $ | fromYaml) }}
{{- /* If a definition were deleted, all its objects would be deleted with it. Argo CD prunes in spite of Helm's annotation. */}}
{{- $kept := dict "helm.sh/resource-policy" "keep" "argocd.argoproj.io/sync-options" "Prune=false" }}
{{- $_ := set $crd.metadata "annotations" $kept }}
---
{{ toYaml $crd }}
{{- end }}
{{- end }}
