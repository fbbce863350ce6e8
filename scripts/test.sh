#!/usr/bin/env bash
# Runs all tests, or those whose full name contains TEXT: scripts/test.sh [--filter TEXT]
# The last line is "N passed, N failed, N skipped". The exit code is non-zero if a test failed or none ran.
set -euo pipefail
# shellcheck source=scripts/lib/common.sh
source "$(dirname "${BASH_SOURCE[0]}")/lib/common.sh"

filter=
while [ $# -gt 0 ]; do
  case $1 in
    --filter) filter=${2:-}; [ -n "$filter" ] || fail "--filter needs a value"; shift 2 ;;
    -h | --help) usage; exit 0 ;;
    *) fail "unknown option $1 (known: --filter TEXT)" ;;
  esac
done
require_sdk
cd "$root"
export KRAFTSHARP_PRECOMPILE=${KRAFTSHARP_PRECOMPILE:-wait} # no compiler may outlive the tests
export DOTNET_TieredPGO=0 # compilers and tests run too briefly to gain from profile-guided optimization
logs=$(mktemp -d)
computing=''
trap '[ -z "$computing" ] || kill -- "-$computing" 2>/dev/null; rm -rf "$logs"' EXIT

step() { printf '%s  %s\n' "$(date +%H:%M:%S)" "$*"; }

# The build checks style and analyzers, so only whitespace remains for 'dotnet format'.
check_format() {
  nice dotnet format whitespace . --folder --verify-no-changes >"$logs/format" 2>&1 && return 0
  head -20 "$logs/format"
  echo "the format check failed: run 'dotnet format'"
  return 1
}

# The tests of groups in tests/Interop mostly wait for session timeouts, so they run beside the others.
parts=(Unit Property Integration Interop Interop.Groups)
condition_of() {
  case $1 in
    Interop) echo 'FullyQualifiedName!~GroupTests.&FullyQualifiedName!~RetryTopicTests.' ;;
    Interop.Groups) echo '(FullyQualifiedName~GroupTests.|FullyQualifiedName~RetryTopicTests.)' ;;
  esac
}

# run PART [PREFIX...]: prints the output after the run, and keeps it and the exit code in $logs.
run() {
  local part=$1 project=tests/${1%.*} log=$logs/$1 code=0 selection=() condition begun=$SECONDS
  shift
  condition=$(condition_of "$part")
  [ -z "$filter" ] || condition+="${condition:+&}(FullyQualifiedName~$filter)"
  [ -z "$condition" ] || selection=(--filter "$condition")
  "$@" dotnet test "$project" -c Release --no-build --nologo "${selection[@]}" \
    --logger "trx;LogFileName=$artifacts/tests/$part.trx" >"$log" 2>&1 || code=$?
  echo "$code" >"$log.code"
  { step "tests/$part, $((SECONDS - begun)) s"
    grep -vE '^(Test run for|VSTest version|Starting test execution|A total of|Additionally, path|Results File|No test )|^ *$' "$log" || true
  } >"$log.shown"
  cat "$log.shown"
}

step "restore"
locked=() # in CI exactly the packages that were committed
[ "${CI:-}" != true ] || locked=(-p:RestoreLockedMode=true)
retrying "restore" dotnet restore KRaftSharp.sln "${locked[@]}" || fail "the restore failed"
scripts/lib/install-clients.sh >"$logs/clients" 2>&1 &
clients=$!
step "build"
retrying "build" dotnet build KRaftSharp.sln -c Release --no-restore -v q || fail "the build failed"
wait "$clients" || { echo "clients could not be installed:"; tail -5 "$logs/clients"; }

# CPU-bound tests run at low priority, in parallel with tests that mostly wait for sockets and processes.
step "tests"
set -m # a process group of its own, which ends with this script
{
  run Unit nice
  run Property nice
  [ -n "$filter" ] || check_format || touch "$logs/unformatted"
  run Interop.Groups
} </dev/null &
computing=$!
set +m
run Integration
run Interop
wait "$computing" || true
computing=''

passed=0 failed=0 skipped=0
[ ! -f "$logs/unformatted" ] || failed=1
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

[ "$((passed + failed))" -gt 0 ] || echo "no test ran${filter:+: no full name contains '$filter'}"
echo "$passed passed, $failed failed, $skipped skipped"
[ "$failed" -eq 0 ] && [ "$passed" -gt 0 ]
