#!/usr/bin/env bash
# Measures this checkout beside Apache Kafka, by turns, and prints the tables of docs/reference/benchmarks.md.
#   bench.sh report [--native] [--binary FILE] [--write] [--quick] [--against CHECKOUT] [PART...]
#   --native   also measures the native binary, which is built first: in the parts start, large and native
#   --binary   a native binary for the part large, which is not built
#   --write    puts the tables into docs/reference/benchmarks.md and README.md, and draws the chart
#   --quick    one short round without warm-up: shows that the report works, but its figures mean nothing
#   --against  also measures another checkout of KRaftSharp, in the parts traffic, writes, wide, ordinary, deletion and cloud
#   PART       start, failover, traffic, writes, reads, wide, ordinary, partitions, large, native, deletion, copies, clients or cloud.
#              The default is all; cloud only for root, because it needs namespaces, FUSE, loop devices, ext4 and iproute2
# It takes about two hours, and needs Linux, Java, kcat, curl, a C compiler and an otherwise idle machine.
# Environment: KRAFTSHARP_KAFKA_HOME (a directory of Apache Kafka 4), KRAFTSHARP_BENCH_PORT (default: 21000),
# KRAFTSHARP_BENCH_DATA (the directory for the nodes' data).
set -euo pipefail
# shellcheck source=scripts/lib/common.sh
source "$(dirname "${BASH_SOURCE[0]}")/../lib/common.sh"
# shellcheck source=scripts/lib/sides.sh
source "$root/scripts/lib/sides.sh"

options=() parts=() binary=''
given=$*
while [ $# -gt 0 ]; do
  case $1 in
    --native | --write | --quick) options+=("$1" yes) ;;
    --binary) need_value "$@"; [ -x "$2" ] || fail "$2 is not a program"; binary=$(realpath "$2"); shift ;;
    --against) need_value "$@"; against=$2; add_other; options+=("$1" "$2"); shift ;;
    start | failover | traffic | writes | reads | wide | ordinary | partitions | large | native | deletion | copies | clients | cloud) parts+=("$1") ;;
    -h | --help) usage; exit 0 ;;
    *) fail "unknown option $1 (see --help)" ;;
  esac
  shift
done
[[ $given != *--quick* || $given != *--write* ]] || fail "the figures of --quick mean nothing, so --write does not take them"
if [ ${#parts[@]} = 0 ]; then
  parts=(start failover traffic writes reads wide ordinary partitions large deletion copies clients)
  [ "$EUID" != 0 ] || parts+=(cloud)
  [[ $given != *--native* ]] || parts+=(native)
fi
[[ -z $against || $given != *--write* ]] || fail "the manual shows no other checkout, so --write does not take --against"
[[ ${parts[*]} != *native* || $given == *--native* ]] || fail "the part native needs --native"
[[ ${parts[*]} != *cloud* || $EUID = 0 ]] || fail "the part cloud needs root"
for part in "${parts[@]}"; do options+=(--part "$part"); done
export KRAFTSHARP_START_TIMEOUT=600
[ -r /proc/loadavg ] || fail "the benchmarks need Linux"
command -v kcat >/dev/null || fail "kcat is missing"
command -v cc >/dev/null || fail "a C compiler (cc) is missing"
require_kafka
build_benchmarks
if [[ $given == *--native* ]]; then build_native; binary=${binary:-${tool_command[0]}}; fi
[ -z "$binary" ] || options+=(--binary "$binary")
if [ -z "$binary" ] || [ "${parts[*]}" != large ]; then
  build_tool
  for word in "${tool_command[@]}"; do options+=(--tool "$word"); done
fi
for word in java -Xms1G -Xmx1G -XX:+UseG1GC -XX:MaxGCPauseMillis=20 -XX:InitiatingHeapOccupancyPercent=35 \
  -XX:+ExplicitGCInvokesConcurrent -cp "$kafka_jars" "$kafka_logging" kafka.Kafka; do
  options+=(--kafka "$word")
done
for word in -Xmx1G -Xmn256m -XX:+UseSerialGC -cp "$kafka_jars" "$root/benchmarks/Traffic/Traffic.java"; do
  options+=(--traffic-load "$word")
done

kafka_version=$(compgen -G "${kafka_jars%\*}kafka-raft-*.jar" | sed 's/.*kafka-raft-//; s/\.jar$//')
java_version=$(java -version 2>&1 | sed -n '1s/.*"\(.*\)".*/\1/p')
bench=${benchmarks%.dll}
report=''
stop() {
  trap '' INT TERM
  if [ -n "$report" ] && kill -- "-$report" 2>/dev/null; then wait "$report" || true; fi
  remove_sides
}

against=${against:-$root} # also the source of the mirror
sides=(ours other kafka native)
[[ ${parts[*]} != large && ${parts[*]} != cloud ]] || sides=() # they run their own nodes
make_sides report
rig=()
if [[ ${parts[*]} == *cloud* ]]; then
  "$against/scripts/kraftsharp" --version >/dev/null # builds it while there is a network
  rig=("$root/benchmarks/Cloud/rig.sh" "$data")
fi
trap stop EXIT
trap 'exit 130' INT TERM HUP
set -m # a process group of its own, which ends with this script
"${rig[@]}" "$bench" report --root "$root" --data "$data" --port "$port" "${options[@]}" \
  --machine "$(processor), Apache Kafka $kafka_version on Java $java_version" \
  --client "ours='$bench' worker ours" --client "confluent='$bench' worker confluent" \
  --client "java=java -Xmx1G -cp '$kafka_jars' '$root/benchmarks/Clients/JavaClient.java'" </dev/null &
report=$!
set +m
wait "$report"
