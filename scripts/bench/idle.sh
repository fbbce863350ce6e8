#!/usr/bin/env bash
# Measures nodes without clients: the CPU time of a cluster with one topic, and the start and memory of one node.
#   bench.sh idle [--parts cpu,start] [--nodes 3] [--settle 300] [--seconds 20] [--rounds 3]
#     --parts ids        one node with 100 ended transactional ids, with --ids 1000000, and after their expiry
#     --parts tls        the CPU time of one node with TLS and SASL
#     --against DIR      also measures another checkout of KRaftSharp
# --settle is the time in seconds before the first round, in which the JIT compiler does most of its work.
# Environment: as for bench.sh broker.
set -euo pipefail
# shellcheck source=scripts/lib/common.sh
source "$(dirname "${BASH_SOURCE[0]}")/../lib/common.sh"
# shellcheck source=scripts/lib/sides.sh
source "$root/scripts/lib/sides.sh"

options=(--script "$(cluster_script ours)")
while [ $# -gt 0 ]; do
  case $1 in
    --parts | --ids | --nodes | --settle | --seconds | --rounds) need_value "$@"; options+=("$1" "$2"); shift 2 ;;
    --against) need_value "$@"; against=$2; add_other; options+=(--script "$(cluster_script other)"); shift 2 ;;
    -h | --help) usage; exit 0 ;;
    *) fail "unknown option $1 (see --help)" ;;
  esac
done

build_benchmarks
build_tool
make_sides idle
trap remove_sides EXIT
processor
dotnet "$benchmarks" idle --data "$data" --port "$port" "${options[@]}"
