{{- include "kraftsharp.completeValues" . }}
{{- $name := include "kraftsharp.fullname" . }}
{{- $scheme := include "kraftsharp.scheme" . | upper -}}
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: {{ $name }}
  labels: {{- include "kraftsharp.labels" (list . "node") | nindent 4 }}
spec:
  maxUnavailable: 1
  selector:
    matchLabels: {{- include "kraftsharp.serviceSelector" . | nindent 6 }}
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: {{ $name }}
  labels: {{- include "kraftsharp.labels" (list . "node") | nindent 4 }}
spec:
  serviceName: {{ $name }}-nodes
  replicas: {{ if .Values.paused }}0{{ else }}{{ .Values.replicas }}{{ end }}
  podManagementPolicy: Parallel
  minReadySeconds: 10
  # With the partition, a pod that is deleted during an update returns with the new revision.
  updateStrategy: {type: RollingUpdate, rollingUpdate: {partition: 0}}
  selector:
    matchLabels: {{- include "kraftsharp.ownerSelector" . | nindent 6 }}
  template:
    metadata:
      {{- $annotations := dict "kraftsharp/protocols" (include "kraftsharp.protocols" .) }}
      # Strimzi's dashboards need its two labels, and the container name kafka.
      labels: {{- include "kraftsharp.nodeLabels" . | nindent 8 }}
      annotations: {{- include "kraftsharp.merged" (list .Values.podAnnotations $annotations) | nindent 8 }}
    spec:
      automountServiceAccountToken: false
      terminationGracePeriodSeconds: {{ int .Values.terminationGracePeriodSeconds }}
      {{- include "kraftsharp.pod" . | nindent 6 }}
      {{- with include "kraftsharp.given" (pick .Values "affinity" "serviceAccountName") }}
      {{- trim . | nindent 6 }}
      {{- end }}
      topologySpreadConstraints:
        {{- with .Values.topologySpreadConstraints }}{{ toYaml . | nindent 8 }}{{ else }}
        - maxSkew: 1
          topologyKey: kubernetes.io/hostname
          whenUnsatisfiable: DoNotSchedule
          nodeTaintsPolicy: Honor
          labelSelector:
            matchLabels: {{- include "kraftsharp.selector" . | nindent 14 }}
        - maxSkew: 1
          topologyKey: topology.kubernetes.io/zone
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels: {{- include "kraftsharp.selector" . | nindent 14 }}
        {{- end }}
      containers:
        - name: kafka
          {{- include "kraftsharp.container" . | nindent 10 }}
          {{- include "kraftsharp.script" (list . "node" "rack" "external" "security") | nindent 10 }}
              exec /etc/kafka/docker/run
          ports:
            {{- $port := include "kraftsharp.protocol" . | include "kraftsharp.port" }}
            - {name: kafka, containerPort: {{ $port }}}
            - {name: controller, containerPort: {{ add1 $port }}}
            - {name: admin, containerPort: 8080}
            - {name: registry, containerPort: 8081}
          env:
            - name: KAFKA_NODE_ID
              valueFrom: {fieldRef: {fieldPath: "metadata.labels['apps.kubernetes.io/pod-index']"}}
            {{- include "kraftsharp.nodeEnv" . | nindent 12 }}
          startupProbe: # allows an hour for log recovery
            httpGet: {path: /healthz, port: admin, scheme: {{ $scheme }}}
            periodSeconds: 2
            failureThreshold: 1800
          livenessProbe:
            httpGet: {path: /healthz, port: admin, scheme: {{ $scheme }}}
            timeoutSeconds: 5
            failureThreshold: 6
            terminationGracePeriodSeconds: 60 # a node that hangs cannot hand anything over
          readinessProbe: # without a quorum, a node still serves readers and the console
            httpGet: {path: "/readyz?without_quorum=true", port: admin, scheme: {{ $scheme }}}
            periodSeconds: 5
            timeoutSeconds: 3
          lifecycle:
            # An update stops a pod even while another is down or catches up, so the pod itself waits, and logs why.
            # In the pause, Services drop the pod, and pods that all stop together finish their checks.
            preStop:
              exec:
                command:
                  - /bin/bash
                  - -c
                  - |
                    exec &>/proc/1/fd/1
                    kraftsharp cluster safe-to-restart "$KAFKA_NODE_ID" --stopping --timeout-ms 45s --wait-ms {{ sub .Values.terminationGracePeriodSeconds 120 }}s && sleep 3
          resources: {{- include "kraftsharp.resources" .Values.resources | nindent 12 }}
          volumeMounts:
            - {name: data, mountPath: /var/lib/kafka/data}
            {{- include "kraftsharp.mounts" (list . .Values.volumeMounts) | nindent 12 }}
      volumes: {{- include "kraftsharp.volumes" (list . .Values.volumes) | nindent 8 }}
  volumeClaimTemplates:
    - apiVersion: v1
      kind: PersistentVolumeClaim
      metadata:
        name: data
        {{- if eq (int .Values.replicas) 1 }}
        annotations: {kraftsharp/voters: "1"} # immutable, so that no update adds voters
        {{- end }}
      spec:
        accessModes: [ReadWriteOnce]
        {{- with .Values.storage.className }}
        storageClassName: {{ quote . }}
        {{- end }}
        resources:
          requests: {storage: {{ .Values.storage.size }}}
