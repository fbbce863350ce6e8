{{/*
Completes .Values in place, so each template begins with it. A section is missing if the user sets it to null, or if
'helm upgrade --reuse-values' keeps the defaults of an older chart.
*/}}
{{- define "kraftsharp.completeValues" }}
{{- range list "global" "config" "tls" "auth" "transition" "external" "rack" "provisioning" "podMonitor" "backup" "jobs" "check" }}
  {{- $_ := get $.Values . | default dict | set $.Values . }}
{{- end }}
{{- $_ := merge .Values.external (dict "type" "") }}
{{- include "kraftsharp.flatten" .Values.config }}
{{- end }}

{{/* Turns {a: {b: 1}} into {a.b: 1} in place, because --set takes the dots of a setting's name for nested maps. */}}
{{- define "kraftsharp.flatten" }}
{{- range $prefix, $inner := . }}{{ if kindIs "map" $inner }}
  {{- include "kraftsharp.flatten" $inner }}
  {{- range $key, $value := $inner }}{{ $_ := set $ (print $prefix "." $key) $value }}{{ end }}
  {{- $_ := unset $ $prefix }}
{{- end }}{{ end }}
{{- end }}

{{/* Merges a list of flat maps. A later entry replaces an earlier one, and a null removes it. */}}
{{- define "kraftsharp.merged" }}
{{- $all := dict }}
{{- range . }}{{ range $key, $value := . }}
  {{- if kindIs "invalid" $value }}{{ $_ := unset $all $key }}{{ else }}{{ $_ := set $all $key $value }}{{ end }}
{{- end }}{{ end }}
{{- toYaml $all }}
{{- end }}

{{/* Not empty if lookup reaches Kubernetes, which it does not under 'helm template'. Even an empty list has fields. */}}
{{- define "kraftsharp.isLive" }}{{ if lookup "apps/v1" "StatefulSet" .Release.Namespace "" }}true{{ end }}{{ end }}

{{- define "kraftsharp.isDependency" }}{{ if contains "/charts/" .Template.BasePath }}true{{ end }}{{ end }}

{{/* Takes a section, a setting's name and its value. Fails if Helm has rounded that value. */}}
{{- define "kraftsharp.requireExact" }}
{{- if and (kindIs "float64" (last .)) (gt (last .) 9e15) }}
  {{- fail (printf "%s: Helm rounds a number as large as that of %s. Put it in quotes." (first .) (index . 1)) }}
{{- end }}
{{- end }}
