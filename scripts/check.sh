#!/usr/bin/env bash
# Searches for bugs beyond test.sh: check.sh COMMAND [OPTIONS]. Each command has a --help.
#   long              the tests that take too long for .ci/run, and the main simulations with all their fixed seeds
#   simulate          the deterministic simulator, on new seeds
#   properties        all properties, with new values
#   mutate            applies each mutation and checks that a property finds it
#   plant             plants one mutation, and prints the story of the failover property that it breaks
#   models            checks the Promela models with Spin, and that their broken variants fail
#   native            three nodes of the native binary under kills, with TLS, registry, tier, mirror and backup
#   chaos             real processes under kills, network partitions, disk faults and corrupt files
#   rolling-restart   restarts each node under load; no client may see an error
#   upgrade           rolls three nodes from the previous release to this one and back; runs its samples and guides
#   migrate           mirrors and replaces Apache Kafka 2.1, 3.4 and 3.9, under load; transactions beside Kafka 4.4
#   stack             Connect, Debezium, MirrorMaker 2, Streams and Flink under kills, and their move to a new cluster
#   install           installs and uses the packages, the image, the manifests and the .deb; runs the guides
#   platforms         a node, the test cluster and tests on win-x64 (Wine: the default tier) and linux-arm64 (qemu)
#   kafka-tools       Apache Kafka's command-line tools against our cluster
#   copies            a mirror and a backup of a running Apache Kafka, with Java clients
#   pages             the console's pages in each theme and width; the guide on adding and removing brokers
#   commands          our commands with Kafka's names against all recordings of Kafka's tools
#   efcore            the outbox and the inbox with a later EF Core than they are built for
#   lint              shellcheck for the scripts, and the TypeScript compiler for the console's JavaScript
#   advisories        fails if a package that we use has a security advisory
#   layers            prints the directories of each project in the order of their dependencies
set -euo pipefail
# shellcheck source=scripts/lib/common.sh
source "$(dirname "${BASH_SOURCE[0]}")/lib/common.sh"
dispatch check "$@"
