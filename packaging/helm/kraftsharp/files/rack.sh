# shellcheck shell=bash
# The pods take the racks in turn.
read -ra racks <<<"${RACKS:?this pod lacks the label that rack.podLabel names}"
export KAFKA_BROKER_RACK=${racks[KAFKA_NODE_ID % ${#racks[@]}]}
