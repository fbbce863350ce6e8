#!/usr/bin/env bash
# Plants one bug in the product, and prints the story of the failover property that it breaks:
#   check.sh plant NAME      such as ack-before-replication; check.sh mutate --list has all names
# It runs the failover property that the mutation names, or all four if the mutation names another check.
# The sources and their build stay as they are: only the patched project is compiled again, in a temporary directory.
# The exit code is 0 if a property has found the bug.
set -euo pipefail
# shellcheck source=scripts/lib/common.sh
source "$(dirname "${BASH_SOURCE[0]}")/../lib/common.sh"

case ${1:-} in
  -h | --help) usage; exit 0 ;;
esac
[ $# -eq 1 ] || fail "give the name of one mutation, such as ack-before-replication"
patch=$root/tests/Property/Mutations/$1.patch
[ -f "$patch" ] || fail "there is no mutation $1 (see check.sh mutate --list)"
files=$(sed -n 's,^+++ b/,,p' "$patch")
project=$(cut -d/ -f1,2 <<<"${files%%$'\n'*}")
assembly=KRaftSharp.${project##*/}
check=$(sed -n 's/^Run: //p' "$patch")
class=$(sed -n 's/^property \([A-Za-z]*\)\..*/\1/p' <<<"$check")
[ -f "$root/tests/Property/Failover/$class.cs" ] || class=''

build_project tests/Property
cd "$root"
[ -f "tests/Property/bin/Release/net11.0/$assembly.dll" ] || fail "the failover properties do not run $project"
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT

echo "The bug: $(sed -n 's/^Fault: //p' "$patch")."
sed -n '/^--- a\//,$p' "$patch" >"$work/patch"
sed -n -e '/^--- a/d' -e 's,^+++ b/,in ,p' -e '/^[-+]/p' "$work/patch"
for file in $files; do
  mkdir -p "$work/${file%/*}"
  cp "$file" "$work/$file"
done
# git must not take the directory for a part of a repository.
GIT_CEILING_DIRECTORIES=${work%/*} git -C "$work" apply --unidiff-zero --whitespace=nowarn patch

# MSBuild compiles the project with the patched files in place of its own, and writes only below $work.
cat >"$work/plant.targets" <<TARGETS
<Project>
  <PropertyGroup Condition="'\$(MSBuildProjectName)' == '$assembly'">
    <IntermediateOutputPath>\$(MSBuildThisFileDirectory)obj/</IntermediateOutputPath>
    <OutDir>\$(MSBuildThisFileDirectory)out/</OutDir>
  </PropertyGroup>
  <ItemGroup Condition="'\$(MSBuildProjectName)' == '$assembly'">
    <Compile Remove="$(for file in $files; do printf '%s;' "${file#"$project"/}"; done)" />
    <Compile Include="\$(MSBuildThisFileDirectory)$project/**/*.cs" />
  </ItemGroup>
</Project>
TARGETS
DOTNET_TieredPGO=0 retrying "build" dotnet build "$project" -c Release --no-restore --no-dependencies -v q --nologo \
  -p:RunAnalyzers=false -p:TreatWarningsAsErrors=false -p:GenerateDocumentationFile=false \
  "-p:CustomBeforeMicrosoftCommonTargets=$work/plant.targets" || fail "the patched project does not build"
cp -R tests/Property/bin/Release/net11.0 "$work/tests"
cp "$work/out/$assembly.dll" "$work/tests"

echo "Running the failover properties, and shrinking the first schedule that fails..."
# A bug can also cause an endless loop, or remove a limit on memory. macOS has no timeout command.
runner=(dotnet "$work/tests/KRaftSharp.Tests.Property.dll" -reporter lines -noColor -method "*.Failover.$class*")
if command -v timeout >/dev/null; then runner=(timeout --foreground 900 "${runner[@]}"); fi
: >"$work/results"
DOTNET_GCHeapHardLimit=0x80000000 KRAFTSHARP_TEST_RESULTS=$work/results "${runner[@]}" >"$work/output" 2>&1 || true
grep -qE '^[0-9]+ passed, ' "$work/results" || {
  tail -20 "$work/output" >&2
  fail "the tests were aborted"
}
grep -q $'^failed\t' "$work/results" || fail "no failover property finds this bug; its own check is '$check'"
# A report begins with the story. Its details, from the replay command on, refer to a build that is now removed.
awk -F'\t' '$1 == "failed" { print ""; shown = 1 } $2 ~ /^replay: / { shown = 0 } $1 == "detail" && shown { print $2 }' \
  "$work/results"
