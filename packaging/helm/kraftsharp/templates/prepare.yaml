{{- include "kraftsharp.completeValues" . }}
{{- /* Checks the image and the settings before anything else is applied. */}}
{{- define "kraftsharp.checkPod" }}
{{- $name := include "kraftsharp.fullname" . }}
{{- include "kraftsharp.jobPod" (list . "prepare" .Values.serviceAccountName) }}
  restartPolicy: Never
  automountServiceAccountToken: false
  containers:
    - name: check
      {{- include "kraftsharp.container" . | nindent 6 }}
      resources: {{- include "kraftsharp.jobResources" . | nindent 8 }}
      {{- include "kraftsharp.script" (list . "inputs") | nindent 6 }}
          # The pods differ in their names and roles.
          for KAFKA_NODE_ID in {{ int .Values.replicas | until | join " " }}; do (
            KAFKA_ADVERTISED_LISTENERS=${KAFKA_ADVERTISED_LISTENERS//$ADDRESS/{{ $name }}-$KAFKA_NODE_ID.$DOMAIN}
            {{- include "kraftsharp.files" (list . "node" "rack" "external" "security" "check") | trim | nindent 12 }}
          ) done
      env:
        {{- if .Values.tls.secret }}
        - {name: TLS_SERVICE, value: {{ quote $name }}}
        {{- end }}
        - {name: KAFKA_NODE_ID, value: "0"}
        {{- include "kraftsharp.nodeEnv" . | nindent 8 }}
      volumeMounts: {{- include "kraftsharp.mounts" (list . .Values.volumeMounts) | nindent 8 }}
  volumes: {{- include "kraftsharp.volumes" (list . .Values.volumes) | nindent 4 }}
{{- end }}
{{- $whyNot := include "kraftsharp.whyNoCheck" . }}
{{- if not $whyNot }}
{{- $pod := include "kraftsharp.checkPod" . | fromYaml }}
{{- /* In place of an object that may not exist yet, the Job takes the one with which the nodes run. */}}
{{- range $key := include "kraftsharp.newReferences" . | fromJsonArray }}
  {{- $_ := merge (unset $pod.spec $key) (pick (include "kraftsharp.installedPod" $ | fromYaml) $key) }}
{{- end }}
{{- if not (include "kraftsharp.inputsExist" .) }}{{ include "kraftsharp.makeInputsOptional" $pod.spec }}{{ end }}
{{- /* The chart's own Secret comes after this Job, and the text of a token does not matter to the check. */}}
{{- range (first $pod.spec.containers).env }}{{ if and (not $.Values.secret) (has .name (list "ADMIN_TOKEN" "READER_TOKEN")) }}
  {{- with (.valueFrom).secretKeyRef }}{{ $_ := set . "optional" true }}{{ end }}
{{- end }}{{ end }}
apiVersion: batch/v1
kind: Job
metadata:
  name: {{ include "kraftsharp.hookName" (list . "prepare" $pod) }}
  labels: {{- include "kraftsharp.labels" (list . "prepare") | nindent 4 }}
  annotations:
    helm.sh/hook: pre-install,pre-upgrade
    {{- /* Helm prints the log, which names what was not checked. Other tools do not, so there the Job stays a while. */}}
    helm.sh/hook-delete-policy: before-hook-creation{{ if include "kraftsharp.isLive" . }},hook-succeeded{{ end }}
    helm.sh/hook-weight: "1"
    helm.sh/hook-output-log-policy: hook-failed,hook-succeeded
spec:
  backoffLimit: 0
  ttlSecondsAfterFinished: 300
  template: {{- toYaml $pod | nindent 4 }}
{{- else if and (not (include "kraftsharp.isLive" .)) (ne (toString .Values.check.enabled) "false") }}
{{- /* Rendered manifests have no notes. */}}
# The image and the settings are not checked in advance, because {{ $whyNot }}.
{{- end }}
