#!/usr/bin/env bash
# Prints the layers of each project. A line has a directory's layer, its name, and the directories that it uses.
# Usage: check.sh layers. Fails if the dependencies are circular.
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
dotnet tests/Unit/bin/Release/net11.0/KRaftSharp.Tests.Unit.dll -method '*.Rooms_UseOnlyRoomsBelow' -showLiveOutput -noColor |
  sed -n 's/.*\[OUTPUT\] //p' | grep -E '^ *(src/|[0-9]+ .*->)'
