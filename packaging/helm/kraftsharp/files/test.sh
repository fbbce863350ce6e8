# shellcheck shell=bash
# Writes and reads records on each broker, and asks the console and the registry through the Service.
topic=helm-test-$RANDOM$RANDOM
cub kafka-ready "$REPLICAS" 120
kraftsharp topics create "$topic" --partitions "$REPLICAS"
trap 'kraftsharp topics delete "$topic" --yes' EXIT
seq 100 | sed 's/.*/&:&/' | kraftsharp produce "$topic" --key-separator :
[ "$(kraftsharp consume "$topic" --from-beginning --until-end | wc -l)" = 100 ]
kraftsharp cluster health --admin "$URL:8080" || [ $? = 3 ] # Yellow serves
# The registry accepts no password without TLS.
[[ -v NODE_PASSWORD && $PROTOCOL != SASL_SSL ]] || kraftsharp schemas list --registry "$URL:8081"
