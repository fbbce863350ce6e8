#!/usr/bin/env bash
# Runs a long scenario on a new cluster and checks the records: soak.sh SCENARIO [OPTIONS]. Each has a --help.
#   endurance      the native binary for hours, with kills, pauses and power cuts; nothing may be lost or drift
#   service        the sample web service, while nodes, disks, the object store and the registry fail
#   outbox         the outbox sample on PostgreSQL and MariaDB, while instances, nodes and the database fail
#   groups         a consumer group of another client, while members join and die
#   share          a share group of Java's client, while members join and die
#   queue          our queue workers with long jobs, while an instance and a node are killed
#   worker         our ordinary workers with a waiting key, while they are replaced and killed
#   operations     voter changes, reassignment, a failed disk, a downgrade, a replaced broker
#   mixed          our nodes and Apache Kafka's in one cluster
#   tiered         three tiered Kafka nodes, replaced one by one with their history
#   secure         five clients with each SASL mechanism over TLS, while nodes are killed
set -euo pipefail
# shellcheck source=scripts/lib/common.sh
source "$(dirname "${BASH_SOURCE[0]}")/lib/common.sh"
dispatch soak "$@"
