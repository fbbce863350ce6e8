{{/*
The reason why the Job that checks the settings is left out, or nothing. Helm runs a hook before it applies anything
else, and waits for it. So the Job must not exist where its pod could not start.
*/}}
{{- define "kraftsharp.whyNoCheck" }}
{{- if eq (toString .Values.check.enabled) "false" -}}
  check.enabled is false
{{- else if include "kraftsharp.breaksQuota" (list . (include "kraftsharp.jobResources" . | fromYaml)) -}}
  a quota has no room for the Job
{{- else if ne (include "kraftsharp.image" .) (include "kraftsharp.installedPod" . | fromYaml | dig "containers" (list dict) | first | dig "image" "") }}
  {{- /* Without these two, the Job might be unable to pull a new image. A service account can have pull secrets. */}}
  {{- with without (include "kraftsharp.newReferences" . | fromJsonArray) "priorityClassName" -}}
    the objects in {{ join " and " . }} may not exist yet
  {{- end }}
{{- end }}
{{- end }}

{{/* The spec of the nodes' pods before this upgrade. It is empty in an installation, and under 'helm template'. */}}
{{- define "kraftsharp.installedPod" }}
{{- lookup "apps/v1" "StatefulSet" .Release.Namespace (include "kraftsharp.fullname" .) | dig "spec" "template" "spec" dict | toYaml }}
{{- end }}

{{/*
The fields of the Job's pod whose objects may come only after the Job, as a JSON list. Under 'helm template' nothing can
be looked up, so there they count as missing only if a parent chart could bring them.
*/}}
{{- define "kraftsharp.newReferences" }}
{{- $new := list }}
{{- if and (not (include "kraftsharp.inputsExist" .)) (or (include "kraftsharp.isLive" .) (include "kraftsharp.isDependency" .)) }}
  {{- $installed := include "kraftsharp.installedPod" . | fromYaml }}
  {{- $wanted := (include "kraftsharp.jobPod" (list . "prepare" .Values.serviceAccountName) | fromYaml).spec }}
  {{- range $key, $value := pick $wanted "imagePullSecrets" "serviceAccountName" "priorityClassName" }}
    {{- if ne (toJson $value) (get $installed $key | toJson) }}{{ $new = append $new $key }}{{ end }}
  {{- end }}
{{- end }}
{{- toJson $new }}
{{- end }}

{{/*
Not empty if nodes run, and the release has no other chart that could bring a Secret. A missing one is then a mistake,
so the Job waits for it, and no node is stopped.
*/}}
{{- define "kraftsharp.inputsExist" }}
{{- $node := lookup "v1" "Pod" .Release.Namespace (print (include "kraftsharp.fullname" .) "-0") }}
{{- if and (eq (dig "status" "phase" "" $node) "Running") (not (include "kraftsharp.isDependency" .)) }}true{{ end }}
{{- end }}

{{/*
Changes a pod's spec in place, so that it starts without its Secrets, ConfigMaps and claims. Two variables tell
files/inputs.sh what to look for. The tokens are not among that, because their text does not matter to the check.
A projected volume is left out like a claim, because its files do not show whether one of its sources is missing.
*/}}
{{- define "kraftsharp.makeInputsOptional" }}
{{- $container := first .containers }}{{ $variables := list }}{{ $paths := list }}
{{- range $variable := $container.env }}
  {{- range pick (.valueFrom | default dict) "secretKeyRef" "configMapKeyRef" }}{{ if not .optional }}
    {{- $_ := set . "optional" true }}
    {{- $variables = without (append $variables $variable.name) "ADMIN_TOKEN" "READER_TOKEN" }}
  {{- end }}{{ end }}
{{- end }}
{{- range $volume := .volumes }}
  {{- range $kind, $source := omit $volume "name" "emptyDir" "hostPath" "downwardAPI" }}
    {{- if has $kind (list "secret" "configMap") }}
      {{- $_ := set $source "optional" true }}
    {{- else }}
      {{- $_ := set (unset $volume $kind) "emptyDir" dict }}
    {{- end }}
    {{- range $container.volumeMounts }}{{ if eq .name $volume.name }}{{ $paths = append $paths .mountPath }}{{ end }}{{ end }}
  {{- end }}
{{- end }}
{{- $_ := dict "name" "AWAITED_VARIABLES" "value" (join " " $variables) | append $container.env | set $container "env" }}
{{- $_ := dict "name" "AWAITED_PATHS" "value" (join ":" $paths) | append $container.env | set $container "env" }}
{{- end }}
