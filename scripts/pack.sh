#!/usr/bin/env bash
# pack.sh [client|release] [DIR]: builds the NuGet packages of the libraries and the CLI (default: artifacts/packages).
# With client, only KRaftSharp.Client, its extensions and their dependencies, which need no build of the server.
# With release, the two packages that contain the server also get the licenses of its libraries. That needs jq and bash 4.
# The version is 1.0.N, where N is the number of commits. Uncommitted changes add a fourth number.
# The build is deterministic: the same commit gives the same assemblies in any directory.
set -euo pipefail
# shellcheck source=scripts/lib/common.sh
source "$(dirname "${BASH_SOURCE[0]}")/lib/common.sh"

folders=('*') is_release='' notices=''
case ${1:-} in
  client) folders=(Client 'Client.*' 'Protocol*' Schemas); shift ;;
  release) is_release=yes; shift ;;
esac
case ${1:-} in
  -h | --help) usage; exit 0 ;;
  -*) fail "unknown option $1 (usage: pack.sh [client|release] [FOLDER])" ;;
esac
require_sdk
out=${1:-$artifacts/packages}
mkdir -p "$out"
out=$(cd "$out" && pwd)
cd "$root"

# NuGet caches packages by version, so changed content needs a new version.
[ "$(git rev-parse --is-shallow-repository 2>/dev/null)" != true ] || ! is_tracked ||
  fail "the version counts the commits, and this clone has only some of them: run 'git fetch --unshallow' first"
is_tracked || echo "no git history here: the version does not change; remove older packages from NuGet's cache" >&2
find_version

# A solution filter lets one build make all packages, in parallel. Its path to the solution is relative, because Git Bash
# converts paths only in arguments.
mkdir -p artifacts
work=$(mktemp -d artifacts/pack.XXXXXX)
trap 'rm -rf "$work"' EXIT
projects=$(for folder in "${folders[@]}"; do printf '"%s",' src/$folder/*.csproj; done)
printf '{ "solution": { "path": "../../KRaftSharp.sln", "projects": [%s] } }\n' "${projects%,}" >"$work/pack.slnf"
if [ -n "$is_release" ]; then
  notices=$root/$work/THIRD-PARTY-NOTICES.txt
  retrying "restore" dotnet restore src/Cli -v q || fail "the restore for the list of packages failed"
  scripts/publish/licenses.sh >"$notices"
fi
echo "packing KRaftSharp $package_version"
retrying "pack" dotnet pack "$work/pack.slnf" -c Release -o "$out" -v q --nologo -p:RunAnalyzers=false \
  -p:ContinuousIntegrationBuild=true "-p:ThirdPartyNotices=$notices" "-p:Version=$version" \
  "-p:PackageVersion=$package_version" || fail "packing failed"
ls "$out"
