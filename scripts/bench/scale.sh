#!/usr/bin/env bash
# Measures three nodes with many partitions, groups and connections, and Apache Kafka too if available. Needs python3.
#   bench.sh scale [--partitions "1000 10000"] [--replicas 3] [--side ours|kafka|both] [--rounds 1]
# Each 100 partitions are a topic with a group of ten members, and each member has a connection. A tenth of the
# partitions get a record. Prints a Markdown table with a column for each size and side. A step has two figures: its
# seconds, and the CPU-seconds of all nodes. Each figure is the median of the rounds, in which the columns alternate.
# Environment: as for bench.sh broker; KAFKA_HEAP_OPTS sets the heap of each node of Apache Kafka.
set -euo pipefail
# shellcheck source=scripts/lib/common.sh
source "$(dirname "${BASH_SOURCE[0]}")/../lib/common.sh"
# shellcheck source=scripts/lib/sides.sh
source "$root/scripts/lib/sides.sh"

partitions='1000 10000' replicas=3 side=both rounds=1
while [ $# -gt 0 ]; do
  case $1 in
    --partitions | --replicas | --side | --rounds) need_value "$@"; printf -v "${1#--}" %s "$2"; shift 2 ;;
    -h | --help) usage; exit 0 ;;
    *) fail "unknown option $1 (see --help)" ;;
  esac
done
for size in $partitions; do [[ $size =~ ^[1-9][0-9]*00$ ]] || fail "--partitions takes multiples of 100, not $size"; done
[[ $rounds =~ ^[1-9][0-9]*$ ]] || fail "--rounds takes a positive number, not $rounds"
case $side in
  ours) ;;
  both) add_kafka ;;
  kafka) require_kafka; sides=(kafka) ;;
  *) fail "--side must be ours, kafka or both" ;;
esac
command -v python3 >/dev/null || fail "python3 is missing"

build_benchmarks
make_sides scale
trap 'jobs -p | xargs -r kill; remove_sides' EXIT
export KRAFTSHARP_START_TIMEOUT=900
ticks=() labels=()
declare -A cells

probe() { DOTNET_TieredPGO=0 dotnet "$benchmarks" probe "$servers" "$size" "$@"; }
pids() { cat "$data/$name"/*.pid; }
memory() { for pid in $(pids); do rss_mb "$pid"; done | sort -n | tail -1; }
groups_commit() { echo >&"${crowd[1]}"; read -r -u "${crowd[0]}"; }

# Sets cpu to the ticks of all nodes so far, and alive to the number of running nodes.
sample() {
  local pid stat IFS=$' \n'
  alive=0
  for pid in $(pids); do
    read -r -a stat 2>/dev/null <"/proc/$pid/stat" || continue
    ticks[pid]=$((stat[13] + stat[14]))
    [ "${stat[2]}" = Z ] || alive=$((alive + 1))
  done
  IFS=+
  cpu=$((${ticks[*]}))
}

row() { # row LABEL VALUE
  say "$name, $size: $1: $2"
  [ -n "${cells[$1]:-}" ] || labels+=("$1")
  cells[$1]+="$name, $size"$'\t'"$2"$'\n'
}

cell() { # cell LABEL COLUMN: the median of each figure
  local values text
  values=$(awk -F'\t' -v column="$2" '$1 == column { print $2 }' <<<"${cells[$1]}")
  text=$(cut -d' ' -f1 <<<"$values" | median)
  [[ $values != *' '* ]] || text+=" · $(cut -d' ' -f3 <<<"$values" | median)"
  printf ' %s |' "$text"
}

step() { # step LABEL COMMAND...: a command that prints a number has timed itself, in milliseconds
  sample
  local before=$cpu start ms
  start=$(date +%s%3N)
  "${@:2}" >"$data/output"
  ms=$(grep -xE '[0-9]+' "$data/output" || echo $(($(date +%s%3N) - start)))
  sample
  row "$1" "$(awk "BEGIN { printf \"%.2f · %.1f\", $ms / 1000, ($cpu - $before) / $(getconf CLK_TCK) }")"
}

# Signals the nodes directly, because cluster.sh down kills those that stop slowly.
stop_all() {
  pids | xargs kill "-$1"
  while sample; [ "$alive" -gt 0 ]; do sleep 0.1; done
}

measure() {
  servers=$(addresses "$name" 3)
  side "$name" up --nodes 3 --fresh >/dev/null
  step 'Create all partitions, until they serve' probe create "$replicas"
  step 'Write to a tenth of them' probe write
  row 'Memory of the largest node, MB' "$(memory)"
  coproc crowd { exec python3 -B "$root/scripts/bench/crowd.py" "$servers" $((size / 100)) 10; }
  step 'All groups join and commit' groups_commit
  step 'Ten seconds of heartbeats' sleep 10
  step 'Create ten more topics, one by one' probe small
  step 'Write 1,000 records, one by one' probe single
  row 'Memory with the groups, MB' "$(memory)"
  step 'Kill a node, until its partitions serve' probe fail 2 "$(cat "$data/$name/2.pid")"
  step 'Then until all groups commit' groups_commit
  step 'Start that node' side "$name" start 2
  step 'Then until it is in sync' probe whole
  row 'Memory after the failover, MB' "$(memory)"
  step 'Stop all nodes' stop_all TERM
  step 'Start all nodes' side "$name" up
  step 'Then until all are in sync' probe whole
  step 'Then until all groups commit again' groups_commit
  [ "$alive" -eq 3 ] || fail "a node has exited: $(tail -qn 20 "$data/$name"/?.log | grep -v INFO)"
  row 'Memory at the end, MB' "$(memory)"
  grep -h 'is fencing broker' "$data/$name"/?.log | sort >&2 || true
  # shellcheck disable=SC2154
  kill "$crowd_PID"
  wait
  stop_all KILL
}

header='| |' rule='|---|' columns=()
for round in $(seq "$rounds"); do
  for size in $partitions; do
    for name in "${sides[@]}"; do
      measure
      [ "$round" -gt 1 ] || header+=" $name, $size |" rule+='---|' columns+=("$name, $size")
    done
  done
done
printf '\n%s\n\n%s\n%s\n' "$(processor), $replicas replicas" "$header" "$rule"
for label in "${labels[@]}"; do
  echo "| $label |$(for column in "${columns[@]}"; do cell "$label" "$column"; done)"
done
