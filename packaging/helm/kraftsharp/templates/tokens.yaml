{{- include "kraftsharp.completeValues" . }}
{{- /*
The Secret with the tokens, unless the value secret names one. Helm draws them once, and reads them back at each upgrade.
'helm template' cannot read them, and each rendering would differ. So there a Job creates the Secret if it is missing.
*/}}
{{- define "kraftsharp.tokensPod" }}
{{- $name := include "kraftsharp.fullname" . }}
{{- include "kraftsharp.jobPod" (list . "tokens" (print $name "-tokens")) }}
  restartPolicy: Never
  containers:
    - name: tokens
      {{- include "kraftsharp.container" . | nindent 6 }}
      resources: {{- include "kraftsharp.jobResources" . | nindent 8 }}
      {{- include "kraftsharp.script" (list . "tokens") | nindent 6 }}
      env: [{name: SECRET, value: {{ quote $name }}}]
{{- end }}
{{- $name := include "kraftsharp.fullname" . }}
{{- if and (not .Values.secret) (include "kraftsharp.isLive" .) }}
{{- $found := lookup "v1" "Secret" .Release.Namespace $name }}
{{- $labels := dig "metadata" "labels" dict $found }}
{{- /* Helm refuses to adopt a Secret that a Job, a user or another release has made. */}}
{{- $isOurs := and (eq (get $labels "app.kubernetes.io/component") "tokens") (eq (get $labels "app.kubernetes.io/instance") .Release.Name) }}
{{- if or (not $found) $isOurs }}
apiVersion: v1
kind: Secret
metadata:
  name: {{ $name }}
  labels: {{- include "kraftsharp.labels" (list . "tokens") | nindent 4 }}
  annotations: {helm.sh/resource-policy: keep}
data:
  {{- range list "admin-token" "reader-token" }}
  {{ . }}: {{ dig "data" . (randAlphaNum 48 | b64enc) $found | quote }}
  {{- end }}
{{- end }}
{{- else if not .Values.secret }}
{{- $pod := include "kraftsharp.tokensPod" . }}
apiVersion: v1
kind: ServiceAccount
metadata:
  name: {{ $name }}-tokens
  labels: {{- include "kraftsharp.labels" (list . "tokens") | nindent 4 }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: {{ $name }}-tokens
  labels: {{- include "kraftsharp.labels" (list . "tokens") | nindent 4 }}
rules: [{apiGroups: [""], resources: [secrets], verbs: [create]}]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: {{ $name }}-tokens
  labels: {{- include "kraftsharp.labels" (list . "tokens") | nindent 4 }}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: {{ $name }}-tokens}
subjects: [{kind: ServiceAccount, name: {{ $name }}-tokens}]
---
apiVersion: batch/v1
kind: Job
metadata:
  name: {{ $name }}-tokens{{ include "kraftsharp.hash" $pod }}
  labels: {{- include "kraftsharp.labels" (list . "tokens") | nindent 4 }}
spec:
  template: {{- $pod | nindent 4 }}
{{- end }}
