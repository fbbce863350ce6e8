#!/usr/bin/env bash
# Consumes six partitions with a group of three members, while one member is killed and another joins.
#   soak.sh groups CLIENT [--protocol classic|consumer] [--upgrade] [--input FILE] [--keep]
# CLIENT is kcat, python (python3-confluent-kafka), kafkajs, platformatic or java. Run scripts/lib/install-clients.sh
# first for kafkajs and platformatic.
# --upgrade restarts the members one by one with the consumer protocol, instead of killing one.
# FILE has gzipped "key<TAB>value" lines (default: samples/flights.tsv.gz).
# Every record must arrive, in order per key, and the lag must reach zero. Duplicates are allowed only after a kill.
# Environment: KRAFTSHARP_KAFKA_HOME (for Java) and the variables of cluster.sh. The cluster in KRAFTSHARP_DATA is
# deleted.
set -euo pipefail
# shellcheck source=scripts/lib/common.sh
source "$(dirname "${BASH_SOURCE[0]}")/../lib/common.sh"
# shellcheck source=scripts/lib/soak.sh
source "$(dirname "${BASH_SOURCE[0]}")/../lib/soak.sh"

client=${1:-} protocol=classic upgrade=''
case $client in
  kcat | python | kafkajs | platformatic | java) shift ;;
  -h | --help | '') usage; exit 0 ;;
  *) fail "unknown client $client (see --help)" ;;
esac
[ "$client" != java ] || require_kafka
while [ $# -gt 0 ]; do
  case $1 in
    --protocol) protocol=${2:-}; shift 2 ;;
    --upgrade) upgrade=1; shift ;;
    --input) input=${2:-}; shift 2 ;;
    --keep) keep=1; shift ;;
    *) fail "unknown option $1 (see --help)" ;;
  esac
done

SESSION_MS=20000 # long enough for a client on an overloaded machine
# librdkafka's sticky assignor adds user data to assignments, which prevents the upgrade, in Kafka too.
if [ -n "$upgrade" ]; then export ASSIGNOR=range; fi
input=$(cd "$(dirname "$input")" && pwd)/$(basename "$input")

change=kill
[ -z "$upgrade" ] || change=upgrade
build_project tests/Interop
prepare_soak "soak"
trap finish_soak EXIT
create_topic soak
build_tool
KRAFTSHARP_TEST_TOOL=${tool_command[1]} dotnet "$root/tests/Interop/bin/Release/net11.0/KRaftSharp.Tests.Interop.dll" \
  groups "$bootstrap" soak "$input" "$client" "$protocol" "$change"
