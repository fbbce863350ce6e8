#!/usr/bin/env bash
# Sends the heaviest HTTP requests to a node of its own with a heap of 256 MB, by turns with calm periods.
#   bench.sh http [SECONDS [PATTERN...]]     defaults: 60 seconds of load, with all patterns at once
# Prints a producer's p99. Fails if the node ends or is fenced, an allocation fails, or the console gets an error.
set -euo pipefail
# shellcheck source=scripts/lib/common.sh
source "$(dirname "${BASH_SOURCE[0]}")/../lib/common.sh"

run_on_tool http "${1:-60}" "${@:2}"
