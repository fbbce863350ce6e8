#!/usr/bin/env bash
# Sends the heaviest HTTP requests to a node of its own with a heap of 256 MB, by turns with calm periods.
#   bench.sh http [SECONDS [PATTERN...]]     defaults: 60 seconds of load, with all patterns at once
# Fails if the node ends, an allocation fails, the console gets an error, or a producer's p99 more than doubles.
set -euo pipefail
# shellcheck source=scripts/lib/common.sh
source "$(dirname "${BASH_SOURCE[0]}")/../lib/common.sh"

case ${1:-} in
  -h | --help) usage; exit 0 ;;
esac
KRAFTSHARP_PRECOMPILE="wait" build_tool
build_benchmarks
exec dotnet "$benchmarks" http "${tool_command[*]}" "${1:-60}" "${@:2}"
