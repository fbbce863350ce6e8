#!/usr/bin/env bash
# Measures one node with SASL_SSL and the authorizer: throughput, server CPU per GB, and authentications per second.
#   bench.sh secure [--mb N] [--seconds N] [--rounds N]
#   --mb        data per run, in records of 1000 bytes (default: 1000)
#   --seconds   duration of a run of authentications: a full TLS handshake, ApiVersions and SASL each (default: 2)
#   --rounds    rounds after one to warm up; each cell is their median (default: 3)
# Both sides have the same settings and the same client, ours, which shares the machine with the server.
# Environment: KRAFTSHARP_KAFKA_HOME (to measure Apache Kafka too), KRAFTSHARP_BENCH_PORT, KRAFTSHARP_BENCH_DATA.
set -euo pipefail
# shellcheck source=scripts/lib/common.sh
source "$(dirname "${BASH_SOURCE[0]}")/../lib/common.sh"
# shellcheck source=scripts/lib/sides.sh
source "$root/scripts/lib/sides.sh"

mb=1000 seconds=2 rounds=3
while [ $# -gt 0 ]; do
  case $1 in
    --mb | --seconds | --rounds)
      [[ ${2:-} =~ ^[1-9][0-9]*$ ]] || fail "$1 needs a positive number"
      printf -v "${1#--}" %s "$2"; shift 2 ;;
    -h | --help) usage; exit 0 ;;
    *) fail "unknown option $1 (see --help)" ;;
  esac
done

tool() { "${tool_command[@]}" "$@" --command-config "$data/$name/security/alice.properties" --timeout-ms 60000; }
cpu_seconds() { sed 's/.*) //' "/proc/$(cat "$data/$name/1.pid")/stat" | awk -v hz="$(getconf CLK_TCK)" '{ print ($12 + $13) / hz }'; }
perf() { tool perf "$@" --output json | tr -d ' \n' | sed -E "s/.*\"seconds\":([0-9.]+).*/$mb \1/"; }
logins() { dotnet "$benchmarks" secure logins "$data/$name/security/alice.$1" "$seconds"; }

# measure CELL COMMAND...: the command prints an amount and its seconds. Records the rate, and CPU seconds per 1000.
measure() {
  local before result
  before=$(cpu_seconds)
  result=$("${@:2}")
  [ "$round" -eq 0 ] || echo "$result $before $(cpu_seconds)" | awk '{ print $1 / $2, ($4 - $3) * 1000 / $1 }' >>"$data/$name.$1"
}

# row LABEL CELL COLUMN FORMAT
row() {
  printf '| %s |' "$1"
  for name in "${sides[@]}"; do
    cut -d' ' -f"$3" "$data/$name.$2" | sort -g | awk -v f=" $4 |" '{ v[NR] = $1 } END { printf f, v[int((NR + 1) / 2)] }'
  done
  echo
}

add_kafka
build_tool
build_benchmarks
make_sides secure
trap remove_sides EXIT
echo log.segment.delete.delay.ms=100 >"$data/config"
for name in "${sides[@]}"; do side "$name" up --secure --nodes 1 --config "$data/config" --timeout 180 >/dev/null; done
for round in $(seq 0 "$rounds"); do
  for name in "${sides[@]}"; do
    say "$name: round $round of $rounds"
    tool topics create "demo-$round" --partitions 6 >/dev/null
    measure produce perf produce "demo-$round" --records $((mb * 1000)) --record-size 1000 --batch-size 262144
    measure consume perf consume "demo-$round"
    measure PLAIN logins conf
    measure SCRAM-SHA-512 logins properties
    tool topics delete "demo-$round" >/dev/null
  done
done
echo "| SASL_SSL on $(processor) |$(printf ' %s |' "${sides[@]}")"
echo "|---|$(printf '%.0s---|' "${sides[@]}")"
for cell in produce consume; do
  row "$cell, MB/s" $cell 1 %.0f
  row "$cell, server CPU s/GB" $cell 2 %.2f
done
for cell in PLAIN SCRAM-SHA-512; do
  row "$cell logins/s" $cell 1 %.0f
  row "$cell, server CPU ms/login" $cell 2 %.2f
done
