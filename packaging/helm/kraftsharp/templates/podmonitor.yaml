{{- if .Values.podMonitor.enabled -}}
# For the Prometheus Operator: scrapes the nodes, and adds the labels that Strimzi's dashboards select by.
apiVersion: monitoring.coreos.com/v1
kind: PodMonitor
metadata:
  name: {{ .Release.Name }}
  labels: {{ toJson .Values.podMonitor.labels }} # must match the podMonitorSelector of your Prometheus
spec:
  selector:
    matchLabels: {app.kubernetes.io/name: {{ .Release.Name }}}
  podTargetLabels: [strimzi.io/cluster, strimzi.io/name]
  podMetricsEndpoints:
    - port: admin
      {{- with .Values.tls.secret }}
      scheme: https
      tlsConfig:
        serverName: {{ $.Release.Name }}
        ca: {secret: {name: {{ quote . }}, key: ca.crt}}
      {{- end }}
      authorization:
        credentials: {name: {{ include "kraftsharp.secret" . }}, key: reader-token}
      relabelings:
        - {sourceLabels: [__meta_kubernetes_pod_name], targetLabel: kubernetes_pod_name}
{{- end }}
