{{/* The settings that the value config cannot change. */}}
{{- define "kraftsharp.fixedSettings" -}}
{{- $protocols := include "kraftsharp.protocols" . | splitList "," }}
{{- $brokers := list }}{{ $controllers := list }}{{ $names := list }}{{ $map := list }}{{ $voters := list }}
{{- range $protocols }}
  {{- $name := include "kraftsharp.controllerName" . }}
  {{- $brokers = append $brokers (printf "%s://HOST:%s" . (include "kraftsharp.port" .)) }}
  {{- $controllers = append $controllers (printf "%s://HOST:%d" $name (include "kraftsharp.port" . | add1)) }}
  {{- $names = append $names $name }}
  {{- $map = append $map (printf "%s:%s,%s:%s" . . $name .) }}
{{- end }}
{{- $port := include "kraftsharp.port" (first $protocols) | add1 }}
{{- range until (min .Values.replicas 3 | int) }}
  {{- $voters = append $voters (printf "%d@%s-%d.$(DOMAIN):%d" . (include "kraftsharp.fullname" $) . $port) }}
{{- end }}
{{- $listeners := concat $brokers $controllers | join "," }}
process.roles: broker,controller
listeners: {{ replace "HOST" "0.0.0.0" $listeners }}
advertised.listeners: {{ replace "HOST" "$(ADDRESS)" $listeners }}
listener.security.protocol.map: {{ join "," $map }}{{ if .Values.external.type }},EXTERNAL:{{ include "kraftsharp.protocol" . }}{{ end }}
inter.broker.listener.name: {{ first $protocols }}
controller.listener.names: {{ join "," $names }}
controller.quorum.voters: {{ join "," $voters }}
log.dirs: /var/lib/kafka/data/log
kraftsharp.admin.listeners: {{ include "kraftsharp.scheme" . }}://0.0.0.0:8080
kraftsharp.admin.tokens: admin:$(ADMIN_TOKEN),reader:$(READER_TOKEN)
schema.registry.listeners: {{ include "kraftsharp.scheme" . }}://0.0.0.0:8081
{{- if .Values.tls.secret }}
config.providers.tls.class: org.apache.kafka.common.config.provider.DirectoryConfigProvider
config.providers.tls.param.allowed.paths: /etc/kafka/tls
ssl.keystore.key: ${tls:/etc/kafka/tls:tls.key}
ssl.keystore.certificate.chain: ${tls:/etc/kafka/tls:tls.crt}
{{- end }}
{{- if hasPrefix "SASL" (first $protocols) }}
sasl.mechanism.inter.broker.protocol: PLAIN
sasl.mechanism.controller.protocol: PLAIN
{{- end }}
{{- end }}

{{/* The settings that the value config can replace. */}}
{{- define "kraftsharp.defaultSettings" -}}
initial.broker.registration.timeout.ms: 600000
{{- if eq (int .Values.replicas) 1 }}
offsets.topic.replication.factor: 1
transaction.state.log.replication.factor: 1
transaction.state.log.min.isr: 1
share.coordinator.state.topic.replication.factor: 1
share.coordinator.state.topic.min.isr: 1
{{- else }}
default.replication.factor: 3
min.insync.replicas: 2
{{- end }}
{{- if .Values.auth.secret }}
authorizer.class.name: org.apache.kafka.metadata.authorizer.StandardAuthorizer
sasl.enabled.mechanisms: PLAIN
{{- range include "kraftsharp.saslListeners" . | splitList " " }}{{ if not (hasPrefix "CONTROLLER" .) }}
listener.name.{{ lower . }}.sasl.enabled.mechanisms: PLAIN,SCRAM-SHA-256,SCRAM-SHA-512
listener.name.{{ lower . }}.scram-sha-256.sasl.jaas.config: org.apache.kafka.common.security.scram.ScramLoginModule required;
listener.name.{{ lower . }}.scram-sha-512.sasl.jaas.config: org.apache.kafka.common.security.scram.ScramLoginModule required;
{{- end }}{{ end }}
{{- end }}
{{- end }}

{{- define "kraftsharp.controllerName" }}CONTROLLER{{ if ne . "PLAINTEXT" }}_{{ . }}{{ end }}{{ end }}

{{- define "kraftsharp.saslListeners" }}
{{- $names := list }}
{{- range include "kraftsharp.protocols" . | splitList "," }}
  {{- if hasPrefix "SASL" . }}{{ $names = concat $names (list . (include "kraftsharp.controllerName" .)) }}{{ end }}
{{- end }}
{{- join " " $names }}{{ if .Values.external.type }} EXTERNAL{{ end }}
{{- end }}

