{{- /* The rules between values, which the schema cannot word. This file has no output. */}}
{{- $name := .Release.Name }}
{{- $replicas := int .Values.replicas }}
{{- $protocol := include "kraftsharp.protocol" . }}
{{- if not (regexMatch "^[a-z][a-z0-9-]{0,38}$" $name) }}
  {{- fail "The release's name must begin with a letter, and have no dot and at most 39 characters." }}
{{- end }}
{{- with .Values.external }}
  {{- if and .hosts (not .type) }}{{ fail "external.hosts needs external.type: NodePort or LoadBalancer." }}{{ end }}
  {{- if and (eq .type "NodePort") (ne (len .hosts) 1) (lt (len .hosts) $replicas) }}
    {{- fail "external.hosts needs one host for all pods, or one for each." }}
  {{- end }}
  {{- if and (eq .type "NodePort") (or (lt (int .port) (int (first .nodePortRange))) (gt (add .port $replicas -1) (int (last .nodePortRange)))) }}
    {{- fail (printf "external.port: the pods' ports from %v are outside external.nodePortRange %v." .port .nodePortRange) }}
  {{- end }}
  {{- if and .loadBalancerSourceRanges (ne .type "LoadBalancer") }}
    {{- fail "external.loadBalancerSourceRanges needs external.type LoadBalancer." }}
  {{- end }}
  {{- if and (eq .type "LoadBalancer") (or (lt (len .hosts) $replicas) (lt (slice .hosts 0 $replicas | uniq | len) $replicas)) }}
    {{- fail "external.hosts needs a different host for each pod." }}
  {{- end }}
{{- end }}
{{- with .Values.transition }}
  {{- if and .step (or (eq .from $protocol) (and (ne .from "PLAINTEXT") (ne $protocol "SASL_SSL"))) }}
    {{- fail (printf "transition: it adds tls or auth, and so cannot lead from %s to %s." .from $protocol) }}
  {{- end }}
{{- end }}
{{- range $key, $value := .Values.config }}
  {{- if and (regexMatch "(replication.factor|min.insync.replicas|min.isr)$" $key) (gt (int $value) $replicas) }}
    {{- fail (printf "config: %s is %v, but replicas is only %d." $key $value $replicas) }}
  {{- end }}
{{- end }}
{{- range $key, $schedule := pick .Values.backup "schedule" "pruneSchedule" }}{{ if not (hasPrefix "@" $schedule) }}
  {{- range $index, $field := regexSplit " +" $schedule -1 }}
    {{- $bounds := index (list (list 0 59) (list 0 23) (list 1 31) (list 1 12) (list 0 6)) $index }}
    {{- range regexFindAll "[0-9]+" (regexReplaceAll "/[0-9]+" $field "") -1 }}
      {{- if or (lt (atoi .) (first $bounds)) (gt (atoi .) (last $bounds)) }}
        {{- fail (printf "backup.%s: %s is not between %d and %d." $key . (first $bounds) (last $bounds)) }}
      {{- end }}
    {{- end }}
  {{- end }}
{{- end }}{{ end }}
{{- define "kraftsharp.amount" }}
  {{- $units := dict "" 1 "m" 1e-3 "k" 1e3 "M" 1e6 "G" 1e9 "T" 1e12 "P" 1e15 "Ki" 0x1p10 "Mi" 0x1p20 "Gi" 0x1p30 "Ti" 0x1p40 "Pi" 0x1p50 }}
  {{- $unit := toString . | regexFind "[A-Za-z]*$" }}
  {{- toString . | trimSuffix $unit | mulf (get $units $unit) }}
{{- end }}
{{- range $path, $resources := dict "resources" .Values.resources "backup.resources" .Values.backup.resources }}
  {{- $resources = include "kraftsharp.resources" $resources | fromYaml }}
  {{- range $resources }}
    {{- if and .memory (lt (include "kraftsharp.amount" (.memory | default 0) | float64) 16e6) }}
      {{- fail (printf "%s: a memory of %v is under 16 MB. Write the unit as Mi or Gi." $path .memory) }}
    {{- end }}
  {{- end }}
  {{- range $kind, $limit := ($resources).limits }}
    {{- $request := dig "requests" $kind 0 $resources }}
    {{- if gt (include "kraftsharp.amount" $request | float64) (include "kraftsharp.amount" $limit | float64) }}
      {{- fail (printf "%s: the request of %s is %v, above its limit of %v. Change both." $path $kind $request $limit) }}
    {{- end }}
  {{- end }}
{{- end }}

{{- /* The rules against what is installed. Under 'helm template', lookup finds nothing. */}}
{{- with lookup "v1" "PersistentVolumeClaim" .Release.Namespace (printf "data-%s-0" $name) }}
  {{- $voters := dig "metadata" "annotations" "kraftsharp/voters" "3" . }}
  {{- if ne (int64 $voters) (min $replicas 3) }}
    {{- fail (printf "replicas: the volumes belong to a cluster with %s voter(s), and that number cannot change." $voters) }}
  {{- end }}
{{- end }}
{{- with lookup "apps/v1" "StatefulSet" .Release.Namespace $name }}
  {{- $claim := (first .spec.volumeClaimTemplates).spec }}
  {{- $storage := dict "size" $claim.resources.requests.storage "className" ($claim.storageClassName | default "") }}
  {{- if ne (toJson $storage) (toJson $.Values.storage) }}
    {{- fail (printf "storage: a StatefulSet keeps its values, here %s. Resize the claims themselves." (toJson $storage)) }}
  {{- end }}
{{- end }}
{{- $new := include "kraftsharp.protocols" . | splitList "," }}
{{- range until $replicas }}{{ with lookup "v1" "Pod" $.Release.Namespace (printf "%s-%d" $name .) }}
  {{- $unknown := regexMatch "SSL|SASL" (toJson (first .spec.containers).env) | ternary "listeners of its own" "PLAINTEXT" }}
  {{- $old := dig "metadata" "annotations" "kraftsharp/protocols" $unknown . | splitList "," }}
  {{- if not (and (has (first $new) $old) (has (first $old) $new)) }}
    {{- $cause := printf "Pod %s runs with %s, and could not talk to a pod with %s." .metadata.name (join " and " $old) (join " and " $new) }}
    {{- fail (cat $cause "Keep tls and auth, or add them with transition.step 1, 2 and 0, and let each step finish. For any other change, uninstall first: the volumes stay.") }}
  {{- end }}
{{- end }}{{ end }}
