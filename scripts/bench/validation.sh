#!/usr/bin/env bash
# Measures the CPU time of one secured node for each record of a validated topic, under the lz4 load of
# bench.sh report traffic. The topics take turns. Prints a Markdown table.
#   bench.sh validation [--rounds N] [--seconds S] [--against DIR]     defaults: 5 and 3
#   --against  also measures a topic without validation on another checkout
# It needs Java, and KRAFTSHARP_KAFKA_HOME for Kafka's client. Environment: as for bench.sh broker.
set -euo pipefail
# shellcheck source=scripts/lib/common.sh
source "$(dirname "${BASH_SOURCE[0]}")/../lib/common.sh"
# shellcheck source=scripts/lib/sides.sh
source "$(dirname "${BASH_SOURCE[0]}")/../lib/sides.sh"

rounds=5 seconds=3
while [ $# -gt 0 ]; do
  case $1 in
    --rounds) need_value "$@"; rounds=$2; shift 2 ;;
    --seconds) need_value "$@"; seconds=$2; shift 2 ;;
    --against) need_value "$@"; against=$2; add_other; shift 2 ;;
    -h | --help) usage; exit 0 ;;
    *) fail "unknown option $1 (see --help)" ;;
  esac
done

# Each load is SIDE-FORMAT-VALIDATION, which is also the name of its topic.
loads=(ours-json-off ours-json-id ours-json-payload ours-avro-off ours-avro-payload ours-protobuf-off
  ours-protobuf-payload)
[ -z "$against" ] || loads+=(other-json-off)

tool() { "$root/scripts/kraftsharp" "$@" -b "$(address ours 1)" --command-config "$data/ours/security/admin.properties"; }
cpu_ticks() { awk '{ print $14 + $15 }' "/proc/$(cat "$data/$1/1.pid")/stat"; }

# run LOAD SECONDS: sets $micros to the node's CPU time for each record.
run() {
  local name format before records
  IFS=- read -r name format _ <<<"$1"
  before=$(cpu_ticks "$name")
  echo "$2 $1 lz4/$format 6 6 600 $data/$name/security/admin.properties" >&"${java[1]}"
  read -r records <&"${java[0]}"
  micros=$(awk -v ticks=$(($(cpu_ticks "$name") - before)) -v hz="$(getconf CLK_TCK)" -v records="$records" \
    'BEGIN { print records ? 1e6 * ticks / hz / records : 0 }')
}

require_kafka
make_sides validation
trap remove_sides EXIT
registry=http://127.0.0.1:$((port + 3))
echo "schema.registry.listeners=$registry" >"$data/config"
side ours up --nodes 1 --fresh --secure --config "$data/config" >/dev/null
[ -z "$against" ] || side other up --nodes 1 --fresh --secure >/dev/null
coproc java { java -Xmx1G -XX:+UseSerialGC -cp "$kafka_jars" "$root/benchmarks/Traffic/Traffic.java" 2>"$data/java.log"; }

# Traffic.java expects the ids 1, 2 and 3, in this order.
declare -A files=([json]=order.json [avro]=order.avsc [protobuf]=order.proto)
for load in "${loads[@]}"; do
  IFS=- read -r name format mode <<<"$load"
  run "$load" 0
  [ "$mode" != off ] || continue
  tool schemas register "$load-value" "$root/benchmarks/Traffic/${files[$format]}" --registry "$registry" >/dev/null
  tool topics alter "$load" --config "kraftsharp.schema.validation=$mode" >/dev/null
done

# The idle consumers of the other topics cost CPU time too, so both nodes get as many.
[ -z "$against" ] || for i in 1 2 3 4 5 6; do run "other-json-idle$i" 0; done

# The first half of the rounds warms up.
for _ in $(seq $((2 * rounds))); do
  for load in "${loads[@]}"; do
    run "$load" "$seconds"
    echo "{\"cpu_us\":$micros}" >>"$data/$load.json"
  done
done

printf '%s\n\n| node-format-validation | CPU microseconds for each record |\n|---|--:|\n' "$(processor)"
for load in "${loads[@]}"; do
  echo "| $load |$(summary "$load" cpu_us "$rounds")"
done
