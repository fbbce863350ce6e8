# shellcheck shell=bash
# Shared functions. Scripts source this file after set -euo pipefail.

unset CDPATH # with it, cd prints the folder
root=$(cd "$(dirname "${BASH_SOURCE[0]}")/../.." && pwd)
artifacts=${KRAFTSHARP_ARTIFACTS:-$root/artifacts}

# A test must not reach the cluster of the user's default profile.
if [[ ${BASH_SOURCE[1]:-} == *.sh ]]; then export KRAFTSHARP_PROFILES=$artifacts/profiles.json KRAFTSHARP_PROFILE=; fi

# Prints an error and exits.
fail() {
  echo "${0##*/}: $*" >&2
  exit 1
}

# Prints the leading comment of the script.
usage() { sed -n '1d; /^#/!q; s/^# \{0,1\}//p' "$0"; }
need_value() { [ "$#" -ge 2 ] && [ -n "$2" ] || fail "$1 needs a value"; }

# no_options ARGUMENTS...: for a script that takes only --help.
no_options() {
  case ${1:-} in
    '') ;;
    -h | --help) usage; exit 0 ;;
    *) fail "unknown option $1 (see --help)" ;;
  esac
}

# node_addresses COUNT: the bootstrap addresses of the first COUNT nodes of cluster.sh.
node_addresses() {
  local id list=''
  for id in $(seq "$1"); do
    list+="${list:+,}127.0.0.1:$((${KRAFTSHARP_PORT_BASE:-9092} + id * ${KRAFTSHARP_PORT_STEP:-10000}))"
  done
  echo "$list"
}

# dispatch FOLDER [NAME ARGUMENTS...]: execs scripts/FOLDER/NAME.sh.
dispatch() {
  case ${2:-} in
    -h | --help) usage; exit 0 ;;
    '') usage >&2; exit 2 ;;
  esac
  [ -x "$root/scripts/$1/$2.sh" ] || fail "unknown command $2 (see --help)"
  exec "$root/scripts/$1/$2.sh" "${@:3}"
}

# KRAFTSHARP_KAFKA_HOME names a folder of Apache Kafka 4. Nodes would read a KAFKA_* variable as configuration.
has_kafka() { [ -n "${KRAFTSHARP_KAFKA_HOME:-}" ]; }

# Sets kafka_jars to Kafka's class path, and kafka_logging to the JVM option for its log output.
require_kafka() {
  local folder
  has_kafka || fail "Apache Kafka is needed: set KRAFTSHARP_KAFKA_HOME to its directory"
  command -v java >/dev/null 2>&1 || fail "java is missing, which Apache Kafka needs"
  kafka_logging=-Dlog4j2.configurationFile=$root/scripts/lib/log4j2.properties
  for folder in "$KRAFTSHARP_KAFKA_HOME"{/libs,/server,}; do
    kafka_jars="$folder/*"
    if compgen -G "$folder/kafka-raft-*.jar" >/dev/null; then return 0; fi
  done
  fail "KRAFTSHARP_KAFKA_HOME: there are no jars of Apache Kafka in $KRAFTSHARP_KAFKA_HOME or its libs/"
}

