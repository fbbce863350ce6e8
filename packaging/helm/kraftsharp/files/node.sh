# shellcheck shell=bash
# Completes the variables that depend on the pod.
: "${CLUSTER_ID:=$(echo "$DOMAIN" | sha256sum | cut -c-21)A}"
export CLUSTER_ID KAFKA_KRAFTSHARP_ADMIN_TOKENS=${KAFKA_KRAFTSHARP_ADMIN_TOKENS//$'\n'/} # a token from a file ends its line
if [ "$KAFKA_NODE_ID" -ge "$VOTERS" ]; then
  export KAFKA_PROCESS_ROLES=broker KAFKA_LISTENERS=${KAFKA_LISTENERS%%,CONTROLLER*}
  export KAFKA_ADVERTISED_LISTENERS=${KAFKA_ADVERTISED_LISTENERS%%,CONTROLLER*}
fi
