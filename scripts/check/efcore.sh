#!/usr/bin/env bash
# Runs the tests of the outbox and the inbox with a later EF Core: check.sh efcore [VERSION]
# Our assemblies stay as they were compiled, as in an application that updates only EF Core. VERSION is 11.0.0 by
# default, and the runtime of that .NET must be installed. The tests use the providers for SQLite and SQL Server.
set -euo pipefail
# shellcheck source=scripts/lib/common.sh
source "$(dirname "${BASH_SOURCE[0]}")/../lib/common.sh"

[[ ${1:-} != -* ]] || no_options "$@"
wanted=${1:-11.0.0} folder=$artifacts/efcore
major=${wanted%%.*}
require_sdk
[[ $(dotnet --list-runtimes) == *"Microsoft.AspNetCore.App $major."* ]] ||
  fail "EF Core $wanted needs the runtime of .NET $major, with ASP.NET Core: install that SDK"
build_project tests/Integration
rm -rf "$folder"
mkdir -p "$folder/packages"
cp -R "$root/tests/Integration/bin/Release/net11.0" "$folder/tests"

# The project only collects the packages. With the fallback, it needs no SDK that knows the later framework.
cat >"$folder/packages/packages.csproj" <<PROJECT
<Project Sdk="Microsoft.NET.Sdk">
  <PropertyGroup>
    <TargetFramework>net11.0</TargetFramework>
    <AssetTargetFallback>net$major.0</AssetTargetFallback>
    <RuntimeIdentifier>\$(NETCoreSdkRuntimeIdentifier)</RuntimeIdentifier>
    <SelfContained>false</SelfContained>
  </PropertyGroup>
  <ItemGroup>
    <PackageReference Include="Microsoft.EntityFrameworkCore.Sqlite" Version="$wanted" />
    <PackageReference Include="Microsoft.EntityFrameworkCore.SqlServer" Version="$wanted" />
  </ItemGroup>
</Project>
PROJECT
retrying "restore" dotnet publish "$folder/packages" -o "$folder/packages/out" -p:ImportDirectoryBuildProps=false \
  -p:ImportDirectoryBuildTargets=false -p:ImportDirectoryPackagesProps=false || fail "cannot get EF Core $wanted"
[ -f "$folder/packages/out/Microsoft.EntityFrameworkCore.dll" ] || fail "the packages of $wanted have no EF Core"
cp -R "$folder/packages/out/." "$folder/tests"
tests=$folder/tests/KRaftSharp.Tests.Integration
rm "$tests.deps.json" # it lists the files of the older packages
# Tests with other providers are left out, because those are built for one release of EF Core.
exec dotnet exec --roll-forward LatestMajor "$tests.dll" -noColor -namespace KRaftSharp.Tests.Integration.Databases \
  -class- '*Postgres' -class- '*MariaDb' -class- '*.OraclesProviderTests' -method- '*.Model_WithHiLo_IsRefused'
