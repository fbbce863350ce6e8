#!/usr/bin/env bash
# Measures backup and restore on a node of its own, by turns with kcat: bench.sh backup [OPTION VALUE...].
#   --mb N           the size of the topic (default 1000)
#   --partitions N   its partitions (default 4)
#   --rounds N       the number of turns (default 3)
#   --large-mb N     the size of a second topic, for the CLI's memory (default 10000; 0 for none)
#   --port N         the first of the node's ports (default: free ones)
#   --native         measures the native binary, which is built first, instead of the CLI on .NET
# Fails if a backup to a directory needs more CPU time than kcat -C into a file and its flush, a restore needs more
# than kcat -P, the CLI needs 200 MB, or the node sends records for a restore point without new ones.
# The temporary directory needs twice the larger size.
set -euo pipefail
# shellcheck source=scripts/lib/common.sh
source "$(dirname "${BASH_SOURCE[0]}")/../lib/common.sh"

run_on_tool backup "$@"
