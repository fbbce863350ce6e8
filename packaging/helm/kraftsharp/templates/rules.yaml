{{- include "kraftsharp.completeValues" . }}
{{- /* The rules between values, which the schema cannot word. This file has no output. */}}
{{- $name := include "kraftsharp.fullname" . }}
{{- $replicas := int .Values.replicas }}
{{- $protocol := include "kraftsharp.protocol" . }}
{{- if not (regexMatch "^[a-z][a-z0-9-]{0,38}$" $name) }}
  {{- fail "The release's name, or the name from fullnameOverride or nameOverride, must begin with a letter, and have no dot and at most 39 characters." }}
{{- end }}
{{- if not $replicas }}
  {{- fail "replicas: keep the number, from which the voters derive. To stop all pods, set paused=true." }}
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
  {{- $needsCertificate := and $.Values.tls.secret (eq (get $.Values.config "listener.name.external.ssl.client.auth" | toString) "required") }}
  {{- $isLimited := and .loadBalancerSourceRanges (not (regexMatch "/0+\"" (toJson .loadBalancerSourceRanges))) }}
  {{- if and .type (not (or $.Values.auth.secret $needsCertificate $isLimited .allowAnonymous)) }}
    {{- fail "external: every client that reaches these Services could read and delete all records. Set auth.secret, or limit a LoadBalancer with external.loadBalancerSourceRanges. If access without a login is meant, set external.allowAnonymous=true." }}
  {{- end }}
{{- end }}
{{- with .Values.transition }}
  {{- if and .step (or (eq .from $protocol) (and (ne .from "PLAINTEXT") (ne $protocol "SASL_SSL"))) }}
    {{- fail (printf "transition: it adds tls or auth, and so cannot lead from %s to %s." .from $protocol) }}
  {{- end }}
{{- end }}
{{- if gt (list .Values.rack.names .Values.rack.podLabel (get .Values.config "broker.rack") | compact | len) 1 }}
  {{- fail "rack: give only one of rack.names, rack.podLabel and broker.rack in config." }}
{{- end }}
{{- if and (or .Values.provisioning.users .Values.provisioning.acls) (not .Values.auth.secret) }}
  {{- fail "provisioning: users and acls need auth.secret." }}
{{- end }}
{{- if and .Values.backup.restore (not .Values.backup.secret) }}{{ fail "backup.restore needs backup.secret." }}{{ end }}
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
{{- range $path, $resources := dict "resources" .Values.resources "backup.resources" .Values.backup.resources "jobs.resources" .Values.jobs.resources }}
  {{- $resources = include "kraftsharp.resources" $resources | fromYaml }}
  {{- range $resources }}
    {{- if and .memory (lt (include "kraftsharp.amount" (.memory | default 0) | float64) 16e6) }}
      {{- fail (printf "%s: a memory of %v is under 16 MB. Write the unit as Mi or Gi." $path .memory) }}
    {{- end }}
  {{- end }}
  {{- range $kind, $limit := ($resources).limits }}
    {{- $request := dig "requests" $kind 0 $resources }}
    {{- if include "kraftsharp.exceeds" (list $request $limit) }}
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
  {{- $size := $claim.resources.requests.storage }}{{ $class := $claim.storageClassName | default "" }}
  {{- /* Kubernetes stores a quantity in its shortest form, and rounds fractions of a byte. */}}
  {{- $growth := subf (include "kraftsharp.amount" $.Values.storage.size) (include "kraftsharp.amount" $size) | int64 }}
  {{- if or $growth (ne $class ($.Values.storage.className | default "")) }}
    {{- $cause := printf "storage: a StatefulSet keeps its size and className, here %s and %q." $size $class }}
    {{- fail (printf "%s Resize the claims, run 'kubectl delete statefulset %s --cascade=orphan', and upgrade again." $cause $name) }}
  {{- end }}
{{- else }}
  {{- /* A parent can have this chart under several aliases. Only an older chart's StatefulSet does not name its own. */}}
  {{- range (lookup "apps/v1" "StatefulSet" .Release.Namespace "").items }}
    {{- $isOurs := dig "spec" "template" "metadata" "annotations" "kraftsharp/protocols" "" . }}
    {{- $release := dig "annotations" "meta.helm.sh/release-name" "" .metadata }}
    {{- $alias := regexReplaceAll `-v?\d+\.\d+.*` (dig "labels" "helm.sh/chart" $.Chart.Name .metadata) "" }}
    {{- if and $isOurs (eq $release $.Release.Name) (eq $alias $.Chart.Name) }}
      {{- fail (printf "The name %s would start empty pods beside the volumes of %s. Set fullnameOverride to %[2]s." $name .metadata.name) }}
    {{- end }}
  {{- end }}
{{- end }}
{{- $new := include "kraftsharp.protocols" . | splitList "," }}
{{- range until $replicas }}{{ with lookup "v1" "Pod" $.Release.Namespace (printf "%s-%d" $name .) }}
  {{- $pod := .metadata }}
  {{- range $key, $value := include "kraftsharp.ownerSelector" $ | fromYaml }}{{ if ne (dig "labels" $key "" $pod) $value }}
    {{- fail (printf "Pod %s lacks the label %s=%s, so this release cannot take it over. Keep the release's name and nameOverride." $pod.name $key $value) }}
  {{- end }}{{ end }}
  {{- $unknown := regexMatch "SSL|SASL" (toJson (first .spec.containers).env) | ternary "listeners of its own" "PLAINTEXT" }}
  {{- $old := dig "metadata" "annotations" "kraftsharp/protocols" $unknown . | splitList "," }}
  {{- if not (and (has (first $new) $old) (has (first $old) $new)) }}
    {{- $cause := printf "Pod %s runs with %s, and could not talk to a pod with %s." .metadata.name (join " and " $old) (join " and " $new) }}
    {{- fail (cat $cause "Keep tls and auth, or add them with transition.step 1, 2 and 0, and let each step finish. For any other change, first stop all pods with paused=true.") }}
  {{- end }}
{{- end }}{{ end }}
