#!/usr/bin/env bash
# Injects faults into a three-node cluster under client load: scripts/check.sh chaos --minutes N [--seed S]
#   --rate N        records per second for each of the three producers (default: 300)
#   --faults LIST   inject only these, such as DiskStall,Isolation (default: all; the summary lists them)
#   --rolling       only restart the nodes in turn; any client error is then a violation
#   --balance       only switch the balancer on, add a broker, and kill a node for good; the cluster must become even
#   --plant-loss    truncate one partition on every node to test the checker; the run must fail
#   --btrfs         put the nodes on Btrfs, for unreadable blocks and for quotas; needs btrfs-progs
#   --loopback      run without network namespaces
#   --port-base P   with --loopback, nodes listen at P + 10, P + 20 and P + 30 (default: 43000)
#   --data DIR      data directory of the nodes (default: a temporary one, removed at the end)
#   --report DIR    directory for summary.txt, timeline.svg and the server logs (default: artifacts/chaos)
# Network namespaces, small file systems and time namespaces need root. Unavailable faults are listed and skipped.
# Exits with 1 if the history checker finds a violation; see docs/internals/testing.md.
set -euo pipefail
# shellcheck source=scripts/lib/common.sh
source "$(dirname "${BASH_SOURCE[0]}")/../lib/common.sh"

case ${1:-} in
  -h | --help | '') usage; exit 0 ;;
esac
report=$artifacts/chaos data=''
rest=()
while [ $# -gt 0 ]; do
  case $1 in
    --report) report=${2:-}; [ -n "$report" ] || fail "--report needs a directory"; shift 2 ;;
    --data) data=${2:-}; [ -n "$data" ] || fail "--data needs a directory"; shift 2 ;;
    *) rest+=("$1"); shift ;;
  esac
done
[ "$(uname)" = Linux ] || fail "needs Linux"
KRAFTSHARP_PRECOMPILE=${KRAFTSHARP_PRECOMPILE:-wait} build_tool
cd "$root"
build_project tests/Chaos
mkdir -p "$report"
rm -f "$report"/*.log "$report"/*.txt "$report"/*.svg "$report"/*.json
[ -n "$data" ] || data=$(mktemp -d -u "${TMPDIR:-/tmp}/kraftsharp-chaos.XXXXXX")
code=0
dotnet tests/Chaos/bin/Release/net10.0/KRaftSharp.Chaos.dll --tool "${tool_command[*]}" --report "$report" \
  --data "$data" "${rest[@]}" || code=$?
[ "$code" -eq 2 ] || echo "report: $report"
exit "$code"
