{{/*
The name of the StatefulSet, from which the claims, the addresses and the cluster id derive. Unlike in Helm's starter
chart, the default is the release's name alone. Existing installations have that name, and 'helm template' cannot tell
them from new ones, so another default would start empty pods beside their volumes.
*/}}
{{- define "kraftsharp.fullname" }}
{{- $name := .Values.nameOverride | default "" }}
{{- .Values.fullnameOverride | default (contains $name .Release.Name | ternary .Release.Name (print .Release.Name "-" $name)) }}
{{- end }}

{{/* The selector of the StatefulSet. It is immutable, so under the default name it stays without the instance. */}}
{{- define "kraftsharp.ownerSelector" }}
{{- $name := include "kraftsharp.fullname" . }}
{{- if eq $name .Release.Name -}}
app.kubernetes.io/name: {{ quote $name }}
{{- else -}}
app.kubernetes.io/instance: {{ quote .Release.Name }}
app.kubernetes.io/name: {{ .Values.nameOverride | default $name | quote }}
{{- end }}
{{- end }}

{{/*
Selects the nodes, and no pod of another chart with the same name. The pods of older charts have these labels too, so
the Services keep them during an upgrade.
*/}}
{{- define "kraftsharp.selector" -}}
{{ include "kraftsharp.ownerSelector" . }}
strimzi.io/cluster: {{ include "kraftsharp.fullname" . | quote }}
{{- end }}

{{/*
The selector of the Services, the budget and the PodMonitor. If the release has taken them over from a plain manifest,
kubectl still owns their selector, and Helm 4 refuses to change it. So it stays.
*/}}
{{- define "kraftsharp.serviceSelector" }}
{{- $selector := include "kraftsharp.selector" . }}
{{- $service := lookup "v1" "Service" .Release.Namespace (print (include "kraftsharp.fullname" .) "-nodes") }}
{{- range dig "metadata" "managedFields" list $service }}
  {{- if and (hasPrefix "kubectl" .manager) (hasKey (dig "fieldsV1" "f:spec" dict .) "f:selector") }}
    {{- $selector = toYaml $service.spec.selector }}
  {{- end }}
{{- end }}
{{- $selector }}
{{- end }}

{{/* Takes the root, a component, and maps with more labels. */}}
{{- define "kraftsharp.labels" }}
{{- $root := first . }}
{{- $usual := dict
  "app.kubernetes.io/component" (index . 1)
  "app.kubernetes.io/instance" $root.Release.Name
  "app.kubernetes.io/managed-by" $root.Release.Service
  "app.kubernetes.io/version" ($root.Chart.AppVersion | replace "+" "_")
  "helm.sh/chart" (print $root.Chart.Name "-" $root.Chart.Version | replace "+" "_" | trunc 63 | trimAll "-_.") }}
{{- $owner := include "kraftsharp.ownerSelector" $root | fromYaml }}
{{- include "kraftsharp.merged" (concat (list $root.Values.commonLabels $usual $owner) (rest (rest .))) }}
{{- end }}

{{/* The labels of a node's pod. */}}
{{- define "kraftsharp.nodeLabels" }}
{{- $fixed := include "kraftsharp.selector" . | fromYaml }}
{{- $_ := print (include "kraftsharp.fullname" .) "-kafka" | set $fixed "strimzi.io/name" }}
{{- /* Under the default name, the instance would complete the selector of a parent that is named like its release. */}}
{{- $omitted := include "kraftsharp.isDependency" . | empty | ternary dict (dict "app.kubernetes.io/instance" nil) }}
{{- include "kraftsharp.labels" (list . "node" $omitted .Values.podLabels $fixed) }}
{{- end }}

{{/*
Takes the root, a component and a pod. Helm deletes a hook before it runs it again, but 'kubectl apply' does not. It
cannot update a Job or a Pod either, so in rendered manifests a changed hook gets a new name.
*/}}
{{- define "kraftsharp.hookName" }}
{{- include "kraftsharp.fullname" (first .) }}-{{ index . 1 }}
{{- if not (include "kraftsharp.isLive" (first .)) }}-{{ last . | toJson | sha256sum | trunc 8 }}{{ end }}
{{- end }}
