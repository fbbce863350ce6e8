#!/usr/bin/env bash
# Measures the outbox and the inbox on PostgreSQL and one node, by turns with Wolverine's.
#   bench.sh outbox [backlog|latency|inbox|million]... [--rounds 3] [--ours]
# Prints a row for each turn, with the CPU microseconds per event. After 30 s, a turn ends with its rate so far.
#   backlog   events a second from a backlog of 100,000
#   latency   the time from the commit to the handler, at 100 events a second
#   inbox     records a second through the inbox, with a batch handler that inserts rows and with an empty one
#   million   the time of a round and the memory of our relay, with 100,000 and with a million rows
#   --ours    leaves out Wolverine
# It needs Debian's package postgresql. Environment: KRAFTSHARP_BENCH_PORT (default: 21000), KRAFTSHARP_BENCH_DATA
# (the directory for the node's data), and our client's options, such as Kafka__Producer__BatchSize.
set -euo pipefail
# shellcheck source=scripts/lib/common.sh
source "$(dirname "${BASH_SOURCE[0]}")/../lib/common.sh"
# shellcheck source=scripts/lib/sides.sh
source "$root/scripts/lib/sides.sh"

loads=() rounds=3 libraries=both
while [ $# -gt 0 ]; do
  case $1 in
    backlog | latency | inbox | million) loads+=("$1") ;;
    --rounds) need_value "$@"; rounds=$2; shift ;;
    --ours) libraries=ours ;;
    -h | --help) usage; exit 0 ;;
    *) fail "unknown option $1 (see --help)" ;;
  esac
  shift
done
[ ${#loads[@]} -gt 0 ] || loads=(backlog latency inbox million)

build_project benchmarks/Outbox
make_sides outbox
trap remove_sides EXIT
side ours up --nodes 1 >/dev/null
dotnet "$root/benchmarks/Outbox/bin/Release/net11.0/OutboxBench.dll" "$(address ours 1)" "$rounds" "$libraries" "${loads[@]}"
