#!/usr/bin/env bash
# Builds with the analyzers, runs all tests, and checks the format and the newer scripts: scripts/test.sh [OPTIONS]
#   --quick         only the unit tests and the fast properties, in about a minute
#   --filter TEXT   only the tests whose full name contains TEXT
# With an option, it builds only the projects of those tests, without the analyzers.
# Tests and checks whose program is missing are left out, and named. With CI=true, they fail the run.
# The last line is "N passed, N failed, N skipped". The exit code is non-zero if a test failed or none ran.
set -euo pipefail
# shellcheck source=scripts/lib/common.sh
source "$(dirname "${BASH_SOURCE[0]}")/lib/common.sh"

filter='' quick=''
while [ $# -gt 0 ]; do
  case $1 in
    --filter) filter=${2:-}; [ -n "$filter" ] || fail "--filter needs a value"; shift 2 ;;
    --quick) quick=1; shift ;;
    -h | --help) usage; exit 0 ;;
    *) fail "unknown option $1 (known: --quick, --filter TEXT)" ;;
  esac
done
require_sdk
cd "$root"
export KRAFTSHARP_PRECOMPILE=${KRAFTSHARP_PRECOMPILE:-wait} # no compiler may outlive the tests
export DOTNET_TieredPGO=0 # compilers and tests run too briefly to gain from profile-guided optimization
logs=$(mktemp -d)
groups=''
trap '[ -z "$groups" ] || kill -- $groups 2>/dev/null; rm -rf "$logs"' EXIT

step() { printf '%s  %s\n' "$(date +%H:%M:%S)" "$*"; }

# The build checks style and analyzers, so only whitespace remains for 'dotnet format'.
check_format() {
  local folder
  # Not the root: the tool follows links, and Wine's folder in artifacts/ has one to the whole disk.
  for folder in benchmarks samples scripts src tests; do
    nice dotnet format whitespace "$folder" --folder --verify-no-changes >"$logs/format" 2>&1 && continue
    head -20 "$logs/format"
    echo "the format check failed: run 'dotnet format'"
    return 1
  done
}

