#!/usr/bin/env bash
# Estimates how many cores a node can use, from the CPU time of its busiest strand, connection or lock. On a machine
# with 8 cores or more, also measures the throughput with 2, 4, 8 and more cores for each node. Needs Linux and taskset.
#   bench.sh cores [--loads producers,consumers,transactions,commits,tls] [--nodes 3] [--seconds 10] [--warmup 5]
#     --tool COMMAND    'dotnet DIR/kraftsharp.dll', or a native binary, which gets no estimate (default: this checkout)
#     --processors 32   the cores that a node is told it has during the estimate
#     --top 4           the serial resources to list for each load
#     --cores 2,4       only measures the throughput, with these cores for each node, even if nodes must share them
#     --set KEY=VALUE   a setting of the nodes; repeat it for more
# Each client has one operation in flight, with acks=all and a replica on each node:
#     producers         192 producers write 1 KB, each to its own partition
#     consumers         480 consumers in 20 groups fetch and then commit, beside 24 producers
#     transactions      96 producers commit a transaction with one record
#     commits           64 members of one group commit an offset
#     tls               48 producers write 64 KB with SASL_SSL
# The CPU time and the allocated bytes of an operation are those of all nodes together.
# Environment: as for bench.sh broker.
set -euo pipefail
# shellcheck source=scripts/lib/common.sh
source "$(dirname "${BASH_SOURCE[0]}")/../lib/common.sh"
# shellcheck source=scripts/lib/sides.sh
source "$root/scripts/lib/sides.sh"

options=() tool_command=()
while [ $# -gt 0 ]; do
  case $1 in
    --loads | --nodes | --seconds | --warmup | --processors | --top | --cores | --set)
      need_value "$@"; options+=("$1" "$2"); shift 2 ;;
    --tool) need_value "$@"; read -ra tool_command <<<"$2"; shift 2 ;;
    -h | --help) usage; exit 0 ;;
    *) fail "unknown option $1 (see --help)" ;;
  esac
done

[ ${#tool_command[@]} -gt 0 ] || build_tool
build_benchmarks
make_sides cores
trap '"${tool_command[@]}" dev down --data "$data/ours" >/dev/null 2>&1 || true; rm -rf "$data"' EXIT
echo "$(processor), load $(cut -d' ' -f1 /proc/loadavg)"
dotnet "$benchmarks" cores --data "$data" --port "$port" --tool "${tool_command[*]}" "${options[@]}"
