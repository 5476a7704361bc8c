{{- define "quorlite.selector" -}}
app.kubernetes.io/name: quorlite
app.kubernetes.io/instance: {{ .Release.Name | quote }}
{{- end }}

{{- define "quorlite.scheme" -}}
{{ if .Values.tls.secretName }}https{{ else }}http{{ end }}
{{- end }}

{{/* The DNS domain of the pods. */}}
{{- define "quorlite.peers" -}}
{{ .Release.Name }}-peers.{{ .Release.Namespace }}.svc.{{ .Values.clusterDomain }}
{{- end }}
