#!/usr/bin/env bash
# Measures a mirror from one node: its first copy beside kcat and a producer, its lag, and many partitions.
#   bench.sh mirror [--parts copy,lag,scale] [--nodes 1] [--mb 500] [--rounds 3] [--seconds 10]
#                   [--partitions 1000,10000]
# --nodes is the size of the cluster that gets the copy. Environment: as for bench.sh broker.
set -euo pipefail
# shellcheck source=scripts/lib/common.sh
source "$(dirname "${BASH_SOURCE[0]}")/../lib/common.sh"
# shellcheck source=scripts/lib/sides.sh
source "$(dirname "${BASH_SOURCE[0]}")/../lib/sides.sh"

options=()
while [ $# -gt 0 ]; do
  case $1 in
    --parts | --nodes | --mb | --rounds | --seconds | --partitions) need_value "$@"; options+=("$1" "$2"); shift 2 ;;
    -h | --help) usage; exit 0 ;;
    *) fail "unknown option $1 (see --help)" ;;
  esac
done
command -v kcat >/dev/null || fail "kcat is missing"

build_benchmarks
build_tool
against=$root
add_other
make_sides mirror
trap remove_sides EXIT
processor
dotnet "$benchmarks" mirror --script "$root/scripts/cluster.sh" --data "$data" --port "$port" "${options[@]}"
