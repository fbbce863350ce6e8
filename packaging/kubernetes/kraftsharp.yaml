# Rendered from packaging/helm by 'scripts/publish.sh manifests'. docs/operate/kubernetes.md names the Secrets.
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: kraftsharp
  labels:
    app.kubernetes.io/component: node
    app.kubernetes.io/instance: kraftsharp
    app.kubernetes.io/name: kraftsharp
spec:
  maxUnavailable: 1
  selector:
    matchLabels:
      app.kubernetes.io/name: "kraftsharp"
      strimzi.io/cluster: "kraftsharp"
---
apiVersion: v1
kind: Service
metadata:
  name: kraftsharp
  labels:
    app.kubernetes.io/component: node
    app.kubernetes.io/instance: kraftsharp
    app.kubernetes.io/name: kraftsharp
spec:
  selector:
    app.kubernetes.io/name: "kraftsharp"
    strimzi.io/cluster: "kraftsharp"
  ports:
    - {name: kafka, port: 9092}
    - {name: admin, port: 8080}
    - {name: registry, port: 8081}
---
apiVersion: v1
kind: Service
metadata:
  name: kraftsharp-nodes
  labels:
    app.kubernetes.io/component: node
    app.kubernetes.io/instance: kraftsharp
    app.kubernetes.io/name: kraftsharp
spec:
  clusterIP: None
  # The voters must find each other before any of them is ready, and while one shuts down.
  publishNotReadyAddresses: true
  selector:
    app.kubernetes.io/name: "kraftsharp"
    strimzi.io/cluster: "kraftsharp"
  ports:
    - {name: kafka, port: 9092}
    - {name: controller, port: 9093}
    - {name: admin, port: 8080}
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: kraftsharp
  labels:
    app.kubernetes.io/component: node
    app.kubernetes.io/instance: kraftsharp
    app.kubernetes.io/name: kraftsharp
