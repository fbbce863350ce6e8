{{/* A quantity as a plain number. */}}
{{- define "kraftsharp.amount" }}
  {{- $units := dict "" 1 "m" 1e-3 "k" 1e3 "M" 1e6 "G" 1e9 "T" 1e12 "P" 1e15 "E" 1e18 "Ki" 0x1p10 "Mi" 0x1p20 "Gi" 0x1p30 "Ti" 0x1p40 "Pi" 0x1p50 "Ei" 0x1p60 }}
  {{- $unit := toString . | regexFind "[A-Za-z]*$" }}
  {{- toString . | trimSuffix $unit | mulf (get $units $unit) }}
{{- end }}

{{/* Takes two quantities. Not empty if the first is larger. */}}
{{- define "kraftsharp.exceeds" }}
{{- if gt (include "kraftsharp.amount" (first .) | float64) (include "kraftsharp.amount" (last .) | float64) }}true{{ end }}
{{- end }}

{{/* Helm drops a null only where the chart has a default, and Kubernetes would read the others as 0. */}}
{{- define "kraftsharp.resources" -}}
limits: {{- include "kraftsharp.merged" (list (default dict .).limits) | nindent 2 }}
requests: {{- include "kraftsharp.merged" (list (default dict .).requests) | nindent 2 }}
{{- end }}

{{/*
Takes the root and the resources of a pod that is no node, and adapts them so that a namespace which admits the nodes
admits that pod. A quota refuses a pod without an amount that it counts, so the nodes' amounts fill the gaps. If a
LimitRange would refuse the result, the pod gets the nodes' resources.
*/}}
{{- define "kraftsharp.admittedResources" }}
{{- $nodes := include "kraftsharp.resources" (first .).Values.resources | fromYaml }}
{{- $own := include "kraftsharp.resources" (last .) | fromYaml }}
{{- range $kind := list "cpu" "memory" "ephemeral-storage" }}{{ if not (hasKey $own.limits $kind) }}
  {{- $_ := merge $own.requests (pick $nodes.requests $kind) }}
  {{- with get $nodes.limits $kind }}
    {{- $request := dig $kind 0 $own.requests }}
    {{- $_ := include "kraftsharp.exceeds" (list $request .) | empty | ternary . $request | set $own.limits $kind }}
  {{- end }}
{{- end }}{{ end }}
{{- include "kraftsharp.breaksLimitRange" (list (first .) $own) | empty | ternary $own $nodes | toYaml }}
{{- end }}

{{/* Takes the root and resources. Not empty if a LimitRange refuses them. */}}
{{- define "kraftsharp.breaksLimitRange" }}
{{- $root := first . }}{{ $own := last . }}
{{- if not $root.Values.jobs.resources }}
{{- range (lookup "v1" "LimitRange" $root.Release.Namespace "").items }}{{ range $rule := .spec.limits }}
  {{- range $kind, $request := $own.requests }}
    {{- $limit := get $own.limits $kind | default (dig "default" $kind $request $rule) }}
    {{- include "kraftsharp.exceeds" (list (dig "min" $kind 0 $rule) $request) }}
    {{- include "kraftsharp.exceeds" (list $request $limit) }}
    {{- include "kraftsharp.exceeds" (list $limit (dig "max" $kind $limit $rule)) }}
    {{- with dig "maxLimitRequestRatio" $kind "" $rule }}
      {{- include "kraftsharp.exceeds" (list $limit (mulf (include "kraftsharp.amount" .) (include "kraftsharp.amount" $request))) }}
    {{- end }}
  {{- end }}
{{- end }}{{ end }}
{{- end }}
{{- end }}

{{/* Takes the root and resources. Not empty if a quota has no room for one more Job with them. */}}
{{- define "kraftsharp.breaksQuota" }}
{{- $needs := merge (dict "pods" 1 "count/pods" 1 "count/jobs.batch" 1) (last .).requests }}
{{- range $side, $amounts := last . }}{{ range $kind, $amount := $amounts }}
  {{- $_ := set $needs (print $side "." $kind) $amount }}
{{- end }}{{ end }}
{{- range $quota := (lookup "v1" "ResourceQuota" (first .).Release.Namespace "").items }}
  {{- range $key, $hard := $quota.spec.hard }}
    {{- /* A LimitRange can add a limit that the pod lacks, which then counts with at least this amount. */}}
    {{- with get $needs $key | default (hasPrefix "limits." $key | ternary "1m" "") }}
      {{- $used := dig "status" "used" $key 0 $quota }}
      {{- include "kraftsharp.exceeds" (list (addf (include "kraftsharp.amount" $used) (include "kraftsharp.amount" .)) $hard) }}
    {{- end }}
  {{- end }}
{{- end }}
{{- end }}

{{/* The resources of the short jobs. By default they request nothing, so that they fit on machines that the nodes fill. */}}
{{- define "kraftsharp.jobResources" }}
{{- $small := dict "requests" (dict "cpu" "0" "memory" "0") "limits" (dict "memory" "256Mi") }}
{{- if include "kraftsharp.breaksLimitRange" (list . $small) }}
  {{- $_ := set $small "requests" (dict "cpu" "100m" "memory" "64Mi") }}
{{- end }}
{{- include "kraftsharp.admittedResources" (list . (.Values.jobs.resources | default $small)) }}
{{- end }}
