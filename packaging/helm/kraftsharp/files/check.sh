# shellcheck shell=bash source=/dev/null
# Formats a scratch folder with the settings of the first pod, which fails for an invalid value.
source /etc/kafka/docker/configure
configure /etc/kafka/docker /mnt/shared/config /etc/kafka/secrets /tmp/server.properties
unset "${!KAFKA_@}"
kraftsharp storage format --config /tmp/server.properties --cluster-id "$CLUSTER_ID" \
  --override log.dirs=/tmp/check --override metadata.log.dir=/tmp/check
