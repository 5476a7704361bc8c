{{/* helm upgrade --reuse-values omits the values that an older chart lacks, so each newer value may be missing. */}}
{{- define "quorlite.name" -}}
{{ .Values.fullnameOverride | default .Release.Name }}
{{- end }}

{{- define "quorlite.selector" -}}
app.kubernetes.io/name: {{ .Values.nameOverride | default "quorlite" | quote }}
app.kubernetes.io/instance: {{ .Release.Name | quote }}
{{- end }}

{{- define "quorlite.scheme" -}}
{{ if .Values.tls.secretName }}https{{ else }}http{{ end }}
{{- end }}

{{/* The DNS domain of the pods. */}}
{{- define "quorlite.peers" -}}
{{ include "quorlite.name" . }}-peers.{{ .Release.Namespace }}.svc.{{ .Values.clusterDomain }}
{{- end }}

{{- define "quorlite.serviceAccount" -}}
{{- with .Values.serviceAccount }}{{ .name | default (ternary "" (include "quorlite.name" $) (empty .create)) }}{{ end }}
{{- end }}

{{/* Takes a list of two maps, and returns the first with the fields of the second, as JSON. */}}
{{- define "quorlite.override" -}}
{{- $result := first . }}
{{- range $field, $value := last . }}{{ $_ := set $result $field $value }}{{ end }}
{{- toJson $result }}
{{- end }}
