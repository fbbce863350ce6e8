#!/usr/bin/env bash
# Injects faults into a three-node cluster under client load: scripts/check.sh chaos --minutes N [--seed S]
#   --rate N        records per second for each of the three producers (default: 300)
#   --faults LIST   inject only these, such as DiskStall,Isolation (default: all; the summary lists them)
#   --rolling       only restart the nodes in turn; any client error is then a violation
#   --balance       only switch the balancer on, add a broker, and kill a node for good; the cluster must become even
#   --threads       only stop single threads and kill nodes, under transactions, retention and compaction; needs ptrace
#   --tool FILE     run this native binary or kraftsharp.dll (default: the build of this clone)
#   --plant-loss    truncate one partition on every node to test the checker; the run must fail
#   --btrfs         put the nodes on Btrfs, for unreadable blocks and for quotas; needs btrfs-progs
#   --loopback      run without network namespaces
#   --port-base P   with --loopback or --threads, nodes listen at P + 3, P + 6 and P + 9 (default: 11000)
#   --data DIR      data directory of the nodes (default: a temporary one, removed at the end)
#   --report DIR    directory for summary.txt, timeline.svg and the server logs (default: artifacts/chaos)
# Network namespaces, small file systems and time namespaces need root. Unavailable faults are listed and skipped.
# Exits with 1 if the history checker finds a violation, a producer gets an error that it cannot retry, or a
# transaction does not end; see docs/internals/testing.md.
set -euo pipefail
# shellcheck source=scripts/lib/common.sh
source "$(dirname "${BASH_SOURCE[0]}")/../lib/common.sh"

case ${1:-} in
  -h | --help | '') usage; exit 0 ;;
esac
report=$artifacts/chaos data='' tool=''
rest=()
while [ $# -gt 0 ]; do
  case $1 in
    --report) report=${2:-}; [ -n "$report" ] || fail "--report needs a directory"; shift 2 ;;
    --data) data=${2:-}; [ -n "$data" ] || fail "--data needs a directory"; shift 2 ;;
    --tool) [ -f "${2:-}" ] || fail "--tool needs a file"; tool=$(realpath "$2"); shift 2 ;;
    *) rest+=("$1"); shift ;;
  esac
done
[ "$(uname)" = Linux ] || fail "needs Linux"
[ -n "$tool" ] || KRAFTSHARP_PRECOMPILE=${KRAFTSHARP_PRECOMPILE:-wait} build_tool
cd "$root"
build_project tests/Chaos
mkdir -p "$report"
rm -f "$report"/*.log "$report"/*.txt "$report"/*.svg "$report"/*.json
[ -n "$data" ] || data=$(mktemp -d -u "${TMPDIR:-/tmp}/kraftsharp-chaos.XXXXXX")
code=0
dotnet tests/Chaos/bin/Release/net11.0/KRaftSharp.Chaos.dll --tool "${tool:-${tool_command[1]}}" --report "$report" \
  --data "$data" "${rest[@]}" || code=$?
[ "$code" -eq 2 ] || echo "report: $report"
exit "$code"