require_sdk() {
  command -v dotnet >/dev/null 2>&1 ||
    fail "the .NET SDK is missing: install .NET 11 (https://dotnet.microsoft.com/download) so that 'dotnet' is on PATH"
  # Run in the root, so that global.json applies.
  (cd "$root" && dotnet --version) >/dev/null 2>&1 ||
    fail "no .NET SDK matches global.json ($(sed -n 's/.*"version": *"\([^"]*\)".*/\1/p' "$root/global.json") or later needed)"
}

# True if the sources have a git history.
is_tracked() { git -C "$root" ls-files --error-unmatch scripts/pack.sh >/dev/null 2>&1; }

# Sets version to RELEASE.N, where N is the number of commits, or 0 without the full history. In package_version,
# uncommitted changes add a fourth number.
find_version() {
  version=$(sed -n 's|.*<Version>\(.*\)</Version>.*|\1|p' "$root/Directory.Build.props") package_version=$version
  is_tracked && [ "$(git -C "$root" rev-parse --is-shallow-repository)" = false ] || return 0
  version=${version%.*}.$(git -C "$root" rev-list --count HEAD) package_version=$version
  if [ -n "$(git -C "$root" status --porcelain -- src packaging Directory.Build.props Directory.Packages.props)" ]; then
    package_version+=.$(($(date +%s) - $(git -C "$root" log -1 --format=%ct) + 1))
  fi
}

# retrying LABEL COMMAND...: retries a command after transient errors of the package registry.
retrying() {
  local what=$1 attempt log
  shift
  log=${build_log:-$(mktemp)}
  for attempt in 1 2 3 4 5 6; do
    if "$@" >"$log" 2>&1; then
      rm -f "$log"
      return 0
    fi
    # Retry only restore failures. NuGet's error codes start with NU.
    grep -qE 'error (NU[0-9]+|MSB4236)|Unable to load the service index|HttpRequestException' "$log" || break
    echo "$what: attempt $attempt failed, trying again" >&2
    sleep $((attempt * 5))
  done
  grep -E 'error|warn' "$log" | sort -u | head -20 >&2 || tail -20 "$log" >&2
  rm -f "$log"
  return 1
}

# install_debian_packages PACKAGE...: installs those that are available. The caller looks for the others.
install_debian_packages() {
  local package apt=(env DEBIAN_FRONTEND=noninteractive apt-get -q -y -o DPkg::Lock::Timeout=120)
  [ "$EUID" = 0 ] || apt=(sudo -n "${apt[@]}")
  "${apt[@]}" update || true
  "${apt[@]}" install --no-install-recommends "$@" && return 0
  # One by one, so that only the unavailable package is reported.
  for package in "$@"; do "${apt[@]}" install --no-install-recommends "$package" || true; done
}

# run_tests PROJECT ARGUMENTS...: builds an executable test project and execs it.
run_tests() {
  local name=$1
  shift
  build_project "tests/$name"
  cd "$root"
  exec dotnet "tests/$name/bin/Release/net11.0/KRaftSharp.Tests.$name.dll" "$@"
}

# Lists the source files of the tool, so that a removed file also counts as a change.
source_list() {
  (cd "$root" && find src Directory.Build.props Directory.Build.targets Directory.Packages.props global.json \
    .editorconfig BannedSymbols.txt \
    \( -name bin -o -name obj \) -prune -o -type f -print | LC_ALL=C sort)
}

# is_current STAMP: true when nothing was changed, added or removed since STAMP was written.
is_current() {
  local stamp=$1
  [ -f "$stamp" ] || return 1
  [ "$(source_list)" = "$(cat "$stamp")" ] || return 1
  [ -z "$(cd "$root" && find src Directory.Build.props Directory.Build.targets Directory.Packages.props global.json .editorconfig \
    BannedSymbols.txt \( -name bin -o -name obj \) -prune -o -type f -newer "$stamp" -print -quit)" ]
}

# replace_directory NEW CURRENT: running processes keep the files they have open. Windows does not rename a folder
# with open files. Each step is checked, because callers run this where set -e is off.
replace_directory() {
  local remedy="stop the programs that run from it (scripts/cluster.sh down), and try again"
  rm -rf "$2.old" || fail "cannot remove $2.old: $remedy"
  if [ -d "$2" ]; then mv "$2" "$2.old" || fail "cannot replace $2: $remedy"; fi
  mv "$1" "$2" || fail "cannot move $1 to $2"
  rm -rf "$2.old" || true
}

# A Release build of everything, with the analyzers and with warnings as errors. In CI, the tool must resolve
# exactly the packages of its lock file.
build_solution() (
  cd "$root"
  sources=$(mktemp)
  trap 'rm -f "$sources"' EXIT
  source_list >"$sources"
  locked=false
  [ "${CI:-}" != true ] || locked=true
  KRAFTSHARP_STRICT=true retrying "build" dotnet build KRaftSharp.sln -c Release "-p:UseLockFile=$locked" \
    "-p:RestoreLockedMode=$locked" -v m -tl:off || fail "the build failed"
  compile_tool "$sources"
)

# build_project FOLDER_OR_FILTER: a Release build without analyzers, which prints each project when it is done.
build_project() (
  require_sdk
  cd "$root"
  build_log=$(mktemp)
  show_progress "$build_log" >&2 &
  code=0
  # The compiler runs too briefly to gain from profile-guided optimization.
  DOTNET_TieredPGO=0 retrying "build" build_whole "$1" || code=1
  wait
  [ "$code" = 0 ] || fail "the build failed"
)

# A build that gets SIGTERM exits with 0, and its old output would count as current. So its log must name each project.
build_whole() {
  local name names=${1##*/}
  [[ $1 != *.slnf ]] || names=$(sed -n 's|.*/\([^/]*\)/[^/]*\.csproj.*|\1|p' "$1")
  dotnet build "$1" -c Release -p:RunAnalyzers=false -v m -tl:off --nologo || return 1
  for name in $names; do grep -qE -- " -> .*[/\\]${name}[/\\]bin[/\\]" "$build_log" || return 1; done
}

# show_progress LOG: follows the output of a build until the file is removed.
show_progress() {
  local line begun=$SECONDS last=''
  while :; do
    [ -f "$1" ] && kill -0 $$ 2>/dev/null || last=1
    while read -r line; do
      if [[ $line == *' -> '* ]]; then printf '%4d s  %s\n' $((SECONDS - begun)) "${line%% -> *}"; fi
    done
    [ -z "$last" ] || return 0
    sleep 0.2
  done <"$1"
}

# Builds the tool into artifacts/tool unless it is current. Sets tool_command, to the precompiled copy if that is
# current. KRAFTSHARP_PRECOMPILE says when that copy is made: background (the default), wait or off.
build_tool() {
  local mode=${KRAFTSHARP_PRECOMPILE:-background} job=$artifacts/tool/.precompile
  case $mode in
    background | wait | off) ;;
    *) fail "KRAFTSHARP_PRECOMPILE must be background, wait or off, not '$mode'" ;;
  esac
  is_current "$artifacts/tool/.sources" || compile_tool
  if ! is_precompiled; then
    if [ "$mode" = wait ]; then
      "$root/scripts/lib/precompile.sh" || true
    elif [ "$mode" = background ] && [ -f "$job" ] && ! kill -0 "$(cat "$job")" 2>/dev/null; then
      # In its own process group, which Ctrl-C does not reach. The delay lets a cluster start, or the next edit come.
      (set -m; nohup nice -n 19 "$root/scripts/lib/precompile.sh" 10 >/dev/null 2>&1 </dev/null & echo $! >"$job")
    fi
  fi
  choose_built_tool
}

choose_built_tool() {
  tool_command=(dotnet "$artifacts/tool/kraftsharp.dll")
  if is_precompiled; then tool_command=(dotnet "$artifacts/tool-precompiled/kraftsharp.dll"); fi
}

# same_build FOLDER: true if FOLDER is a copy of the present artifacts/tool.
same_build() { cmp -s "$1/.build" "$artifacts/tool/.build"; }
is_precompiled() { same_build "$artifacts/tool-precompiled"; }

# compile_tool [STAMP]: with STAMP, the output of source_list from before a build of src/Cli, it only copies that build.
compile_tool() {
  local new=$artifacts/tool.new
  mkdir -p "$artifacts"
  (
    if command -v flock >/dev/null 2>&1; then flock 9; fi
    is_current "$artifacts/tool/.sources" && exit 0
    rm -rf "$new"
    mkdir -p "$new"
    : >"$new/.precompile"
    if [ $# -gt 0 ]; then
      cp -p "$1" "$new/.sources"
    else
      echo "building kraftsharp$([ -d "$artifacts/tool" ] || echo ' (a minute or two the first time)')" >&2
      source_list >"$new/.sources"
      # The compiler server outlives the build and must not inherit the lock.
      build_project src/Cli 9>&- || exit 1
    fi
    cp -R "$root/src/Cli/bin/Release/net11.0/." "$new" || exit 1
    (cd "$new" && cksum ./*.dll ./*.json >.build)
    replace_directory "$new" "$artifacts/tool"
  ) 9>"$artifacts/.lock" || exit 1
}

# Builds benchmarks/ and sets benchmarks to its program.
build_benchmarks() {
  build_project benchmarks
  benchmarks=$root/benchmarks/bin/Release/net11.0/KRaftSharp.Benchmarks.dll
}

# run_on_tool NAME ARGUMENTS...: execs a benchmark that starts its own nodes from the precompiled tool, or with
# --native from the native binary.
run_on_tool() {
  local argument arguments=() is_native=''
  for argument in "${@:2}"; do
    case $argument in
      -h | --help) usage; exit 0 ;;
      --native) is_native=1 ;;
      *) arguments+=("$argument") ;;
    esac
  done
  if [ -n "$is_native" ]; then build_native; else KRAFTSHARP_PRECOMPILE="wait" build_tool; fi
  build_benchmarks
  exec dotnet "$benchmarks" "$1" "${tool_command[*]}" ${arguments[@]+"${arguments[@]}"}
}

# The load generator. Without tiers, no recompilation competes with the servers during a run.
load() { DOTNET_TieredCompilation=0 dotnet "$benchmarks" load "$@"; }

# Builds the native binary into artifacts/native unless it is current. Sets tool_command.
build_native() {
  tool_command=("$artifacts/native/kraftsharp")
  is_current "$artifacts/native/.sources" || "$root/scripts/publish.sh" >&2 || exit 1
}
