#!/usr/bin/env bash
# precompile.sh [DELAY]: compiles artifacts/tool ahead of time (ReadyToRun) into artifacts/tool-precompiled.
# It works on a copy of the assemblies, so builds can run meanwhile. Its log is artifacts/precompile.log.
set -euo pipefail
# shellcheck source=scripts/lib/common.sh
source "$(dirname "${BASH_SOURCE[0]}")/common.sh"

sleep "${1:-0}"
exec 9>"$artifacts/.precompile.lock"
if command -v flock >/dev/null 2>&1; then flock 9; fi
# Each build has one attempt, so that a machine without the compiler's package does not try at every command.
if is_precompiled || [ -f "$artifacts/tool/.precompile-failed" ]; then exit 0; fi
# A later build has started a job of its own.
[ $# -eq 0 ] || [ "$(cat "$artifacts/tool/.precompile")" = $$ ] || exit 0

echo "precompiling kraftsharp" >&2
work=$(mktemp -d "$artifacts/precompile.XXXXXX")
trap 'rm -rf "$work"' EXIT
[ -f "$artifacts/tool/.build" ] || (cd "$artifacts/tool" && cksum ./*.dll ./*.json >.build)
cp -R "$artifacts/tool" "$work/tool"
cat >"$work/precompile.csproj" <<'PROJECT'
<Project Sdk="Microsoft.NET.Sdk">
  <PropertyGroup>
    <TargetFramework>net11.0</TargetFramework>
    <RuntimeIdentifier>$(NETCoreSdkRuntimeIdentifier)</RuntimeIdentifier>
    <SelfContained>false</SelfContained>
    <PublishReadyToRun>true</PublishReadyToRun>
    <!-- Includes the framework's generics over our types, which halves the compilation at a start. -->
    <!-- A version bubble with the framework starts a quarter sooner, but is unsupported and ties the files to one runtime. -->
    <PublishReadyToRunCrossgen2ExtraArgs>--non-local-generics-module:*;--opt-cross-module:*</PublishReadyToRunCrossgen2ExtraArgs>
  </PropertyGroup>
  <ItemGroup>
    <FrameworkReference Include="Microsoft.AspNetCore.App" />
    <Reference Include="tool/*.dll" />
    <!-- The other libraries would double the time of this job, and few processes use them. -->
    <SeldomUsed Include="tool/*.dll" Exclude="tool/KRaftSharp.*;tool/kraftsharp.dll;tool/System.CommandLine.dll;tool/Spectre.*" />
    <PublishReadyToRunExclude Include="@(SeldomUsed->'%(Filename)%(Extension)')" />
  </ItemGroup>
</Project>
PROJECT
# No build servers: later builds would reuse them with this job's low priority.
if ! dotnet publish "$work/precompile.csproj" -o "$work/out" --disable-build-servers -p:ImportDirectoryBuildProps=false \
  -p:ImportDirectoryBuildTargets=false -p:ImportDirectoryPackagesProps=false >"$artifacts/precompile.log" 2>&1 9>&-; then
  if same_build "$work/tool"; then : >"$artifacts/tool/.precompile-failed"; rm -f "$artifacts/tool/.precompile"; fi
  fail "precompiling failed, so the CLI starts more slowly (see $artifacts/precompile.log)"
fi
rm "$work/out/precompile.dll"
cp "$work/out"/*.dll "$work/tool"
if same_build "$work/tool"; then replace_directory "$work/tool" "$artifacts/tool-precompiled"; fi
