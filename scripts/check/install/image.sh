# shellcheck shell=bash source=scripts/check/install/steps.sh
source "$(dirname "$0")/steps.sh"

running='Transitioning from RECOVERY to RUNNING'
for format in oci-archive docker-archive; do
  skopeo --insecure-policy copy -q "$format:$artifacts/image/kraftsharp.tar" "dir:$format"
done
passed "skopeo reads it as an OCI archive and as a Docker archive"
unpack_image

container plain
if "${inside[@]}" sh -c 'nc -z localhost 9092 || cub kafka-ready -b localhost:9092 1 1' 2>down.log; then
  fail "a health check passed without a server"
fi
start plain "${inside[@]}" /etc/kafka/docker/run
"${inside[@]}" sh -ec 'cub kafka-ready -b localhost:9092 1 120; ub kafka-ready 1 60 --bootstrap-servers=localhost:9092
  nc -z localhost 9092; ! cub kafka-ready -b localhost:9092 2 1' 2>health.log
round_trip 127.0.0.2:9092
stop plain
start plain "${inside[@]}" /etc/kafka/docker/run
wait_for plain "$running"
expect_records localhost:9092 hello
stop plain
passed "no variables: health checks, SIGTERM, restart"

container mounted
sed 's/9092/7092/g' image/etc/kafka/docker/server.properties >mounted/mnt/shared/config/server.properties
start mounted "${inside[@]}" /etc/kafka/docker/run
wait_for mounted "$running"
round_trip localhost:7092
stop mounted
mount --bind -r mounted/{mnt/shared,opt/kafka}/config/server.properties
[[ $("${inside[@]}" timeout 60 /etc/kafka/docker/run 2>&1 || true) == *'Mount your file at'* ]]
passed "a mounted file is used, or refused in the wrong place"

container aspire
start aspire "${inside[@]}" \
  KAFKA_LISTENERS=PLAINTEXT://localhost:29092,CONTROLLER://localhost:29093,PLAINTEXT_HOST://0.0.0.0:9092,PLAINTEXT_INTERNAL://0.0.0.0:9093 \
  KAFKA_LISTENER_SECURITY_PROTOCOL_MAP=CONTROLLER:PLAINTEXT,PLAINTEXT:PLAINTEXT,PLAINTEXT_HOST:PLAINTEXT,PLAINTEXT_INTERNAL:PLAINTEXT \
  KAFKA_ADVERTISED_LISTENERS=PLAINTEXT://localhost:29092,PLAINTEXT_HOST://localhost:9092,PLAINTEXT_INTERNAL://localhost:9093 \
  /etc/kafka/docker/run
wait_for aspire "$running"
round_trip localhost:9092
stop aspire
passed "Aspire's variables alone"

container confluent
start confluent "${inside[@]}" /etc/confluent/docker/run
wait_for confluent "$running"
round_trip localhost:29092
stop confluent
passed "confluent-local's defaults"

container testcontainers
start testcontainers "${inside[@]}" KAFKA_LISTENERS=PLAINTEXT://:9092,BROKER://:9093,CONTROLLER://:9094 \
  KAFKA_LISTENER_SECURITY_PROTOCOL_MAP=BROKER:PLAINTEXT,CONTROLLER:PLAINTEXT,PLAINTEXT:PLAINTEXT \
  KAFKA_INTER_BROKER_LISTENER_NAME=BROKER KAFKA_{BROKER_ID,NODE_ID,OFFSETS_TOPIC_REPLICATION_FACTOR}=1 \
  KAFKA_PROCESS_ROLES=broker,controller KAFKA_CONTROLLER_LISTENER_NAMES=CONTROLLER \
  KAFKA_CONTROLLER_QUORUM_VOTERS=1@localhost:9094 KAFKA_LOG_FLUSH_INTERVAL_MESSAGES=9223372036854775807 \
  /bin/sh -c 'while [ ! -f /testcontainers.sh ]; do sleep 0.1; done; /testcontainers.sh'
