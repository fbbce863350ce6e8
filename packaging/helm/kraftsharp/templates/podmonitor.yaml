{{- include "kraftsharp.completeValues" . }}
{{- if .Values.podMonitor.enabled -}}
# For the Prometheus Operator: scrapes the nodes, and adds the labels that Strimzi's dashboards select by.
apiVersion: monitoring.coreos.com/v1
kind: PodMonitor
metadata:
  name: {{ include "kraftsharp.fullname" . }}
  # The labels must match the podMonitorSelector of your Prometheus.
  labels: {{- include "kraftsharp.labels" (list . "node" .Values.podMonitor.labels) | nindent 4 }}
spec:
  selector:
    matchLabels: {{- include "kraftsharp.serviceSelector" . | nindent 6 }}
  podTargetLabels: [strimzi.io/cluster, strimzi.io/name]
  podMetricsEndpoints:
    - port: admin
      {{- with .Values.tls.secret }}
      scheme: https
      tlsConfig:
        serverName: {{ include "kraftsharp.fullname" $ }}
        ca: {secret: {name: {{ quote . }}, key: ca.crt}}
      {{- end }}
      authorization:
        credentials: {name: {{ include "kraftsharp.secret" . }}, key: reader-token}
      relabelings:
        - {sourceLabels: [__meta_kubernetes_pod_name], targetLabel: kubernetes_pod_name}
{{- end }}
