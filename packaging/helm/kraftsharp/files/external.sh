# shellcheck shell=bash
# Adds the listener for clients outside. The pod computes its address, so that a new pod restarts no other.
read -ra hosts <<<"$EXTERNAL_HOSTS"
host=${hosts[${#hosts[@]} > 1 ? KAFKA_NODE_ID : 0]:?add this pod to external.hosts}
KAFKA_LISTENERS+=,EXTERNAL://0.0.0.0:9100
KAFKA_ADVERTISED_LISTENERS+=,EXTERNAL://$host:$((EXTERNAL_PORT + EXTERNAL_PORT_STEP * KAFKA_NODE_ID))
