#!/usr/bin/env bash
# Compares KRaftSharp.Client, Confluent.Kafka and the Java client against KRaftSharp brokers.
#   bench.sh client [produce|consume|floor|scenarios|worker|queue]...
#             [--sizes "100 1000"] [--acks "1 all"] [--partitions "1 6"]
#             [--batch KB] [--mb 400] [--rounds 5] [--warmup 6] [--nodes 1] [--only REGEX] [--client NAME=COMMAND]...
# Prints records per second, the client's CPU microseconds per record (user and system) and latencies. Each client is
# one process, and they take turns. Each cell is the median of its rounds.
#   produce     "post" awaits only the flush; "await" awaits every send, with 10,000 pending
#   consume     "read" takes one record at a time; "poll" reads in place if the client can
#   scenarios   fixed workloads with string keys, transactions and latencies
#   worker      a hosted worker: the records that restarts repeat, and its memory and CPU time with a backlog
#   queue       queue workers: their jobs per second, the CPU time of a job, and its wait at an idle one; use --nodes 3
#   floor       only writes 1 KB records to a process that discards them: the minimum cost of any client
#   --batch     batch.size for produce and floor, in KB (default: 64)
#   --warmup    seconds for which a client runs each kind of workload before it is measured
#   --only      runs only the workloads with a matching name
#   --client    adds a client: a command that behaves like benchmarks/Clients/ClientWorker.cs
# Environment: KRAFTSHARP_KAFKA_HOME (needed for the Java client), KRAFTSHARP_BENCH_PORT (default: 21000),
# KRAFTSHARP_BENCH_DATA (the directory for the brokers' data), KRAFTSHARP_DEKAF_HOME (adds the Dekaf client:
# a directory with the assemblies of its package and of its dependencies).
set -euo pipefail
# shellcheck source=scripts/lib/common.sh
source "$(dirname "${BASH_SOURCE[0]}")/../lib/common.sh"
# shellcheck source=scripts/lib/sides.sh
source "$root/scripts/lib/sides.sh"

options=(--sizes '100 1000' --acks '1 all' --partitions '1 6' --rounds 5 --warmup 6 --only .)
mb=400 batch=64 nodes=1 what=''
while [ $# -gt 0 ]; do
  case $1 in
    produce | consume | floor | scenarios | worker | queue) what+=" $1"; shift; continue ;;
    --mb | --batch | --nodes) need_value "$@"; printf -v "${1#--}" %s "$2" ;;
    --sizes | --acks | --partitions | --rounds | --warmup | --only | --client) need_value "$@"; options+=("$1" "$2") ;;
    -h | --help) usage; exit 0 ;;
    *) fail "unknown option $1 (see --help)" ;;
  esac
  shift 2
done

build_benchmarks
bench=${benchmarks%.dll}
runs=()
for one in ${what:-floor produce consume}; do
  [[ $one != worker && $one != queue ]] || continue
  [ "$one" = floor ] || { runs+=(--run "$one"); continue; }
  printf '%s\n' "| 1 KB records, sent from | records/s | CPU us/record |" "|---|---|---|"
  for kept in 1 64; do
    "$bench" floor "$((mb * 4))" "$kept" "$batch" | awk -v kept="$kept" '{ print "|", kept, "MB |", $1, "|", $2, "|" }'
  done
done
[ ${#runs[@]} -gt 0 ] || [[ $what == *worker* || $what == *queue* ]] || exit 0

clients=(--client "ours='$bench' worker ours" --client "confluent='$bench' worker confluent")
if has_kafka; then
  require_kafka
  clients+=(--client "java=java -Xmx1G -cp '$kafka_jars' '$root/benchmarks/Clients/JavaClient.java'")
fi
if [ -n "${KRAFTSHARP_DEKAF_HOME:-}" ]; then
  KRAFTSHARP_DEKAF_HOME=$(realpath -e "$KRAFTSHARP_DEKAF_HOME") build_project benchmarks/DekafWorker
  clients+=(--client "dekaf=dotnet '$root/benchmarks/DekafWorker/bin/Release/net11.0/DekafWorker.dll'")
fi

make_sides client
trap remove_sides EXIT
printf '%s\n' log.retention.check.interval.ms=500 log.segment.delete.delay.ms=100 >"$data/short.properties"
side ours up --nodes "$nodes" --config "$data/short.properties" >/dev/null
[[ $what != *worker* ]] || "$bench" hosted-worker "$(addresses ours "$nodes")"
[[ $what != *queue* ]] || "$bench" queue-worker "$(addresses ours "$nodes")"
[ ${#runs[@]} -gt 0 ] || exit 0
"$bench" clients --servers "$(addresses ours "$nodes")" --nodes "$nodes" --mb "$mb" --batch "$batch" \
  "${runs[@]}" "${clients[@]}" "${options[@]}"
