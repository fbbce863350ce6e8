{{/* The protocol that tls and auth ask for. */}}
{{- define "kraftsharp.protocol" -}}
{{ if .Values.auth.secret }}SASL_{{ end }}{{ if .Values.tls.secret }}SSL{{ else }}PLAINTEXT{{ end }}
{{- end }}

{{/* The protocols that the pods accept, with commas. They call each other with the first. */}}
{{- define "kraftsharp.protocols" -}}
{{- $new := include "kraftsharp.protocol" . }}
{{- $old := .Values.transition.from }}
{{- index (list (list $new) (list $old $new) (list $new $old)) (int .Values.transition.step) | join "," }}
{{- end }}

{{/* The brokers' port for a protocol; the controllers have the next. So two protocols can run side by side. */}}
{{- define "kraftsharp.port" -}}
{{ get (dict "PLAINTEXT" 9092 "SSL" 9094 "SASL_PLAINTEXT" 9096 "SASL_SSL" 9098) . }}
{{- end }}

{{/* The end of a port's name for a protocol. */}}
{{- define "kraftsharp.suffix" -}}
{{ get (dict "SSL" "-tls" "SASL_PLAINTEXT" "-sasl" "SASL_SSL" "-sasl-tls") . }}
{{- end }}

{{- define "kraftsharp.scheme" }}http{{ if .Values.tls.secret }}s{{ end }}{{ end }}
{{- define "kraftsharp.secret" }}{{ .Values.secret | default (include "kraftsharp.fullname" .) | quote }}{{ end }}
