#!/usr/bin/env bash
# Compares KRaftSharp with Apache Kafka in one run with one load generator. Prints Markdown tables.
#   bench.sh [--nodes "1 3"] [--records "100 1000"] [--acks "1 all"] [--mb N] [--rounds N] [--quick]   throughput
#   bench.sh --latency [--nodes "1 3"] [--rate N]   open loop of N records per second (2000), p50 to p99.99
#   bench.sh --start [--rounds N] [--native]        start to first accepted produce, and idle memory, of one node
#   bench.sh --failover [--rounds N]                kill -9 of a leader and of the controller, three nodes
#   bench.sh --groups [--rounds N]                  1,000 members of a group: time until it is stable (needs python3)
#   bench.sh --transactions [--rounds N]            commits per second of the Java client, three nodes
#   bench.sh --console [--rounds N]                 overhead of an open console and metrics scraping, three nodes
#   bench.sh --all                                  all of these; transactions only with Apache Kafka
#     --against DIR                                 compares with another checkout instead of Apache Kafka
# Environment: KRAFTSHARP_KAFKA_HOME is a directory of Apache Kafka; without it only KRaftSharp is measured.
# KRAFTSHARP_BENCH_PORT (default 21000) is the first of the ports used, KRAFTSHARP_BENCH_DATA the directory for data.
# CPU time and memory come from the operating system, summed over all nodes. Each cell is the median of its rounds. The
# two sides alternate, after one warm-up round each. Fetches read a 1 GB topic three times per round, after warm-up
# passes.
set -euo pipefail
# shellcheck source=scripts/lib/common.sh
source "$(dirname "${BASH_SOURCE[0]}")/../lib/common.sh"
# shellcheck source=scripts/lib/sides.sh
source "$(dirname "${BASH_SOURCE[0]}")/../lib/sides.sh"

nodes='1 3' records='100 1000' acks='1 all' mb=400 rounds=3
fetch_mb=1000 warm_passes=5 rate=2000 seconds=30
what=() native='' watchers=()

while [ $# -gt 0 ]; do
  case $1 in
    --nodes) need_value "$@"; nodes=$2; shift 2 ;;
    --records) need_value "$@"; records=$2; shift 2 ;;
    --acks) need_value "$@"; acks=$2; shift 2 ;;
    --mb) need_value "$@"; mb=$2; shift 2 ;;
    --rounds) need_value "$@"; rounds=$2; shift 2 ;;
    --against) need_value "$@"; against=$2; shift 2 ;;
    --quick) mb=100 rounds=1 fetch_mb=200 warm_passes=1 seconds=3; shift ;;
    --native) native=1; shift ;;
    --rate) need_value "$@"; rate=$2; shift 2 ;;
    --latency) what+=(latency); shift ;;
    --start) what+=(start); shift ;;
    --failover) what+=(failover); shift ;;
    --groups) what+=(groups); shift ;;
    --transactions) what+=(transactions); shift ;;
    --console) what+=(console); shift ;;
    --all) what+=(throughput latency start failover groups console); ! has_kafka || what+=(transactions); shift ;;
    -h | --help) usage; exit 0 ;;
    *) fail "unknown option $1 (see --help)" ;;
  esac
done
[ "${#what[@]}" -gt 0 ] || what=(throughput)

[ -r /proc/loadavg ] || fail "the benchmarks need Linux"
for needed in groups:python3 transactions:javac console:curl; do
  [[ ${what[*]} != *${needed%:*}* ]] || command -v "${needed#*:}" >/dev/null || fail "--${needed%:*} needs ${needed#*:}"
done
[[ ${what[*]} != *transactions* ]] || require_kafka
rival='Apache Kafka'
if [ -n "$against" ]; then add_other; rival='the other checkout'; else add_kafka; fi
build_benchmarks

