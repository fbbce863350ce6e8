#!/usr/bin/env bash
# Compares the cost of producing with the least possible (benchmarks/Least), in alternating runs. Needs a C compiler.
#   bench.sh cost [--nodes 1] [--batches "1100 65536 1000000"] [--mb 300] [--rounds 5] [--warmup 3]
#     --against DIR      also measures another checkout of KRaftSharp
#     --native           measures the native binary of each checkout, which is built first
#     --durable          keeps the flush before the acknowledgement, which is otherwise off, and measures both ways
#     --pool             also measures this checkout without the inline lane: the thread pool handles all requests
#     --rate N           measures the latency of N single records per second instead; "least" is the fsync alone
#     --readers 0        with --rate and --nodes 3: no consumer waits. Compares CPU, latency and allocations for each
#                        record with "replicated"
# Records have 1,000 bytes, with acks=all and a replica on each node. Batches below 16 KB get a tenth of the data.
# "least" is one copy in C. With three nodes, "replicated" is the whole job in C, without Kafka's protocol.
# Prints the median and the range of the rounds.
#   bench.sh cost counts   counts the instructions of small operations instead of timing them; it has its own --help
set -euo pipefail
# shellcheck source=scripts/lib/common.sh
source "$(dirname "${BASH_SOURCE[0]}")/../lib/common.sh"
# shellcheck source=scripts/lib/sides.sh
source "$root/scripts/lib/sides.sh"

[ "${1:-}" != counts ] || dispatch bench/cost "$@"
nodes=1 batches='1100 65536 1000000' mb=300 rounds=5 warmup=3 durable='' native='' pool='' rate='' readers=1
keys='cpu_s_per_gb mb_s'
while [ $# -gt 0 ]; do
  case $1 in
    -h | --help) usage; exit 0 ;;
    --native) native=yes; shift ;;
    --pool) pool=yes; shift ;;
    --durable) durable=fsync; shift ;;
    --nodes | --batches | --mb | --rounds | --warmup | --against | --rate | --readers)
      need_value "$@"; printf -v "${1#--}" %s "$2"; shift 2 ;;
    *) fail "unknown option $1 (see --help)" ;;
  esac
done
command -v cc >/dev/null || fail "a C compiler (cc) is missing"
[ -z "$against" ] || add_other
[ -z "$rate" ] || batches=1100 mb=10 keys='ack_p50_ms ack_p99_ms cpu_s_per_gb'
sides+=(${durable:+unflushed} ${pool:+pool})
programs=(least)
[ "$nodes$rate" != 3 ] || programs+=(replicated ${durable:+replicated-unflushed})
if [ "$readers" = 0 ]; then
  [ -n "$rate" ] && [ "$nodes$durable" = 3 ] || fail "--readers 0 needs --rate and --nodes 3, without --durable"
  programs=(replicated) keys='cpu_us_per_record ack_p50_ms ack_p99_ms allocated_bytes_per_record'
fi

measure() { # measure NAME BATCH -> JSON
  local size=$(($2 < 16384 ? (mb + 9) / 10 : mb)) what
  # A virtual machine pays for its first use of a page. Pages that were just freed spare every side that cost.
  dd if=/dev/zero of="$data/pages" bs=1M count=$((size * nodes)) status=none
  rm "$data/pages"
  if [ "$1$readers" = replicated0 ]; then "$data/$1" "$data/pages" "$2" "$((rate * 3 * $2))e-6" "$rate"; return; fi
  case $1 in
    least | replicated) "$data/$1" "$data/pages" "$2" "$size" $durable; return ;;
    replicated-unflushed) "$data/replicated" "$data/pages" "$2" "$size"; return ;;
  esac
  what=(produce --batch "$2" --mb "$size")
  [ -z "$rate" ] || what=(latency --rate "$rate" --seconds 3 --warmup 1)
  [ "$readers" != 0 ] || what+=(--readers 0 --admins "$(addresses "$1" "$nodes" 2)")
  load "${what[@]}" --servers "$(addresses "$1" "$nodes")" --topic cost --replicas "$nodes" --record 1000 \
    --pids "$(cat "$data/$1"/*.pid | paste -sd, -)"
}

build_benchmarks
make_sides cost
trap remove_sides EXIT
for name in "${programs[@]:0:2}"; do cc -O2 -march=native "$root/benchmarks/Least/$name.c" -o "$data/$name"; done
for name in "${sides[@]}"; do
  messages=9223372036854775807
  [ -z "$durable" ] || [ "$name" = unflushed ] || messages=1
  echo "log.flush.interval.messages=$messages" >"$data/config"
  inline=1
  [ "$name" != pool ] || inline=0
  DOTNET_SYSTEM_NET_SOCKETS_INLINE_COMPLETIONS=$inline \
    side "$name" up --nodes "$nodes" --config "$data/config" ${native:+--native} >/dev/null
done

echo "$(processor), load $(cut -d' ' -f1 /proc/loadavg), $nodes nodes"
printf '\n| batch | side | %s |\n|---|---|%s\n' "${keys// / | }" "$(for _ in $keys; do printf '%s' '---|'; done)"
for batch in $batches; do
  for _ in $(seq $((warmup + rounds))); do
    for name in "${programs[@]}" "${sides[@]}"; do measure "$name" "$batch" >>"$data/$name.json"; done
  done
  for name in "${programs[@]}" "${sides[@]}"; do
    echo "| $batch | $name |$(for key in $keys; do summary "$name" "$key" "$rounds"; done)"
  done
done
