# Three combined nodes, for Kubernetes 1.28 or later. docs/start/install.md describes the image and the Secret.
apiVersion: v1
kind: Service
metadata:
  name: kraftsharp
spec:
  selector: {app.kubernetes.io/name: kraftsharp}
  ports:
    - {name: kafka, port: 9092}
    - {name: admin, port: 8080}
---
apiVersion: v1
kind: Service
metadata:
  name: kraftsharp-nodes
spec:
  clusterIP: None
  # The voters must find each other before any of them is ready, and while one shuts down.
  publishNotReadyAddresses: true
  selector: {app.kubernetes.io/name: kraftsharp}
  ports:
    - {name: kafka, port: 9092}
    - {name: controller, port: 9093}
    - {name: admin, port: 8080}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: kraftsharp
spec:
  maxUnavailable: 1
  selector:
    matchLabels: {app.kubernetes.io/name: kraftsharp}
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: kraftsharp
spec:
  serviceName: kraftsharp-nodes
  replicas: 3 # must match the voters below
  podManagementPolicy: Parallel
  minReadySeconds: 10
  # With Parallel, a rolling update would stop a pod while another is down. docs/start/install.md has the steps of an update.
  updateStrategy: {type: OnDelete}
  selector:
    matchLabels: {app.kubernetes.io/name: kraftsharp}
  template:
    metadata:
      labels:
        app.kubernetes.io/name: kraftsharp
        # Strimzi's dashboards need these two, and the container name kafka. See podmonitor.yaml.
        strimzi.io/cluster: kraftsharp
        strimzi.io/name: kraftsharp-kafka
    spec:
      automountServiceAccountToken: false
      enableServiceLinks: false # a Service named kafka would add KAFKA_* variables
      terminationGracePeriodSeconds: 300
      securityContext:
        runAsNonRoot: true
        runAsUser: 1000
        runAsGroup: 1000
        fsGroup: 1000
        fsGroupChangePolicy: OnRootMismatch
        seccompProfile: {type: RuntimeDefault}
      topologySpreadConstraints:
        - maxSkew: 1
          topologyKey: kubernetes.io/hostname
          whenUnsatisfiable: DoNotSchedule
          nodeTaintsPolicy: Honor
          labelSelector:
            matchLabels: {app.kubernetes.io/name: kraftsharp}
      containers:
        - name: kafka
          image: kraftsharp:latest
          imagePullPolicy: IfNotPresent
          ports:
            - {name: kafka, containerPort: 9092}
            - {name: controller, containerPort: 9093}
            - {name: admin, containerPort: 8080}
          env:
            - name: NAMESPACE
              valueFrom: {fieldRef: {fieldPath: metadata.namespace}}
            - name: KAFKA_NODE_ID
              valueFrom: {fieldRef: {fieldPath: "metadata.labels['apps.kubernetes.io/pod-index']"}}
            - name: CLUSTER_ID
              valueFrom: {secretKeyRef: {name: kraftsharp, key: cluster-id}}
            - name: ADMIN_TOKEN
              valueFrom: {secretKeyRef: {name: kraftsharp, key: admin-token}}
            - name: READER_TOKEN
              valueFrom: {secretKeyRef: {name: kraftsharp, key: reader-token}}
            - {name: DOMAIN, value: "kraftsharp-nodes.$(NAMESPACE).svc"}
            - {name: ADDRESS, value: "kraftsharp-$(KAFKA_NODE_ID).$(DOMAIN)"}
            - {name: KAFKA_PROCESS_ROLES, value: "broker,controller"}
            - name: KAFKA_CONTROLLER_QUORUM_VOTERS
              value: 0@kraftsharp-0.$(DOMAIN):9093,1@kraftsharp-1.$(DOMAIN):9093,2@kraftsharp-2.$(DOMAIN):9093
            - {name: KAFKA_CONTROLLER_LISTENER_NAMES, value: CONTROLLER}
            - {name: KAFKA_LISTENERS, value: "PLAINTEXT://0.0.0.0:9092,CONTROLLER://0.0.0.0:9093"}
            - {name: KAFKA_ADVERTISED_LISTENERS, value: "PLAINTEXT://$(ADDRESS):9092,CONTROLLER://$(ADDRESS):9093"}
            - {name: KAFKA_LOG_DIRS, value: /var/lib/kafka/data/log}
            - {name: KAFKA_DEFAULT_REPLICATION_FACTOR, value: "3"}
            - {name: KAFKA_MIN_INSYNC_REPLICAS, value: "2"}
            - {name: KAFKA_INITIAL_BROKER_REGISTRATION_TIMEOUT_MS, value: "600000"}
            - {name: KAFKA_KRAFTSHARP_ADMIN_LISTENERS, value: "http://0.0.0.0:8080"}
            - {name: KAFKA_KRAFTSHARP_ADMIN_TOKENS, value: "admin:$(ADMIN_TOKEN),reader:$(READER_TOKEN)"}
          startupProbe: # allows an hour for log recovery
            httpGet: {path: /healthz, port: admin}
            periodSeconds: 2
            failureThreshold: 1800
          livenessProbe:
            httpGet: {path: /healthz, port: admin}
            timeoutSeconds: 5
            failureThreshold: 6
          readinessProbe: # without a quorum, a node still serves readers and the console
            httpGet: {path: "/readyz?without_quorum=true", port: admin}
            periodSeconds: 5
            timeoutSeconds: 3
          lifecycle:
            # A ready pod can still be catching up, so wait until the cluster can do without this one.
            # SIGTERM then moves its leadership to the other nodes.
            preStop:
              exec:
                command:
                  - /bin/bash
                  - -c
                  - >-
                    while [ $SECONDS -lt 180 ] && timeout 20 wget -qO- -Y off --header "Authorization: Bearer $ADMIN_TOKEN"
                    "http://$ADDRESS:8080/v1/brokers/$KAFKA_NODE_ID/safe-to-restart" | grep -qi '"red"';
                    do sleep 2; done
          resources:
            requests: {cpu: 500m, memory: 2Gi}
            limits: {memory: 2Gi}
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: {drop: [ALL]}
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
