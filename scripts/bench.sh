#!/usr/bin/env bash
# Measures speed and cost: bench.sh [COMMAND] [OPTIONS]. Each command has a --help.
#   report       the figures of docs/reference/benchmarks.md, beside Apache Kafka
#   broker       throughput, latency, start, failover, groups and transactions (the default)
#   acls         produce and fetch with 10,000 ACLs, beside a node without an authorizer
#   backup       a backup and a restore beside kcat; the CLI's memory for 1 and 10 GB
#   balance      the time of a plan for 100,000 partitions; a producer's p99 during throttled moves
#   client       our client compared with Confluent.Kafka and the Java client
#   cores        the cores that a node can use: an estimate, and on a large machine the throughput with 2, 4, 8...
#   cost         CPU per GB beside the least possible or another checkout; flush.messages=1; instructions per write
#   disks        flushed writes on ext4 with a journal, on XFS, and on volumes of 3,000 requests a second
#   fetchers     one and four replica fetchers over a link with a delay
#   growth       the CPU time of a log's steps with ten times the bytes, segments, transactions and so on
#   http         a producer's p99 beside the heaviest HTTP requests, on a node with a heap of 256 MB
#   idle         the CPU time, memory and start of nodes without clients, beside another checkout
#   mirror       the first copy beside kcat and a producer; the lag; 1,000 and 10,000 partitions
#   outbox       the outbox and the inbox on PostgreSQL, beside Wolverine
#   quorum       our Raft beside DotNext.Net.Cluster: records lost in two schedules of kills; commits per second
#   registry     the schema registry: lookups, registrations, failover, memory and start
#   scale        very many partitions, groups and connections: memory, failover and start
#   secure       SASL_SSL: throughput, CPU per GB, authentications per second
#   search       the search in the brokers compared with kcat | grep
#   silence      failover after SIGSTOP, and none under load with short stops
#   tail         p99.9 while segments roll, the cleaner or a search runs, a group rebalances, a node restarts
#   tiered       tiered storage: cold reads, a producer beside them, a new replica, the start with many segments
#   validation   the CPU time for each record of a topic that validates schemas
#   load         the load generator alone, against any Kafka address
# If KRAFTSHARP_KAFKA_HOME names a directory of Apache Kafka 4, Kafka is measured in the same run.
set -euo pipefail
# shellcheck source=scripts/lib/common.sh
source "$(dirname "${BASH_SOURCE[0]}")/lib/common.sh"
case ${1:-} in
  -h | --help) ;;
  '' | -*) set -- broker "$@" ;;
esac
dispatch bench "$@"
