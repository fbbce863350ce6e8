#!/usr/bin/env bash
# Gives 20,000 orders to two instances of samples/Outbox, while instances are killed or frozen, nodes are killed and the
# database crashes. Each order must have one shipment, and each customer's shipments must be in order.
#   soak.sh outbox [postgresql|mariadb]...
# Without a name, it runs on both. It needs Debian's packages postgresql, mariadb-server-core and mariadb-client-core.
# The instances log to artifacts/outbox-1.log and artifacts/outbox-2.log.
set -euo pipefail
# shellcheck source=scripts/lib/common.sh
source "$(dirname "${BASH_SOURCE[0]}")/../lib/common.sh"

servers=()
for word in "$@"; do
  case $word in
    postgresql | mariadb) servers+=("$word") ;;
    -h | --help) usage; exit 0 ;;
    *) fail "unknown option $word (see --help)" ;;
  esac
done
[ ${#servers[@]} -gt 0 ] || servers=(postgresql mariadb)

build_project tests/Interop
for server in "${servers[@]}"; do
  dotnet "$root/tests/Interop/bin/Release/net11.0/KRaftSharp.Tests.Interop.dll" outbox "$server"
done
