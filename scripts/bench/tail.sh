#!/usr/bin/env bash
# Measures the latency of single records on three nodes, alone and beside other work. Needs curl, python3 and cc.
#   bench.sh tail [--rate 3000] [--seconds 6] [--rounds 5] [--cases "alone roll cleaner search restart rebalance"]
#     --native    measures the native binary
#     roll        the measured topic has segments of 1 MiB
#     cleaner     each node compacts 300,000 records
#     search      searches of 600 MB follow each other
#     restart     a node that leads a third of the partitions stops in order and starts again
#     rebalance   1,000 members join a classic group, then seven more one by one
# Records have 1,000 bytes and acks=all, and count from the time when they were due. A first round warms up.
# Before each round, benchmarks/Least does the same job in C without the other work: "least" is the machine's own tail.
set -euo pipefail
# shellcheck source=scripts/lib/common.sh
source "$(dirname "${BASH_SOURCE[0]}")/../lib/common.sh"
# shellcheck source=scripts/lib/sides.sh
source "$root/scripts/lib/sides.sh"

rate=3000 seconds=6 rounds=5 cases='alone roll cleaner search restart rebalance' warmup=2 native=''
while [ $# -gt 0 ]; do
  case $1 in
    -h | --help) usage; exit 0 ;;
    --native) native=--native; shift ;;
    --rate | --seconds | --rounds | --cases) need_value "$@"; printf -v "${1#--}" %s "$2"; shift 2 ;;
    *) fail "unknown option $1 (see --help)" ;;
  esac
done
for program in curl python3 cc; do command -v $program >/dev/null || fail "$program is missing"; done
servers=$(addresses ours 3)

admin() { curl -fsS --noproxy '*' "http://127.0.0.1:$((port + 12))$1" "${@:2}"; }
configure() { admin "$topics/$1/configs/$2" -X PUT -d "{\"value\":\"$3\"}"; }
create() { admin "$topics" -d "{\"topic_name\":\"$1\",\"partitions_count\":$2,\"replication_factor\":3}" >/dev/null; }

prepare() { # prepare CASE TOPIC
  create "$2" 6
  case $1 in
    roll) configure "$2" segment.bytes 1048576 ;;
    cleaner)
      create "$2-keys" 1
      configure "$2-keys" segment.bytes 8000000
      awk 'BEGIN { for (i = 0; i < 300000; i++) printf "%d\t%0100d\n", i % 100000, i }' |
        "${tool_command[@]}" kafka-console-producer --bootstrap-server "$servers" --topic "$2-keys" \
          --reader-property parse.key=true ;;
  esac
  sync -f "$data"
}

beside_alone() { :; }
beside_roll() { :; }
beside_cleaner() { configure "$1-keys" cleanup.policy compact; }
beside_search() { while kill -0 "$measuring" 2>/dev/null; do admin '/v1/topics/large/search?text=needle&limit=0'; done; }
beside_restart() { side ours stop 3; side ours start 3; }
# Only the first round creates the group's topic, which has 2,000 partitions.
beside_rebalance() { python3 "$root/scripts/bench/groups.py" --seed "$(address ours 1)" --protocol classic --topic members; }

for case in $cases; do declare -F "beside_$case" >/dev/null || fail "unknown case $case (see --help)"; done
build_tool
build_benchmarks
make_sides tail
trap remove_sides EXIT
cc -O2 -march=native "$root/benchmarks/Least/replicated.c" -o "$data/replicated"
printf '%s\n' log.cleaner.backoff.ms=500 group.initial.rebalance.delay.ms=0 >"$data/config"
side ours up $native --config "$data/config" >/dev/null
topics=/v3/clusters/$(admin /v3/clusters | sed -E 's/.*"cluster_id":"([^"]*).*/\1/')/topics
[[ $cases != *search* ]] || load produce --servers "$servers" --topic large --batch 65536 --mb 600 >/dev/null

echo "$(processor), load $(cut -d' ' -f1 /proc/loadavg)"
printf '\n| case | p50, ms | p99, ms | p99.9, ms | least, p99.9 |\n|---|---|---|---|---|\n'
for case in $cases; do
  kind=latency
  [ "$case" != restart ] || kind=producer
  for round in $(seq 0 "$rounds"); do
    "$data/replicated" "$data/pages" 1100 "$((rate * seconds * 1100))e-6" "$rate" >>"$data/least.json"
    prepare "$case" "$case-$round"
    load $kind --servers "$servers" --topic "$case-$round" --record 1000 --rate "$rate" --seconds "$seconds" \
      --warmup $warmup >>"$data/$case.json" &
    measuring=$!
    sleep $((warmup + 1))
    "beside_$case" "$case-$round" >/dev/null
    wait $measuring
  done
  echo "| $case |$(for key in p50 p99 p999; do summary "$case" "ack_${key}_ms" "$rounds"; done
    summary least ack_p999_ms "$rounds")"
done
