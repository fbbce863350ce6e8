#!/usr/bin/env bash
# Prints the rooms (directories) of each project: the floor, the name, and the rooms that it uses.
# Usage: check.sh rooms. Fails if rooms form a circle.
set -euo pipefail
# shellcheck source=scripts/lib/common.sh
source "$(dirname "${BASH_SOURCE[0]}")/../lib/common.sh"

case ${1:-} in
  '') ;;
  -h | --help) usage; exit 0 ;;
  *) fail "unknown option $1" ;;
esac
require_sdk
cd "$root"
retrying "build" dotnet build tests/Unit -c Release -v q -p:RunAnalyzers=false || fail "the build failed"
dotnet tests/Unit/bin/Release/net10.0/KRaftSharp.Tests.Unit.dll -method '*.Rooms_UseOnlyRoomsBelow' -showLiveOutput -noColor |
  sed -n 's/.*\[OUTPUT\] //p' | grep -E '^ *(src/|[0-9]+ .*->)'
