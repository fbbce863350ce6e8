#!/usr/bin/env bash
# Replaces three tiered nodes of Apache Kafka one by one under load, and reads every record back after each step.
#   soak.sh tiered PLUGIN_PROPERTIES [STORE_URL] [--port-base P]
# PLUGIN_PROPERTIES has the lines with which Kafka uses its storage plugin, and an empty store. Our nodes get the same
# lines; with STORE_URL, that replaces the plugin's. Node N listens at P + 2 * N (default: 25092).
# In between, a new replica of each kind starts from the store behind a leader of the other kind, and then leads.
# Needs Java and KRAFTSHARP_KAFKA_HOME. Exits with 1 if a record is missing, duplicated or out of order.
set -euo pipefail
# shellcheck source=scripts/lib/common.sh
source "$(dirname "${BASH_SOURCE[0]}")/../lib/common.sh"

base=25092 given=()
while [ $# -gt 0 ]; do
  case $1 in
    -h | --help) usage; exit 0 ;;
    --port-base) need_value "$@"; base=$2; shift 2 ;;
    -*) fail "unknown option $1 (see --help)" ;;
    *) given+=("$1"); shift ;;
  esac
done
[ -f "${given[0]:-}" ] || fail "the file with the plugin's properties is missing (see --help)"
require_kafka
build_project tests/Interop
build_tool
KRAFTSHARP_TEST_TOOL=${tool_command[1]} dotnet "$root/tests/Interop/bin/Release/net11.0/KRaftSharp.Tests.Interop.dll" \
  tiered "${given[0]}" "${given[1]:-}" "$base"