# may_match PROJECT: false if the sources of the project lack a word of the filter.
may_match() {
  local word
  [[ $filter =~ ^[A-Za-z0-9_.]+$ ]] || return 0
  for word in ${filter//./ }; do
    grep -rqiF --include='*.cs' --exclude-dir=bin --exclude-dir=obj -e "$word" "tests/$1" || return 1
  done
}

# A part is one test runner. Some tests in tests/Interop mostly wait, as for session timeouts, so a full run has
# them beside the others.
parts=()
if [ -z "$quick$filter" ]; then
  parts=(Unit Property Integration Interop Interop.Waiting)
else
  candidates=(Unit Property)
  [ -n "$quick" ] || candidates+=(Integration Interop)
  for part in "${candidates[@]}"; do
    if may_match "$part"; then parts+=("$part"); fi
  done
fi
has_part() { [[ " ${parts[*]} " == *" $1 "* ]]; }
condition_of() {
  if [ -n "$quick" ]; then
    echo 'Category!=Slow'
  elif [ "$1" = Interop.Waiting ]; then
    echo 'Category=Waiting'
  elif [ "$1" = Interop ] && has_part Interop.Waiting; then
    echo 'Category!=Waiting'
  fi
}

# run PART [PREFIX...]: prints the output after the run, and keeps it and the exit code in $logs.
run() {
  local part=$1 project=tests/${1%.*} log=$logs/$1 code=0 selection=() condition begun=$SECONDS
  has_part "$part" || return 0
  shift
  condition=$(condition_of "$part")
  [ -z "$filter" ] || condition+="${condition:+&}(FullyQualifiedName~$filter)"
  [ -z "$condition" ] || selection=(--filter "$condition")
  KRAFTSHARP_TEST_NOTES=$log.notes "$@" dotnet test "$project" -c Release --no-build --nologo "${selection[@]}" \
    --logger "trx;LogFileName=$artifacts/tests/$part.trx" >"$log" 2>&1 || code=$?
  echo "$code" >"$log.code"
  { step "tests/$part, $((SECONDS - begun)) s"
    grep -vE '^(Test run for|VSTest version|Starting test execution|A total of|Additionally, path|Results File|No test )|^ *$' "$log" || true
    [ ! -f "$log.notes" ] || cat "$log.notes"
  } >"$log.shown"
  cat "$log.shown"
}

build_all() {
  local locked=() # in CI exactly the packages that were committed
  [ "${CI:-}" != true ] || locked=(-p:RestoreLockedMode=true)
  step "restore"
  retrying "restore" dotnet restore KRaftSharp.sln "${locked[@]}" || fail "the restore failed"
  step "build"
  retrying "build" dotnet build KRaftSharp.sln -c Release --no-restore -v q || fail "the build failed"
}

build_parts() {
  local part
  for part in "${parts[@]}"; do
    step "build tests/$part"
    build_project "tests/$part" || exit 1
  done
}

installing=''
if has_part Interop; then
  scripts/lib/install-clients.sh >"$logs/missing" 2>"$logs/install" &
  installing=$!
fi
if [ -z "$quick$filter" ]; then build_all; else build_parts; fi
if [ -n "$installing" ] && ! wait "$installing"; then
  tail -20 "$logs/install"
  cat "$logs/missing"
  fail "a client or checker could not be installed"
fi
if has_part Interop; then KRAFTSHARP_PRECOMPILE=off build_tool; fi

# CPU-bound tests run at low priority, in parallel with tests that mostly wait for sockets and processes.
step "tests"
# Most processes of the tests live for seconds, and would spend a fifth of their CPU time on compiling methods again.
export DOTNET_TC_CallCountThreshold=0x2000
# beside COMMAND...: runs it in a process group of its own, which ends with this script.
beside() {
  set -m
  "$@" </dev/null &
  groups+=" -$!"
  set +m
}
compute() {
  run Unit nice
  run Property nice
  if [ -z "$quick$filter" ]; then
    check_format || echo format >>"$logs/failed-checks"
    nice scripts/check.sh lint || echo lint >>"$logs/failed-checks"
  fi
}
beside compute
beside run Integration
integration=$!
if has_part Interop; then
  # Its nodes start sooner from the precompiled copy.
  build_tool
  export KRAFTSHARP_TEST_TOOL=${tool_command[1]}
fi
beside run Interop.Waiting
wait "$integration" || true
run Interop
wait
groups=''

passed=0 failed=0 skipped=0
[ ! -f "$logs/failed-checks" ] || failed=$(($(wc -l <"$logs/failed-checks")))
# count WORD LOG: sums the numbers after WORD in the runner's summary lines.
count() { sed -nE "s/.*(Passed|Failed|Skipped)! .*[ ,-]$1: *([0-9]+).*/\2/p" "$2" | awk '{ n += $1 } END { print n + 0 }'; }
for part in "${parts[@]}"; do
  log=$logs/$part
  code=$(cat "$log.code" 2>/dev/null || echo none)
  failures=$(count Failed "$log")
  # A runner that died has no summary; that is a failure too.
  if [ "$code" != 0 ] && [ "$failures" -eq 0 ]; then
    echo "tests/$part: the test run was aborted (exit code $code)"
    failures=1
  fi
  passed=$((passed + $(count Passed "$log"))) failed=$((failed + failures)) skipped=$((skipped + $(count Skipped "$log")))
done

[ ! -f "$logs/missing" ] || sed 's/^/left out: /' "$logs/missing"
[ "$((passed + failed))" -gt 0 ] || echo "no test ran${filter:+: no full name contains '$filter'}"
echo "$passed passed, $failed failed, $skipped skipped"
[ "$failed" -eq 0 ] && [ "$passed" -gt 0 ]
