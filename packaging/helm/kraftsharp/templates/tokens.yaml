{{- include "kraftsharp.completeValues" . }}
{{- /*
The Secret with the tokens, unless the value secret names one. Helm draws them once, and reads them back at each upgrade.
'helm template' cannot read them, and each rendering would differ. So there a pod creates the Secret if it is missing.
That pod belongs to a Deployment, because Kubernetes refuses a change of a Job, such as another image from Kustomize.
*/}}
{{- $name := include "kraftsharp.fullname" . }}
{{- if and (not .Values.secret) (include "kraftsharp.isLive" .) }}
{{- $found := lookup "v1" "Secret" .Release.Namespace $name }}
{{- $labels := dig "metadata" "labels" dict $found }}
{{- /* Helm refuses to adopt a Secret that the pod below, a user or another release has made. */}}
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
apiVersion: apps/v1
kind: Deployment
metadata:
  name: {{ $name }}-tokens
  labels: {{- include "kraftsharp.labels" (list . "tokens") | nindent 4 }}
spec:
  replicas: {{ if .Values.paused }}0{{ else }}1{{ end }}
  strategy: {type: Recreate}
  selector: {{- include "kraftsharp.deploymentSelector" (list . "tokens") | nindent 4 }}
  template:
    {{- include "kraftsharp.jobPod" (list . "tokens" (print $name "-tokens")) | nindent 4 }}
      automountServiceAccountToken: false # the container that stays needs no permission
      initContainers:
        - name: tokens
          {{- include "kraftsharp.container" . | nindent 10 }}
          resources: {{- include "kraftsharp.jobResources" . | nindent 12 }}
          {{- include "kraftsharp.script" (list . "tokens") | nindent 10 }}
          env: [{name: SECRET, value: {{ quote $name }}}]
          volumeMounts: [{name: account, mountPath: /var/run/secrets/kubernetes.io/serviceaccount}]
      containers:
        - name: idle
          {{- include "kraftsharp.container" . | nindent 10 }}
          resources: {{- include "kraftsharp.jobResources" . | nindent 12 }}
          args: [tail, -f, /dev/null]
      volumes:
        - name: account
          projected:
            sources:
              - serviceAccountToken: {path: token}
              - configMap: {name: kube-root-ca.crt}
              - downwardAPI: {items: [{path: namespace, fieldRef: {fieldPath: metadata.namespace}}]}
{{- end }}
