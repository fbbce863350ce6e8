# shellcheck shell=bash
# The options and the start of the workers' soaks. Scripts source this file after common.sh.
# shellcheck disable=SC2154 # common.sh sets root, tool_command and kafka_jars

# build_instance CLONE FOLDER: builds the soak's service with the client of another release, into FOLDER/out.
build_instance() {
  cat >"$2/instance.csproj" <<PROJECT
<Project Sdk="Microsoft.NET.Sdk">
  <PropertyGroup>
    <OutputType>Exe</OutputType>
    <TargetFramework>net11.0</TargetFramework>
    <ImplicitUsings>enable</ImplicitUsings>
  </PropertyGroup>
  <ItemGroup>
    <Compile Include="$root/tests/Interop/Queues/*Instance*.cs" />
    <ProjectReference Include="$1/src/Client.Hosting/KRaftSharp.Client.Hosting.csproj" />
  </ItemGroup>
</Project>
PROJECT
  echo 'await KRaftSharp.Tests.Interop.Queues.InstanceProgram.RunAsync(args[1..]);' >"$2/Program.cs"
  retrying "build" dotnet build "$2" -c Release -p:RunAnalyzers=false -o "$2/out" || fail "cannot build with $1"
}

# soak_workers SCENARIO [--native] [--with CLONE]
soak_workers() {
  local scenario=(dotnet "$root/tests/Interop/bin/Release/net11.0/KRaftSharp.Tests.Interop.dll" "$1") native=''
  shift
  while [ $# -gt 0 ]; do
    case $1 in
      --native) native=1; shift ;;
      --with)
        need_value "$@"
        [ -d "$2/src/Client.Hosting" ] || fail "$2 is no clone of this repository"
        other=$(mktemp -d)
        trap 'rm -rf "$other"' EXIT
        build_instance "$(cd "$2" && pwd)" "$other"
        scenario+=(--other "$other/out/instance.dll")
        shift 2 ;;
      *) no_options "$1"; shift ;;
    esac
  done
  build_project tests/Interop
  if [ -n "$native" ]; then
    build_native
    "${scenario[@]}" --native "${tool_command[0]}"
  else
    "${scenario[@]}"
  fi
  if has_kafka; then
    require_kafka
    echo "Apache Kafka:"
    "${scenario[@]}" --kafka "$kafka_jars"
  fi
}
