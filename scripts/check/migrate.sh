#!/usr/bin/env bash
# Moves in from old releases of Apache Kafka as the manual says, under transactions and a group, and counts the
# records: check.sh migrate [--tool BINARY] [WAY...]
#   mirror-2.1, mirror-3.9     a mirror of three brokers with ZooKeeper, through a rolling restart
#   replace-3.4, replace-3.9   three nodes with KRaft are replaced, and rolled back
#   migrated                   a cluster begins on 2.1 with an old message format, is migrated by 3.9, and is replaced
#   transactions-4.4           10,000 transactions of Java's client under kills, stops, pauses, reassignments and disk
#                              moves, on two of our nodes and one of Kafka; none may hang
#   transactions               the same on three of our nodes; none may fail
#   --tool BINARY              runs our nodes from this native binary
# It needs Java 17, and Maven for the jars that it does not find. Until the next run, artifacts/migrate/WAY keeps the
# server logs and each replica of the transaction log. For transactions, it also has client.log and story.txt.
set -euo pipefail
# shellcheck source=scripts/lib/common.sh
source "$(dirname "${BASH_SOURCE[0]}")/../lib/common.sh"

case ${1:-} in
  -h | --help) usage; exit 0 ;;
  --tool) [ -x "${2:-}" ] || fail "--tool needs a native binary"; set -- --tool "$(realpath "$2")" "${@:3}" ;;
  -*) fail "unknown option $1" ;;
esac
command -v java >/dev/null || fail "needs Java 17"
rm -rf "$artifacts/migrate"
run_tests Interop migrate "$@"
