#!/usr/bin/env bash
# Prints the CPU time of a start, an append, a fetch, a roll, a truncation and a new replica: bench.sh growth
# Each thing that grows is tried at two amounts by turns. A step should keep its time, and a whole pass take ten times it.
set -euo pipefail
# shellcheck source=scripts/lib/common.sh
source "$(dirname "${BASH_SOURCE[0]}")/../lib/common.sh"

no_options "$@"
build_benchmarks
DOTNET_TieredCompilation=0 exec dotnet "$benchmarks" growth
