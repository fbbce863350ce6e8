#!/usr/bin/env bash
# Runs three nodes with default settings and TLS under transactions, groups, a queue, compaction and retention, with
# kills, pauses and power cuts: soak.sh endurance [--minutes N] [OPTIONS]
#   --minutes N     the time under load (default: 120); drift is judged from about 6 minutes on
#   --tool FILE     run this native binary or kraftsharp.dll (default: $KRAFTSHARP, or the native binary of this clone)
#   --rate N        records per second for each of the three busiest producers (default: 300)
#   --seed S        repeat the durations of an earlier run's faults
#   --port-base P   the nodes listen at P + 3 to P + 11 (default: 11000)
#   --report DIR    a new directory for the summary, the logs and the disks (default: artifacts/endurance/TIME)
#   --plant-loss    switch off the flushes of one topic; the run must fail at its first power cut
#   --plant-leak    leave ten connections a second open on one node; a run of 6 to 10 minutes must fail
# It needs Linux, root, loop devices and mkfs.ext4. With KRAFTSHARP_KAFKA_HOME, Java's client runs too.
# Exits with 1 if a record is lost or doubled, if work stalls, or if memory, descriptors, threads, disk use or latency
# drift upward, and with 3 if the run was too short to judge drift; see docs/internals/testing.md.
set -euo pipefail
# shellcheck source=scripts/lib/common.sh
source "$(dirname "${BASH_SOURCE[0]}")/../lib/common.sh"
PATH=$PATH:/usr/sbin

report=$artifacts/endurance/$(date +%Y%m%d-%H%M%S) tool=${KRAFTSHARP:-} options=(--minutes 120)
while [ $# -gt 0 ]; do
  case $1 in
    --report) need_value "$@"; report=$2; shift 2 ;;
    --tool) need_value "$@"; tool=$2; shift 2 ;;
    --minutes | --rate | --seed | --port-base) need_value "$@"; options+=("$1" "$2"); shift 2 ;;
    --plant-loss | --plant-leak) options+=("$1"); shift ;;
    *) no_options "$1"; shift ;;
  esac
done
[ ! -e "$report" ] || fail "$report exists: choose a new directory"
unshare --mount true || fail "needs Linux and root, to mount the disks of the nodes"
command -v mkfs.ext4 >/dev/null || fail "mkfs.ext4 is missing: install e2fsprogs"
if has_kafka; then
  require_kafka
  options+=(--java "$kafka_jars")
fi
if [ -z "$tool" ]; then
  build_native
  tool=${tool_command[0]}
fi
build_project tests/Chaos
# In a namespace of their own, the mounts disappear with the last process of the run.
exec unshare --mount dotnet "$root/tests/Chaos/bin/Release/net11.0/KRaftSharp.Chaos.dll" --endurance --tool "$tool" \
  --report "$report" --data "$report/disks" "${options[@]}"
