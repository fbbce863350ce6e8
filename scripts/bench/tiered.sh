#!/usr/bin/env bash
# Measures tiered storage on nodes of its own: bench.sh tiered [PART...] [OPTION VALUE...]. The default is all parts.
#   read       one consumer on cold history, by turns with a plain download of the same objects
#   latency    a producer's p99 during uploads and cold reads, by turns with a calm node
#   replica    the time until a new replica of a large partition is in sync, without tiering and with it
#   start      the start and the memory of a node with --segments N remote segments (default 100000), and with a few
# Options:
#   --store folder   a temporary directory. The default is SeaweedFS, if scripts/lib/install-clients.sh installed it.
#   --delay-ms N     read: also measure with this delay for each request to SeaweedFS (default 100)
#   --mb N           the size of the history; several times the cache of 192 MiB (default 2000)
#   --replica-mb N   replica: the size of the partition (default 10000); the disk must hold three times that
#   --segment-mb N   the size of a segment (default 256)
#   --seconds N      the length of each turn of latency (default 5)
#   --rounds N       the number of turns (default 3)
#   --port N         the first of the nodes' ports (default: free ones)
# Fails if a consumer stays below 80 % of the download, if the p99 more than doubles, if a new replica is not ten
# times quicker, or if the segments cost a second or 100 MB at the start.
set -euo pipefail
# shellcheck source=scripts/lib/common.sh
source "$(dirname "${BASH_SOURCE[0]}")/../lib/common.sh"

run_on_tool tiered "$@"