make_sides bench
up() { # up NAME NODES
  local options=(up --nodes "$2" --fresh)
  [ "$1" != kafka ] && [ -n "$native" ] && options+=(--native)
  side "$1" "${options[@]}" >/dev/null
}
stop_watching() {
  [ "${#watchers[@]}" -eq 0 ] || kill "${watchers[@]}" 2>/dev/null || true
  wait "${watchers[@]}" 2>/dev/null || true
  watchers=()
}
cleanup() {
  stop_watching
  remove_sides
}
trap cleanup EXIT
pids() { cat "$data/$1"/*.pid | paste -sd, -; }

# ---- numbers ----
field() { sed -nE "s/.*\"$2\": ?([0-9.]+).*/\1/p" <<<"$1"; } # field JSON NAME
ratio() { awk -v a="$1" -v b="$2" 'BEGIN { if (b > 0) printf "%.2f", a / b; else print "-" }'; }
round() { awk -v v="$1" 'BEGIN { printf (v < 10 ? "%.2f" : "%.0f"), v }'; }
machine() { echo "$(date -u +%Y-%m-%d), $(processor) load 1 min $(cut -d' ' -f1 /proc/loadavg)"; }

# ---- throughput ----
batch_of() { [ "$1" -le 100 ] && echo 16384 || echo 65536; }

# run_produce NAME NODES RECORD ACKS -> JSON
run_produce() {
  load produce --servers "$(addresses "$1" "$2")" --replicas $(($2 < 3 ? 1 : 3)) --acks "$4" --record "$3" \
    --batch "$(batch_of "$3")" --mb "$mb" --pids "$(pids "$1")"
}
# Fetches move gigabytes per second, so they need a larger topic and several passes. A shorter run would last only a few
# ticks of the CPU clock.
fill() { # fill NAME NODES RECORD -> topic
  mb=$fetch_mb run_produce "$@" all | sed -nE 's/.*"topic":"([^"]*)".*/\1/p'
}
run_fetch() { # run_fetch NAME NODES TOPIC -> JSON
  load fetch --servers "$(addresses "$1" "$2")" --topic "$3" --pids "$(pids "$1")"
}

row() { # row NODES WHAT METRIC: from the files of results
  local ours theirs='-' times='-' file=$results/${sides[1]:-none}
  ours=$(median <"$results/ours")
  if [ -s "$file" ]; then
    theirs=$(median <"$file")
    times=$(ratio "$ours" "$theirs")
    theirs=$(round "$theirs")
  fi
  printf '| %s | %s | %s | %s | %s | %s |\n' "$1" "$2" "$3" "$(round "$ours")" "$theirs" "$times"
}

throughput() {
  local count size ack name i json key
  local -A topic
  results=$data/results
  mkdir -p "$results"
  echo
  echo "## Throughput ($(machine), $mb MB per run, median of $rounds)"
  echo
  echo "More MB/s and fewer CPU-seconds are better; the last column is KRaftSharp's figure over that of $rival."
  echo
  echo "| nodes | load | figure | KRaftSharp | $rival | ratio |"
  echo '|---|---|---|---|---|---|'
  for count in $nodes; do
    for name in "${sides[@]}"; do
      say "$name: $count nodes"
      up "$name" "$count"
    done
    for size in $records; do
      for ack in $acks; do
        rm -f "$results"/*
        for i in $(seq 0 "$rounds"); do # round 0 warms up
          for name in "${sides[@]}"; do
            json=$(run_produce "$name" "$count" "$size" "$ack") || fail "$name: the load generator failed: $json"
            [ "$i" -eq 0 ] || for key in mb_s cpu_s_per_gb; do field "$json" $key >>"$results/p.$key.$name"; done
          done
        done
        say "$count nodes, $size B, acks=$ack: done"
        print_rows p "$count" "produce $size B, acks=$ack"
      done
      for name in "${sides[@]}"; do topic[$name]=$(fill "$name" "$count" "$size"); done
      for i in $(seq $((-warm_passes)) $((rounds * 3))); do
        for name in "${sides[@]}"; do
          json=$(run_fetch "$name" "$count" "${topic[$name]}") || fail "$name: the load generator failed: $json"
          [ "$i" -le 0 ] || for key in mb_s cpu_s_per_gb; do field "$json" $key >>"$results/f.$key.$name"; done
        done
      done
      say "$count nodes, $size B, fetch: done"
      print_rows f "$count" "fetch $size B"
    done
    down_all
  done
}

print_rows() { # print_rows KIND NODES LOAD
  local key name
  for key in mb_s cpu_s_per_gb; do
    for name in "${sides[@]}"; do cp "$results/$1.$key.$name" "$results/$name"; done
    row "$2" "$3" "$([ $key = mb_s ] && echo 'MB/s' || echo 'CPU-s/GB')"
  done
}

# ---- latency: single records on a fixed schedule ----
latency() {
  local count name key
  results=$data/results
  mkdir -p "$results"
  printf '\n## Latency at %s records per second (%s, %s s per run, median of %s)\n\n' "$rate" "$(machine)" "$seconds" "$rounds"
  echo "| nodes | load | figure | KRaftSharp | $rival | ratio |"
  echo '|---|---|---|---|---|---|'
  for count in $nodes; do
    rm -f "$results"/*
    for name in "${sides[@]}"; do
      up "$name" "$count"
      for _ in $(seq "$rounds"); do
        load latency --servers "$(addresses "$name" "$count")" --replicas $((count < 3 ? 1 : 3)) --rate "$rate" \
          --seconds "$seconds" --warmup $((seconds / 2)) --pids "$(pids "$name")" >>"$results/$name.json"
      done
      side "$name" down
    done
    for key in {ack,e2e}_{p50,p99,p999,p9999}_ms cpu_us_per_record rss_mb; do
      for name in "${sides[@]}"; do field "$(cat "$results/$name.json")" "$key" >"$results/$name"; done
      row "$count" '100 B, acks=all' "$key"
    done
  done
}

# ---- start and memory: one node, from a formatted directory to the first accepted record ----
# Timed from the process start as reported by the system, which excludes script overhead.
start_once() { # start_once NAME -> "milliseconds megabytes"
  local json
  json=$(KRAFTSHARP_DATA=$data/$1 load restart --servers "$(address "$1" 1)" --control "$(cluster_script "$1")" \
    --pid-file "$data/$1/1.pid" --rounds 1) || fail "$1 did not accept a record"
  sleep 5
  echo "$(round "$(field "$json" start_max_ms)") $(rss_mb "$(pids "$1")")"
}

start() {
  local name i
  echo
  echo "## Start and idle memory of one node ($(machine), median of $rounds)"
  echo
  echo '| | start to first record taken, ms | idle memory, MB |'
  echo '|---|---|---|'
  for name in "${sides[@]}"; do up "$name" 1; done
  for i in $(seq "$rounds"); do
    for name in "${sides[@]}"; do start_once "$name" >>"$data/start.$name"; done
  done
  down_all
  for name in "${sides[@]}"; do
    printf '| %s | %s | %s |\n' "$(label "$name")" "$(cut -d' ' -f1 "$data/start.$name" | median)" \
      "$(cut -d' ' -f2 "$data/start.$name" | median)"
  done
}

label() {
  case $1 in
    ours) if [ -n "$native" ]; then echo 'KRaftSharp, native'; else echo 'KRaftSharp'; fi ;;
    *) echo "$rival" ;;
  esac
}

# ---- failover ----
failover() {
  local name json
  echo
  echo "## Unavailability after kill -9, three nodes, default timeouts ($(machine), median of $rounds)"
  echo
  echo '| | of a leader to the next acknowledged record, ms | of the controller to the next created topic, ms |'
  echo '|---|---|---|'
  for name in "${sides[@]}"; do
    say "$name: failover"
    up "$name" 3
    json=$(KRAFTSHARP_DATA=$data/$name load failover --servers "$(addresses "$name" 3)" --rounds "$rounds" \
      --control "$(cluster_script "$name")") || fail "$name: the load generator failed"
    printf '| %s | %s | %s |\n' "$(label "$name")" "$(round "$(field "$json" leader_p50_ms)")" \
      "$(round "$(field "$json" controller_p50_ms)")"
    side "$name" down >/dev/null
  done
}

# ---- groups: all members at once, then one more; both sides without a delay of the first rebalance ----
groups() {
  local name protocol i json
  echo
  echo "## A group of 1,000 members, one node ($(machine), median of $rounds)"
  echo
  echo '| | protocol | all join, ms to stable | one more, ms to stable | CPU of the node for all, ms |'
  echo '|---|---|---|---|---|'
  for name in "${sides[@]}"; do up "$name" 1; done
  for protocol in classic consumer; do
    rm -f "$data"/groups.*
    for i in $(seq 0 "$rounds"); do
      for name in "${sides[@]}"; do
        say "$name: $protocol group, round $i"
        json=$(python3 "$root/scripts/bench/groups.py" --seed "$(address "$name" 1)" --protocol "$protocol" \
          --pids "$(pids "$name")") || fail "$name: the group did not become stable"
        # The first round warms up.
        [ "$i" -eq 0 ] ||
          echo "$(field "$json" join_ms) $(field "$json" rejoin_ms) $(field "$json" cpu_ms)" >>"$data/groups.$name"
      done
    done
    for name in "${sides[@]}"; do
      printf '| %s | %s | %s | %s | %s |\n' "$(label "$name")" "$protocol" \
        "$(cut -d' ' -f1 "$data/groups.$name" | median)" "$(cut -d' ' -f2 "$data/groups.$name" | median)" \
        "$(cut -d' ' -f3 "$data/groups.$name" | median)"
    done
  done
  down_all
}

# ---- transactions: one Java producer; 1, 10 and 100 records of 100 bytes per transaction ----
run_transactions() { # run_transactions NAME RECORDS -> JSON
  java -Xmx512M -cp "$kafka_jars" "$kafka_logging" \
    -Dkafka.log.level=ERROR "$root/benchmarks/Transactions/TransactionBench.java" "$(addresses "$1" 3)" "$2" \
    "${KRAFTSHARP_BENCH_SECONDS:-5}" 3 | tail -1
}

transactions() {
  local name i size json
  results=$data/results
  mkdir -p "$results"
  echo
  echo "## Transactions, commits per second of one producer, three nodes ($(machine), median of $rounds)"
  echo
  echo "| nodes | load | figure | KRaftSharp | $rival | ratio |"
  echo '|---|---|---|---|---|---|'
  for name in "${sides[@]}"; do
    say "$name: 3 nodes"
    up "$name" 3
  done
  for size in 1 10 100; do
    rm -f "$results"/*
    for i in $(seq 0 "$rounds"); do # round 0 warms up
      for name in "${sides[@]}"; do
        json=$(run_transactions "$name" "$size") || fail "$name: the producer failed: $json"
        [ "$i" -eq 0 ] || field "$json" commits_s >>"$results/$name"
      done
    done
    say "$size records a transaction: done"
    row 3 "$size records a transaction" 'commits/s'
  done
  down_all
}

# ---- console: the same load with and without an open console and metrics scraping ----
admin_address() { echo "http://127.0.0.1:$((port + 2 + $1 * 10))"; }

# Imitates a console on one node (event stream, page data every second) and Prometheus on all nodes. Uses curl with
# persistent connections, because a browser would compete with the brokers for CPU.
watch_console() {
  local id page urls=()
  for page in topics groups transactions; do urls+=("$(admin_address 1)/v1/$page"); done
  for id in 1 2 3; do urls+=("$(admin_address "$id")/metrics"); done
  curl --noproxy '*' -sN "$(admin_address 1)/v1/events" >/dev/null &
  watchers+=($!)
  for page in "${urls[@]}"; do
    curl --noproxy '*' -s --rate 1/s -o /dev/null "$page?[1-100000]" &
    watchers+=($!)
  done
}

console() {
  local i mode json key size
  results=$data/results
  mkdir -p "$results"
  echo
  echo "## An open console and metrics each second, three nodes ($(machine), $mb MB per run, median of $rounds)"
  echo
  echo '| load | figure | watched | not watched | ratio |'
  echo '|---|---|---|---|---|'
  up ours 3
  for size in $records; do
    rm -f "$results"/*
    for i in $(seq 0 "$rounds"); do # round 0 warms up
      # Alternate the order, so that neither mode always has the emptier disk.
      for mode in $([ $((i % 2)) -eq 0 ] && echo 'watched plain' || echo 'plain watched'); do
        [ "$mode" = plain ] || watch_console
        json=$(run_produce ours 3 "$size" all) || fail "the load generator failed: $json"
        stop_watching
        [ "$i" -eq 0 ] || for key in mb_s cpu_s_per_gb; do field "$json" $key >>"$results/$key.$mode"; done
      done
    done
    for key in mb_s cpu_s_per_gb; do
      printf '| produce %s B, acks=all | %s | %s | %s | %s |\n' "$size" "$([ $key = mb_s ] && echo 'MB/s' || echo 'CPU-s/GB')" \
        "$(round "$(median <"$results/$key.watched")")" "$(round "$(median <"$results/$key.plain")")" \
        "$(ratio "$(median <"$results/$key.watched")" "$(median <"$results/$key.plain")")"
    done
  done
  down_all
}

for section in "${what[@]}"; do "$section"; done
