#!/usr/bin/env bash
# Runs one load against a plaintext listener of any Kafka cluster, and prints a line of JSON.
#   bench.sh load LOAD --servers HOST:PORT[,...] [OPTIONS]
# Loads, with their options and defaults:
#   latency    --rate 1000 --seconds 10 --warmup 2   open loop: records per second on a fixed schedule, timed from
#                                                    when they were due until acknowledged (ack) and fetched (e2e)
#              --readers 1                           0 fetches nothing
#              --admins HOST:PORT[,...]              admin endpoints of our nodes, for the bytes that they allocate
#   producer   the options of latency                the same schedule through our client; survives leader changes
#   produce    --mb 100 --in-flight 5                as fast as possible
#              --connections 1                       for each leader
#   fetch      --topic NAME                          reads every partition from offset 0 to its end
#   failover   --control PROGRAM --rounds 3          kills a leader, then the active controller; needs three nodes
#              --pid-file FILE                       of node 1: sends the signal itself, to the pid in ID.pid beside it
#   silence    --control PROGRAM --rounds 3          freezes a leader; needs three nodes
#   restart    --control PROGRAM --pid-file FILE     from the start of node 1's process to its first record
# PROGRAM is called like cluster.sh: with kill, stop, start, pause or resume, and a node id.
# Other options:
#   --topic NAME --partitions 6 --replicas 1         the default is a new topic, which is left in the cluster
#   --record 100 --batch BYTES --acks all            without --batch, each request has one record
#   --pids PID[,...]                                 the servers, for CPU time and memory from the operating system
set -euo pipefail
# shellcheck source=scripts/lib/common.sh
source "$(dirname "${BASH_SOURCE[0]}")/../lib/common.sh"

case ${1:-} in
  -h | --help | '') usage; exit 0 ;;
esac
build_benchmarks
load "$@"