{{/* All settings as variables. They are in the pod, so that each pod keeps those of its revision. */}}
{{- define "kraftsharp.settings" }}
{{- $all := include "kraftsharp.defaultSettings" . | fromYaml }}
{{- $fixed := include "kraftsharp.fixedSettings" . | fromYaml }}
{{- range $key, $value := .Values.config }}
  {{- if or (hasKey $fixed $key) (has $key (list "node.id" "broker.id" "log.dir" "metadata.log.dir")) }}
    {{- fail (printf "config: the chart sets %s itself. Remove it; see the values tls, auth and external." $key) }}
  {{- end }}
  {{- include "kraftsharp.requireExact" (list "config" $key $value) }}
  {{- $internal := $.Values.auth.secret | empty | ternary "(listener.name.ssl.)?" "listener.name.sasl_ssl." }}
  {{- if and (regexMatch (printf "^%sssl.client.auth$" $internal) $key) (eq (toString $value) "required") }}
    {{- fail (printf "config: the pods' own commands have no client certificate. Replace %s by listener.name.external.ssl.client.auth." $key) }}
  {{- end }}
  {{- /* Kubernetes expands $, and the image reads the escapes of a properties file. */}}
  {{- if kindIs "string" $value }}{{ $value = $value | replace "$" "$$" | replace "\\" "\\\\" | replace "\n" "\\n" }}{{ end }}
  {{- if not (kindIs "invalid" $value) }}{{ $_ := set $all $key $value }}{{ end }}
{{- end }}
{{- if .Values.tls.secret }}
  {{- $_ := list "tls" (get $all "config.providers") | compact | join "," | set $all "config.providers" }}
{{- end }}
{{- if .Values.auth.secret }}
  {{- $users := list "User:node" "User:admin" (get $all "super.users") }}
  {{- if and .Values.transition.step (not (hasPrefix "SASL" .Values.transition.from)) }}
    {{- $users = append $users "User:ANONYMOUS" }}
  {{- end }}
  {{- $_ := compact $users | join ";" | set $all "super.users" }}
{{- end }}
{{- range $key, $value := merge $all $fixed }}
- name: KAFKA_{{ $key | replace "_" "__" | replace "-" "___" | replace "." "_" | upper }}
  value: {{ kindIs "string" $value | ternary $value (toJson $value) | quote }}
{{- end }}
{{- end }}

{{/* The variables of a node, after its KAFKA_NODE_ID. */}}
{{- define "kraftsharp.nodeEnv" -}}
- name: NAMESPACE
  valueFrom: {fieldRef: {fieldPath: metadata.namespace}}
- name: CLUSTER_ID
  valueFrom: {secretKeyRef: {name: {{ include "kraftsharp.secret" . }}, key: cluster-id, optional: true}}
- name: ADMIN_TOKEN
  valueFrom: {secretKeyRef: {name: {{ include "kraftsharp.secret" . }}, key: admin-token}}
- name: READER_TOKEN
  valueFrom: {secretKeyRef: {name: {{ include "kraftsharp.secret" . }}, key: reader-token}}
- {name: KRAFTSHARP_ADMIN_TOKEN, value: $(ADMIN_TOKEN)}
- {name: DOMAIN, value: "{{ include "kraftsharp.fullname" . }}-nodes.$(NAMESPACE).svc"}
- {name: ADDRESS, value: "{{ include "kraftsharp.fullname" . }}-$(KAFKA_NODE_ID).$(DOMAIN)"}
- {name: VOTERS, value: "{{ min .Values.replicas 3 }}"}
{{ include "kraftsharp.clientEnv" (list . "$(ADDRESS)") }}
{{- if .Values.auth.secret }}
- {name: PLAIN_LISTENERS, value: {{ include "kraftsharp.saslListeners" . }}}
{{- end }}
{{- with .Values.rack.names }}
- {name: RACKS, value: {{ join " " . | quote }}}
{{- end }}
{{- with .Values.rack.podLabel }}
- name: RACKS
  valueFrom: {fieldRef: {fieldPath: "metadata.labels['{{ . }}']"}}
{{- end }}
{{- with .Values.external }}{{ if .type }}
- {name: EXTERNAL_HOSTS, value: {{ join " " .hosts | quote }}}
- {name: EXTERNAL_PORT, value: "{{ .port }}"}
- {name: EXTERNAL_PORT_STEP, value: "{{ eq .type "NodePort" | ternary 1 0 }}"}
{{- end }}{{ end }}
{{- include "kraftsharp.settings" . }}
{{- with .Values.env }}{{ toYaml . | nindent 0 }}{{ end }}
{{- end }}
