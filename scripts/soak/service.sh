#!/usr/bin/env bash
# Takes one process of samples/Shop through outages of the object store and the registry, a rolling restart, a lost
# majority and full disks. Its health must name each wait, and it must handle every order without a retry.
#   soak.sh service
# It needs unshare with user namespaces, to mount a small disk that only this run sees.
set -euo pipefail
# shellcheck source=scripts/lib/common.sh
source "$(dirname "${BASH_SOURCE[0]}")/../lib/common.sh"

no_options "$@"
unshare --map-root-user --mount true || fail "needs unshare with user namespaces"
build_project samples/Shop
build_project tests/Interop
cd "$root"
exec unshare --map-root-user --mount dotnet tests/Interop/bin/Release/net11.0/KRaftSharp.Tests.Interop.dll service
