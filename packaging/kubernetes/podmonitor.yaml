# Rendered from packaging/helm by 'scripts/publish.sh manifests'. docs/operate/kubernetes.md names the Secrets.
# For the Prometheus Operator: scrapes the nodes, and adds the labels that Strimzi's dashboards select by.
apiVersion: monitoring.coreos.com/v1
kind: PodMonitor
metadata:
  name: kraftsharp
  # The labels must match the podMonitorSelector of your Prometheus.
  labels:
    app: strimzi
    app.kubernetes.io/component: node
    app.kubernetes.io/instance: kraftsharp
    app.kubernetes.io/name: kraftsharp
spec:
  selector:
    matchLabels:
      app.kubernetes.io/name: "kraftsharp"
      strimzi.io/cluster: "kraftsharp"
  podTargetLabels: [strimzi.io/cluster, strimzi.io/name]
  podMetricsEndpoints:
    - port: admin
      authorization:
        credentials: {name: "kraftsharp", key: reader-token}
      relabelings:
        - {sourceLabels: [__meta_kubernetes_pod_name], targetLabel: kubernetes_pod_name}
