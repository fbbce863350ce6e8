#!/usr/bin/env bash
# Runs other projects' applications on three nodes, and kills each node. Then it moves them as
# docs/recover/migration-from-kafka.md says. It counts the records after each stage, and no shipped alert may fire:
# check.sh stack [OPTION] [APPLICATION...]
#   connect                            Kafka Connect with an exactly-once source and a sink
#   debezium                           Debezium on PostgreSQL
#   mirror-maker                       MirrorMaker 2
#   streams-classic, streams-streams   Kafka Streams with each group protocol; also a failover and a restore
#   flink                              Flink with an exactly-once sink; also a failover and a restore
#   --validated                        only the kills, with topics that validate: Java's producer, Connect and Streams
#   --remove-record, --double-record   spoils the first application's output, so the check must fail
# It needs Debian's openjdk-17-jdk-headless, postgresql, prometheus and curl, and Maven for the jars that it does not
# find. The applications' output is in artifacts/stack.
set -euo pipefail
# shellcheck source=scripts/lib/common.sh
source "$(dirname "${BASH_SOURCE[0]}")/../lib/common.sh"

for argument in "$@"; do
  case $argument in
    -h | --help) usage; exit 0 ;;
    --remove-record | --double-record | --validated) ;;
    -*) fail "unknown option $argument" ;;
  esac
done
for program in javac promtool curl; do
  command -v "$program" >/dev/null || fail "needs $program; see --help"
done
rm -rf "$artifacts/stack"
run_tests Interop stack "$@"
