#!/usr/bin/env bash
# Runs three queue workers with jobs that outlast their lock, and kills an instance and a node. Each job must be
# handled, and only an interrupted one may come twice. Then 600 jobs must outlast an outage with the same kills.
#   soak.sh queue
# With KRAFTSHARP_KAFKA_HOME, it then does the same on three nodes of Apache Kafka.
set -euo pipefail
# shellcheck source=scripts/lib/common.sh
source "$(dirname "${BASH_SOURCE[0]}")/../lib/common.sh"

no_options "$@"
build_project tests/Interop
scenario=(dotnet "$root/tests/Interop/bin/Release/net10.0/KRaftSharp.Tests.Interop.dll" queue)
"${scenario[@]}"
if has_kafka; then
  require_kafka
  echo "Apache Kafka:"
  "${scenario[@]}" "$kafka_jars"
fi
