{{- $name := include "quorlite.name" . }}
{{- $replicas := int .Values.replicas }}
{{- if or (lt $replicas 1) (gt $replicas 7) }}
{{- fail (printf "replicas must be 1 to 7, not %v" .Values.replicas) }}
{{- end }}
{{- with lookup "apps/v1" "StatefulSet" .Release.Namespace $name }}
{{- $running := int .spec.replicas }}
{{- if le (mul 2 $replicas) $running }}
{{- fail (printf "cannot scale from %d to %d replicas: the remaining members would have no quorum to remove the others; keep more than half" $running $replicas) }}
{{- end }}
{{- end }}
# The members read the number from this file, so scaling restarts no pod.
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ $name }}-replicas
  labels: {{- include "quorlite.selector" . | nindent 4 }}
data:
  replicas: {{ $replicas | quote }}
