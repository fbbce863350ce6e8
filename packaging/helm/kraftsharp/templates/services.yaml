{{- include "kraftsharp.completeValues" . }}
{{- $name := include "kraftsharp.fullname" . }}
{{- $protocols := include "kraftsharp.protocols" . | splitList "," | sortAlpha -}}
apiVersion: v1
kind: Service
metadata:
  name: {{ $name }}
  labels: {{- include "kraftsharp.labels" (list . "node") | nindent 4 }}
spec:
  selector: {{- include "kraftsharp.serviceSelector" . | nindent 4 }}
  ports:
    {{- range $protocols }}
    - {name: kafka{{ include "kraftsharp.suffix" . }}, port: {{ include "kraftsharp.port" . }}}
    {{- end }}
    - {name: admin, port: 8080}
    - {name: registry, port: 8081}
---
apiVersion: v1
kind: Service
metadata:
  name: {{ $name }}-nodes
  labels: {{- include "kraftsharp.labels" (list . "node") | nindent 4 }}
spec:
  clusterIP: None
  # The voters must find each other before any of them is ready, and while one shuts down.
  publishNotReadyAddresses: true
  selector: {{- include "kraftsharp.serviceSelector" . | nindent 4 }}
  ports:
    {{- range $protocols }}
    - {name: kafka{{ include "kraftsharp.suffix" . }}, port: {{ include "kraftsharp.port" . }}}
    - {name: controller{{ include "kraftsharp.suffix" . }}, port: {{ include "kraftsharp.port" . | add1 }}}
    {{- end }}
    - {name: admin, port: 8080}
{{- range $id := until (int .Values.replicas) }}{{ with $.Values.external }}{{ if .hosts }}
{{- $host := index .hosts (mod $id (len .hosts)) }}
---
apiVersion: v1
kind: Service
metadata:
  name: {{ $name }}-{{ $id }}-external
  labels: {{- include "kraftsharp.labels" (list $ "node") | nindent 4 }}
  {{- with .annotations }}
  annotations: {{ toJson . | replace "{host}" $host }}
  {{- end }}
spec:
  type: {{ .type }}
  publishNotReadyAddresses: true # a pod serves while it waits for its stop
  selector: {statefulset.kubernetes.io/pod-name: {{ $name }}-{{ $id }}}
  ports:
    - name: kafka
      port: {{ .port }}
      targetPort: 9100
      {{- if eq .type "NodePort" }}
      nodePort: {{ add .port $id }}
      {{- end }}
  {{- with .loadBalancerSourceRanges }}
  loadBalancerSourceRanges: {{ toJson . }}
  {{- end }}
{{- end }}{{ end }}{{ end }}
