#!/usr/bin/env bash
# Compares the search in the brokers with kcat | grep, by turns, and fails unless both find the same records.
# Then measures a producer's p99 latency without and with a continuous search.
#   bench.sh search [--mb N] [--other-mb N] [--rounds N] [--seconds N] [--nodes N]
#   --mb        size of the uncompressed topic, in JSON records of about 250 bytes (default: 2000)
#   --other-mb  size of the lz4, zstd and transactional topics before compression (default: 500)
#   --rounds    each cell is the median of this number of rounds (default: 3)
#   --seconds   duration of a latency run (default: 3)
#   --nodes     default: 1
# Needs kcat and curl. Environment: KRAFTSHARP_BENCH_PORT, KRAFTSHARP_BENCH_DATA.
set -euo pipefail
# shellcheck source=scripts/lib/common.sh
source "$(dirname "${BASH_SOURCE[0]}")/../lib/common.sh"
# shellcheck source=scripts/lib/sides.sh
source "$root/scripts/lib/sides.sh"
export LC_ALL=C

mb=2000 other_mb=500 rounds=3 seconds=3 nodes=1 needle=refunded topics=(plain lz4 zstd transactional)
while [ $# -gt 0 ]; do
  case $1 in
    --mb | --other-mb | --rounds | --seconds | --nodes)
      [[ ${2:-} =~ ^[1-9][0-9]*$ ]] || fail "$1 needs a positive number"
      name=${1#--}
      printf -v "${name/-/_}" %s "$2"; shift 2 ;;
    -h | --help) usage; exit 0 ;;
    *) fail "unknown option $1 (see --help)" ;;
  esac
done
for program in kcat curl; do command -v $program >/dev/null || fail "$program is missing"; done
servers=$(addresses ours "$nodes")

# Prints 10 MB of orders, of which one in 10,000 has the needle.
generate() {
  awk -v needle=$needle 'function pick(n) { return int(rand() * n) } BEGIN {
    srand(1); split("created paid reserved shipped delivered", states)
    for (i = 1; size < 1e7; i++) {
      line = sprintf("{\"order\":%d,\"status\":\"%s\",\"customer\":{\"id\":%d,\"email\":\"user%d@example.com\"},", i,
        i % 10000 ? states[1 + pick(5)] : needle, pick(1e6), pick(1e6))
      line = line sprintf("\"items\":[{\"sku\":\"A-%d\",\"quantity\":%d},{\"sku\":\"B-%d\",\"quantity\":1}],", pick(1e5), pick(9), pick(1e5))
      line = line sprintf("\"total\":%.2f,\"currency\":\"EUR\",\"warehouse\":\"north-%d\",\"trace\":\"%08x%08x\"}", rand() * 500,
        pick(20), pick(2e9), pick(2e9))
      print line; size += length(line)
    } }'
}
orders() { for _ in $(seq $((($1 + 9) / 10))); do cat "$data/orders"; done; }
producer=(kcat -P -q -b "$servers" -X batch.size=65536 -t)

fill() {
  orders "$mb" | "${producer[@]}" plain
  for codec in lz4 zstd; do orders "$other_mb" | "${producer[@]}" $codec -z $codec; done
  # The second producer aborts the transaction that the first one leaves open.
  mkfifo "$data/fifo"
  "${producer[@]}" transactional -X transactional.id=search <"$data/fifo" &
  disown
  { orders $((other_mb / 5 + 1)); sleep 1; kill -KILL $!; } >"$data/fifo"
  orders $((other_mb * 4 / 5 + 1)) | "${producer[@]}" transactional -X transactional.id=search -m 60
}

# With its default queue limits, kcat would spend most of the time in backoffs.
by_kcat() {
  kcat -C -q -e -b "$servers" -t "$1" -f '%p %o %s\n' -X isolation.level=read_committed -X fetch.wait.max.ms=10 \
    -X queued.min.messages=10000000 -X queued.max.messages.kbytes=1000000 | grep -F $needle
}
by_tool() { "${tool_command[@]}" search "$1" $needle -b "$servers" -f '%p %o %s\n'; }
by_route() { curl -fsS --noproxy '*' "http://127.0.0.1:$((port + 12))/v1/topics/$1/search?text=$needle&limit=0"; }
middle_of() { sort -g "$data/$1" | awk '{ v[NR] = $1 } END { print v[int((NR + 1) / 2)] }'; }
field() { sed -nE "s/.*\"$1\": ?([0-9.]+).*/\1/p" | tail -1; }

compare() {
  local way TIMEFORMAT=%R
  for way in kcat tool route; do { time "by_$way" "$1" >"$data/$way" 2>&3; } 3>&2 2>>"$data/$1.$way"; done
  cmp -s <(sort "$data/kcat") <(sort "$data/tool") || fail "$1: kcat and the tool found different records"
  cmp -s <(cut -d' ' -f1,2 "$data/kcat" | sort) <(sed -nE 's/.*"partition":([0-9]+),"offset":([0-9]+).*/\1 \2/p' "$data/route" | sort) ||
    fail "$1: kcat and the route found different records"
  echo "$(field scanned_bytes <"$data/route") $(field hits <"$data/route")" >"$data/$1.size"
}

p99() { load latency --servers "$servers" --seconds "$seconds" --warmup 1 | field ack_p99_ms; }
p99_under_search() {
  touch "$data/searching"
  while [ -e "$data/searching" ]; do by_route plain | field bytes_per_second >>"$data/rates"; done &
  p99
  rm "$data/searching"
  wait $!
}

build_tool
build_benchmarks
make_sides search
trap remove_sides EXIT
side ours up --nodes "$nodes" --timeout 180 >/dev/null
for topic in "${topics[@]}"; do "${tool_command[@]}" topics create "$topic" -p 6 -r 1 -b "$servers" >/dev/null; done
say "filling the topics"
generate >"$data/orders"
fill
sync -f "$data"
for topic in "${topics[@]}"; do by_route "$topic" >/dev/null; done
# The JIT compiler would otherwise run during the first rounds.
seconds=12 p99_under_search >/dev/null
for round in $(seq "$rounds"); do
  say "round $round of $rounds"
  for topic in "${topics[@]}"; do compare "$topic"; done
  # The order changes, so that a drift of the machine does not favour one side.
  [ $((round % 2)) = 0 ] || p99 >>"$data/alone"
  p99_under_search >>"$data/beside"
  [ $((round % 2)) = 1 ] || p99 >>"$data/alone"
done
printf '%s; nodes: %d; data in the page cache\n\n' "$(processor)" "$nodes"
echo '| topic | stored MB | hits, the same in all | kcat and grep, s | the tool with its start, s | the route, s |'
echo '|---|---|---|---|---|---|'
for topic in "${topics[@]}"; do
  echo "$topic $(cat "$data/$topic.size") $(middle_of "$topic.kcat") $(middle_of "$topic.tool") $(middle_of "$topic.route")" |
    awk '{ printf "| %s | %.0f | %d | %.2f | %.2f (%.1f x) | %.2f (%.1f x) |\n", $1, $2 / 1e6, $3, $4, $5, $4 / $5, $6, $4 / $6 }'
done
printf '\nProducer p99 in ms at 1000 records/s, each round\n  alone: %s\n  with a search (its slowest pass: %d MB/s): %s\n' \
  "$(paste -sd' ' "$data/alone")" $(($(sort -n "$data/rates" | sed -n 1p) / 1000000)) "$(paste -sd' ' "$data/beside")"
