#!/usr/bin/env bash
# Compares our Raft with DotNext.Net.Cluster, with a process for each voter, as in docs/decisions/0001-own-quorum.md.
#   bench.sh quorum [--parts kills,speed] [--runs 10] [--rounds 3] [--seconds 3] [--port 9400]
#     kills   runs each of two schedules of kill -9 --runs times, and counts the acknowledged records that were lost
#     speed   measures the commits per second of three voters --rounds times, for --seconds each
# The engines take turns. The voters listen on five ports from --port, and write to TMPDIR. It needs Linux.
# The exit code is 1 if our engine lost a record, or if a run could not be finished.
set -euo pipefail
# shellcheck source=scripts/lib/common.sh
source "$(dirname "${BASH_SOURCE[0]}")/../lib/common.sh"

options=()
while [ $# -gt 0 ]; do
  case $1 in
    --parts)
      need_value "$@"
      [[ $2 =~ ^(kills|speed)(,(kills|speed))?$ ]] || fail "--parts takes kills, speed, or both with a comma"
      options+=("$1" "$2"); shift 2 ;;
    --runs | --rounds | --seconds | --port)
      need_value "$@"
      [[ $2 =~ ^[1-9][0-9]{0,4}$ ]] || fail "$1 takes a number from 1 to 99999"
      options+=("$1" "$2"); shift 2 ;;
    -h | --help) usage; exit 0 ;;
    *) fail "unknown option $1 (see --help)" ;;
  esac
done

build_benchmarks
exec dotnet "$benchmarks" quorum "${options[@]}"
