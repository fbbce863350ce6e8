#!/usr/bin/env bash
# Rolls three nodes from the previous release to the working tree and back, under the load of rolling-restart.
# Usage: check.sh upgrade [--from COMMIT | --from DIR] [OPTIONS of check.sh chaos]. A directory holds kraftsharp.dll.
# Transactions are open during each restart. It fails if a record or a committed offset is lost, if a client sees an
# error, or if a transaction does not end.
# For a commit, it then runs that commit's samples and console blocks against the working tree, in network namespaces.
# It fails if an exit code or a piped row has changed.
set -euo pipefail
# shellcheck source=scripts/lib/common.sh
source "$(dirname "${BASH_SOURCE[0]}")/../lib/common.sh"

from=e2cd9802 # release 0.9
rest=() commit=''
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
  replace_directory "$sources"/src/Cli/bin/Release/net* "$from"
)

if [ ! -f "$from/kraftsharp.dll" ]; then
  commit=$(git -C "$root" rev-parse -q --verify "$from^{commit}") ||
    fail "$from is neither a commit of this clone nor a directory with kraftsharp.dll"
  from=$artifacts/releases/$commit
  [ -f "$from/kraftsharp.dll" ] || build_release
fi
"$root/scripts/check/chaos.sh" --rolling --minutes 0.01 --rate 1000 --report "$artifacts/upgrade" \
  --old-tool "dotnet $(realpath "$from")/kraftsharp.dll" "${rest[@]}"
[ -n "$commit" ] || exit 0

sources=$(mktemp -d)
trap 'rm -rf "$sources"' EXIT
git -C "$root" archive "$commit" README.md docs samples | tar -x -C "$sources"
# The samples move to our version of .NET, as the upgrade page tells users to.
cp "$root"/Directory.* "$root/global.json" "$sources"
sed -i -e "s|\.\./\.\./src|$root/src|g" -e 's|>net[0-9.]*</TargetFramework>|>net11.0</TargetFramework>|' \
  "$sources"/samples/*/*.csproj
# A record with a key is now retried in place, so a test no longer finds it in a retry topic (see the upgrade page).
sed -i '/Assert.Single(.*orders.shipping.retry-3/d' "$sources/samples/Shop.Tests/OrderTests.cs"
(cd "$sources" && printf '<Solution>%s</Solution>' "$(printf '<Project Path="%s" />' samples/*/*.csproj)" >samples.slnx)
retrying "build" dotnet build "$sources/samples.slnx" -c Release -p:RunAnalyzers=false \
  -p:ShouldUnsetParentConfigurationAndPlatform=false || fail "the samples of the release do not compile"
build_tool
(run_tests Interop released "$sources" "$from/kraftsharp.dll" "${tool_command[1]}")