spec:
  serviceName: kraftsharp-nodes
  replicas: 3
  podManagementPolicy: Parallel
  minReadySeconds: 10
  # With the partition, a pod that is deleted during an update returns with the new revision.
  updateStrategy: {type: RollingUpdate, rollingUpdate: {partition: 0}}
  selector:
    matchLabels:
      app.kubernetes.io/name: "kraftsharp"
  template:
    metadata:
      # Strimzi's dashboards need its two labels, and the container name kafka.
      labels:
        app.kubernetes.io/component: node
        app.kubernetes.io/instance: kraftsharp
        app.kubernetes.io/name: kraftsharp
        strimzi.io/cluster: kraftsharp
        strimzi.io/name: kraftsharp-kafka
      annotations:
        kraftsharp/protocols: PLAINTEXT
    spec:
      automountServiceAccountToken: false
      terminationGracePeriodSeconds: 3600
      enableServiceLinks: false # a Service named kafka would add KAFKA_* variables
      securityContext:
        fsGroup: 1000
        fsGroupChangePolicy: OnRootMismatch
        runAsGroup: 1000
        runAsNonRoot: true
        runAsUser: 1000
        seccompProfile:
          type: RuntimeDefault
      topologySpreadConstraints:
        - maxSkew: 1
          topologyKey: kubernetes.io/hostname
          whenUnsatisfiable: DoNotSchedule
          nodeTaintsPolicy: Honor
          labelSelector:
            matchLabels:
              app.kubernetes.io/name: "kraftsharp"
              strimzi.io/cluster: "kraftsharp"
        - maxSkew: 1
          topologyKey: topology.kubernetes.io/zone
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels:
              app.kubernetes.io/name: "kraftsharp"
              strimzi.io/cluster: "kraftsharp"
      containers:
        - name: kafka
          image: kraftsharp:1.0.0
          imagePullPolicy: IfNotPresent
          terminationMessagePolicy: FallbackToLogsOnError
          securityContext:
            allowPrivilegeEscalation: false
            capabilities:
              drop:
              - ALL
            readOnlyRootFilesystem: true
          args:
            - bash
            - -euc
            - |
              # Completes the variables that depend on the pod.
              : "${CLUSTER_ID:=$(echo "$DOMAIN" | sha256sum | cut -c-21)A}"
              export CLUSTER_ID KAFKA_KRAFTSHARP_ADMIN_TOKENS=${KAFKA_KRAFTSHARP_ADMIN_TOKENS//$'\n'/} # a token from a file ends its line
              if [ "$KAFKA_NODE_ID" -ge "$VOTERS" ]; then
                export KAFKA_PROCESS_ROLES=broker KAFKA_LISTENERS=${KAFKA_LISTENERS%%,CONTROLLER*}
                export KAFKA_ADVERTISED_LISTENERS=${KAFKA_ADVERTISED_LISTENERS%%,CONTROLLER*}
              fi
              exec /etc/kafka/docker/run
          ports:
            - {name: kafka, containerPort: 9092}
            - {name: controller, containerPort: 9093}
            - {name: admin, containerPort: 8080}
            - {name: registry, containerPort: 8081}
          env:
            - name: KAFKA_NODE_ID
              valueFrom: {fieldRef: {fieldPath: "metadata.labels['apps.kubernetes.io/pod-index']"}}
            - name: NAMESPACE
              valueFrom: {fieldRef: {fieldPath: metadata.namespace}}
            - name: CLUSTER_ID
              valueFrom: {secretKeyRef: {name: "kraftsharp", key: cluster-id, optional: true}}
            - name: ADMIN_TOKEN
              valueFrom: {secretKeyRef: {name: "kraftsharp", key: admin-token}}
            - name: READER_TOKEN
              valueFrom: {secretKeyRef: {name: "kraftsharp", key: reader-token}}
            - {name: KRAFTSHARP_ADMIN_TOKEN, value: $(ADMIN_TOKEN)}
            - {name: DOMAIN, value: "kraftsharp-nodes.$(NAMESPACE).svc"}
            - {name: ADDRESS, value: "kraftsharp-$(KAFKA_NODE_ID).$(DOMAIN)"}
            - {name: VOTERS, value: "3"}
            - {name: KRAFTSHARP_BOOTSTRAP, value: "$(ADDRESS):9092"}
            - name: KAFKA_ADVERTISED_LISTENERS
              value: "PLAINTEXT://$(ADDRESS):9092,CONTROLLER://$(ADDRESS):9093"
            - name: KAFKA_CONTROLLER_LISTENER_NAMES
              value: "CONTROLLER"
            - name: KAFKA_CONTROLLER_QUORUM_VOTERS
              value: "0@kraftsharp-0.$(DOMAIN):9093,1@kraftsharp-1.$(DOMAIN):9093,2@kraftsharp-2.$(DOMAIN):9093"
            - name: KAFKA_DEFAULT_REPLICATION_FACTOR
              value: "3"
            - name: KAFKA_INITIAL_BROKER_REGISTRATION_TIMEOUT_MS
              value: "600000"
            - name: KAFKA_INTER_BROKER_LISTENER_NAME
              value: "PLAINTEXT"
            - name: KAFKA_KRAFTSHARP_ADMIN_LISTENERS
              value: "http://0.0.0.0:8080"
            - name: KAFKA_KRAFTSHARP_ADMIN_TOKENS
              value: "admin:$(ADMIN_TOKEN),reader:$(READER_TOKEN)"
            - name: KAFKA_LISTENER_SECURITY_PROTOCOL_MAP
              value: "PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT"
            - name: KAFKA_LISTENERS
              value: "PLAINTEXT://0.0.0.0:9092,CONTROLLER://0.0.0.0:9093"
            - name: KAFKA_LOG_DIRS
              value: "/var/lib/kafka/data/log"
            - name: KAFKA_MIN_INSYNC_REPLICAS
              value: "2"
            - name: KAFKA_PROCESS_ROLES
              value: "broker,controller"
            - name: KAFKA_SCHEMA_REGISTRY_LISTENERS
              value: "http://0.0.0.0:8081"
          startupProbe: # allows an hour for log recovery
            httpGet: {path: /healthz, port: admin, scheme: HTTP}
            periodSeconds: 2
            failureThreshold: 1800
          livenessProbe:
            httpGet: {path: /healthz, port: admin, scheme: HTTP}
            timeoutSeconds: 5
            failureThreshold: 6
            terminationGracePeriodSeconds: 60 # a node that hangs cannot hand anything over
          readinessProbe: # without a quorum, a node still serves readers and the console
            httpGet: {path: "/readyz?without_quorum=true", port: admin, scheme: HTTP}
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
                    kraftsharp cluster safe-to-restart "$KAFKA_NODE_ID" --stopping --timeout-ms 45s --wait-ms 3480s && sleep 3
          resources:
            limits:
              memory: 2Gi
            requests:
              cpu: 500m
              memory: 2Gi
          volumeMounts:
            - {name: data, mountPath: /var/lib/kafka/data}
            - {name: tmp, mountPath: /tmp}
      volumes:
        - {name: tmp, emptyDir: {}}
  volumeClaimTemplates:
    - apiVersion: v1
      kind: PersistentVolumeClaim
      metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          requests: {storage: 20Gi}
