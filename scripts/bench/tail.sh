#!/usr/bin/env bash
# Measures the latency of single records on three nodes, alone and beside other work. Needs python3 and cc.
#   bench.sh tail [--rate 3000] [--seconds 6] [--rounds 5] [--against CHECKOUT]
#                 [--cases "least alone roll cleaner search restart rebalance"]
#     --native    measures the native binary
#     --against   measures the nodes and the client of another checkout too, by turns
#     least       benchmarks/Least does the same job in C without other work: the machine's own tail
#     roll        the measured topic has segments of 1 MiB
#     cleaner     each node compacts 300,000 records
#     search      searches of 600 MB follow each other
#     restart     a node that leads a third of the partitions stops in order and starts again
#     rebalance   1,000 members join a classic group, then more one by one
# Records have 1,000 bytes and acks=all, and count from the time when they were due. A first round warms up.
set -euo pipefail
# shellcheck source=scripts/lib/common.sh
source "$(dirname "${BASH_SOURCE[0]}")/../lib/common.sh"
# shellcheck source=scripts/lib/sides.sh
source "$(dirname "${BASH_SOURCE[0]}")/../lib/sides.sh"

options=(--rate 3000 --seconds 6 --rounds 5 --cases 'least alone roll cleaner search restart rebalance')
while [ $# -gt 0 ]; do
  case $1 in
    -h | --help) usage; exit 0 ;;
    --native) options+=(--flag "$1"); shift ;;
    --against) need_value "$@"; against=$2; add_other; shift 2 ;;
    --rate | --seconds | --rounds | --cases) need_value "$@"; options+=("$1" "$2"); shift 2 ;;
    *) fail "unknown option $1 (see --help)" ;;
  esac
done
for program in python3 cc; do command -v "$program" >/dev/null || fail "$program is missing"; done

build_tool
build_benchmarks
make_sides tail
trap remove_sides EXIT
cc -O2 -march=native "$root/benchmarks/Least/replicated.c" -o "$data/replicated"
printf '%s\n' log.cleaner.backoff.ms=500 group.initial.rebalance.delay.ms=0 >"$data/config"
if [ -n "$against" ]; then
  # The same load generator, on the other checkout's client. The runtime would refuse one with a lower version.
  "$against/scripts/kraftsharp" --version >/dev/null
  mkdir "$data/load"
  cp "${benchmarks%/*}"/*.{dll,json} "$data/load"
  dotnet build "$against/src/Client" -c Release -v q -p:RunAnalyzers=false -p:AssemblyVersion=99.0 -o "$data/client" >&2
  cp "$data"/client/KRaftSharp.{Client,Protocol}.dll "$data/load"
  options+=(--against "$against" --other-load "$data/load/${benchmarks##*/}")
fi
echo "$(processor), load $(cut -d' ' -f1 /proc/loadavg)"
dotnet "$benchmarks" tail --root "$root" --load "$benchmarks" --data "$data" --port "$port" "${options[@]}"
