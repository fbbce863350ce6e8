#!/usr/bin/env bash
# Rolls three nodes from the previous release to the working tree and back, under the load of rolling-restart.
# Usage: check.sh upgrade [--from COMMIT | --from DIR] [OPTIONS of check.sh chaos]. A directory holds kraftsharp.dll.
# It fails if a record or a committed offset is lost, or if a client sees an error.
set -euo pipefail
# shellcheck source=scripts/lib/common.sh
source "$(dirname "${BASH_SOURCE[0]}")/../lib/common.sh"

from=2bfc4172 # release 0.4
rest=()
while [ $# -gt 0 ]; do
  case $1 in
    --from) need_value "$@"; from=$2; shift 2 ;;
    -h | --help) usage; exit 0 ;;
    *) rest+=("$1"); shift ;;
  esac
done

build_release() (
  sources=$(mktemp -d)
  trap 'rm -rf "$sources"' EXIT
  git -C "$root" archive "$commit" | tar -x -C "$sources"
  root=$sources build_project src/Cli
  mkdir -p "$artifacts/releases"
  replace_directory "$sources/src/Cli/bin/Release/net10.0" "$from"
)

if [ ! -f "$from/kraftsharp.dll" ]; then
  commit=$(git -C "$root" rev-parse -q --verify "$from^{commit}") ||
    fail "$from is neither a commit of this clone nor a directory with kraftsharp.dll"
  from=$artifacts/releases/$commit
  [ -f "$from/kraftsharp.dll" ] || build_release
fi
exec "$root/scripts/check/chaos.sh" --rolling --minutes 0.01 --rate 1000 --report "$artifacts/upgrade" \
  --old-tool "dotnet $(realpath "$from")/kraftsharp.dll" "${rest[@]}"
