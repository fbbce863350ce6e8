#!/usr/bin/env bash
# Runs three queue workers with jobs that outlast their lock, and kills an instance and a node. Each job must be
# handled, and only an interrupted one may come twice. Then 600 jobs must outlast an outage with the same kills.
#   soak.sh queue [--native] [--with CLONE]
#   --native       runs the nodes on the native binary
#   --with CLONE   takes every second instance from a clone of another release, and rolls all back to it in an outage
# With KRAFTSHARP_KAFKA_HOME, it then does the same on three nodes of Apache Kafka.
set -euo pipefail
# shellcheck source=scripts/lib/common.sh
source "$(dirname "${BASH_SOURCE[0]}")/../lib/common.sh"
# shellcheck source=scripts/lib/workers.sh
source "$root/scripts/lib/workers.sh"

soak_workers queue "$@"
