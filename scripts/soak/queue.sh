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

program=tests/Interop/bin/Release/net11.0/KRaftSharp.Tests.Interop.dll
scenario=(dotnet "$root/$program" queue)
native=''
while [ $# -gt 0 ]; do
  case $1 in
    --native) native=1; shift ;;
    --with)
      need_value "$@"
      clone=$(cd "$2" && pwd)
      build_project "$clone/tests/Interop"
      scenario+=(--other "$clone/$program")
      shift 2 ;;
    *) no_options "$1"; shift ;;
  esac
done
build_project tests/Interop
if [ -n "$native" ]; then
  build_native
  "${scenario[@]}" --native "${tool_command[0]}"
else
  "${scenario[@]}"
fi
if has_kafka; then
  require_kafka
  echo "Apache Kafka:"
  "${scenario[@]}" --kafka "$kafka_jars"
fi