printf '%s\n' '#!/bin/bash' 'export KAFKA_ADVERTISED_LISTENERS=PLAINTEXT://127.0.0.1:9092,BROKER://127.0.0.2:9093' \
  'exec /etc/kafka/docker/run' | install /dev/stdin testcontainers/new
mv testcontainers/{new,testcontainers.sh}
wait_for testcontainers "$running"
round_trip 127.0.0.1:9092
stop testcontainers
passed "Testcontainers' command and script"

container quickstart
start quickstart "${inside[@]}" sh -ec 'cd /opt/kafka
  bin/kafka-storage.sh format --standalone -t "$(bin/kafka-storage.sh random-uuid)" -c config/server.properties
  exec bin/kafka-server-start.sh config/server.properties'
wait_for quickstart "$running"
round_trip localhost:9092
[ "$("${inside[@]}" kafka-topics --bootstrap-server localhost:9092 --list)" = check ]
stop quickstart
passed "Kafka's quickstart commands"

container tls
secrets=tls/etc/kafka/secrets
openssl req -x509 -newkey rsa:2048 -nodes -subj /CN=localhost -addext subjectAltName=DNS:localhost -keyout key.pem \
  -out ca.pem 2>openssl.log
echo changeit >$secrets/password
openssl pkcs12 -export -in ca.pem -inkey key.pem -passout file:$secrets/password >$secrets/node.p12
start tls "${inside[@]}" KAFKA_ADVERTISED_LISTENERS=PLAINTEXT://localhost:9092,SSL://localhost:9093 \
  KAFKA_LISTENER_SECURITY_PROTOCOL_MAP=PLAINTEXT:PLAINTEXT,SSL:SSL \
  KAFKA_SSL_KEYSTORE_FILENAME=node.p12 KAFKA_SSL_{KEY,KEYSTORE}_CREDENTIALS=password /etc/kafka/docker/run
wait_for tls "$running"
printf '%s\n' security.protocol=ssl ssl.ca.location=ca.pem >kcat.conf
KCAT_CONFIG=kcat.conf round_trip localhost:9093
stop tls
passed "TLS from /etc/kafka/secrets"

container bitnami
bitnami=(KAFKA_CFG_{NODE_ID=0,PROCESS_ROLES=controller\,broker,CONTROLLER_QUORUM_VOTERS=0@localhost:9093}
  KAFKA_CFG_{LISTENERS=SASL_PLAINTEXT://localhost:9092\,CONTROLLER://:9093,CONTROLLER_LISTENER_NAMES=CONTROLLER}
  KAFKA_CFG_LISTENER_SECURITY_PROTOCOL_MAP=SASL_PLAINTEXT:SASL_PLAINTEXT,CONTROLLER:PLAINTEXT
  KAFKA_CFG_{INTER_BROKER_LISTENER_NAME=SASL_PLAINTEXT,SASL_MECHANISM_INTER_BROKER_PROTOCOL=PLAIN}
  KAFKA_CLIENT_{USERS=app,PASSWORDS=secret} /opt/bitnami/scripts/kafka/{entrypoint,run}.sh)
printf '%s\n' security.protocol=sasl_plaintext sasl.{mechanisms=PLAIN,username=app,password=secret} >kcat.conf
start bitnami "${inside[@]}" "${bitnami[@]}"
wait_for bitnami "$running"
KCAT_CONFIG=kcat.conf round_trip localhost:9092
stop bitnami
chown -R 1001:0 bitnami/bitnami/kafka/data
[[ $("${inside[@]}" "${bitnami[@]}" 2>&1 || true) == *'user: "1001"'* ]]
start bitnami "${inside[@]/1000:1000/1001:0}" "${bitnami[@]}"
wait_for bitnami "$running"
KCAT_CONFIG=kcat.conf expect_records localhost:9092 hello
stop bitnami
passed "Bitnami's variables, volume and user"

overlay "$artifacts/image/rootfs" guide artifacts/image/rootfs
start guide bash -c "exec $(doc_block docs/start/install.md sh chroot)"
wait_for guide "$running"
round_trip localhost:9092
stop guide
passed "the command of docs/start/install.md"
