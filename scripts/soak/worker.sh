#!/usr/bin/env bash
# Runs three ordinary workers while a busy key waits for a retry, replaces them, and kills an instance and a node.
# Each record must be handled, each key in order, and the replacement must repeat nothing.
#   soak.sh worker [--native] [--with CLONE]
#   --native       runs the nodes on the native binary
#   --with CLONE   takes every second instance from a clone of another release, and at last rolls all back to it
# With KRAFTSHARP_KAFKA_HOME, it then does the same on three nodes of Apache Kafka.
set -euo pipefail
# shellcheck source=scripts/lib/common.sh
source "$(dirname "${BASH_SOURCE[0]}")/../lib/common.sh"
# shellcheck source=scripts/lib/workers.sh
source "$root/scripts/lib/workers.sh"

soak_workers worker "$@"
