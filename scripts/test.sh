#!/usr/bin/env bash
# Runs the default tier of the tests, which needs only the SDK and takes a few minutes: scripts/test.sh [OPTIONS]
#   --all           all tests with all their seeds, the analyzers, the format and the linters
#   --rest          the tests that the default tier leaves out, except the long ones; the analyzers, format and linters
#   --long          what --all has beyond those two: the long tests, and the simulations with all their seeds
#   --quick         only the fast unit tests and properties
#   --filter TEXT   only the tests whose full name contains TEXT, of all tiers; a theory runs with all its arguments
#   --seed N        the seed of the generated values and schedules, which is otherwise fixed
# --filter Failover runs only the failover properties in tests/Property/Failover, and Failover.NAME one of them. They
# then get a new seed, which is printed. With --story, each also tells what happened in one schedule that passed.
# Beside the option of a tier, Failover is a filter like any other, and selects tests of all projects.
# Tests and checks whose program is missing are left out, and named. With CI=true, the script installs those
# programs, and one that is still missing fails the run.
# It shows its progress every 20 seconds, and a failure at once. artifacts/tests has each test's result and duration.
# The last line is "N passed, N failed, N skipped". The exit code is non-zero if a test failed or none ran.
set -euo pipefail
# shellcheck source=scripts/lib/common.sh
source "$(dirname "${BASH_SOURCE[0]}")/lib/common.sh"
# shellcheck source=scripts/lib/results.sh
source "$root/scripts/lib/results.sh"

filter='' tier='' story=''
while [ $# -gt 0 ]; do
  case $1 in
    --filter)
      [ -z "$filter" ] || fail "give --filter only once"
      filter=${2:-} filter=${filter%%(*} # a failure shows a theory's name with its arguments
      need_value --filter "$filter"
      [[ $filter != *'*'* ]] || fail "--filter takes a part of a name, without *"
      shift 2 ;;
    --all | --rest | --long | --quick)
      [ "${tier:-${1#--}}" = "${1#--}" ] || fail "give only one of --all, --rest, --long and --quick"
      tier=${1#--}
      shift ;;
    --seed)
      [[ ${2:-} =~ ^[0-9]+(,[0-9]+)?$ ]] || fail "--seed needs the seed that a run printed"
      export KRAFTSHARP_SEED=$2
      shift 2 ;;
    --story) story=1; shift ;;
    -h | --help) usage; exit 0 ;;
    *) fail "unknown option $1 (known: --all, --rest, --long, --quick, --filter TEXT, --seed N, --story)" ;;
  esac
done
[ -n "$tier$filter" ] || tier=default
export KRAFTSHARP_TEST_TIER=$tier
with_checks() { [ -z "$filter" ] && [[ $tier == all || $tier == rest ]]; }
# Tests of other projects have this word in their names too, and need minutes and installed clients.
is_failover() { [ -z "$tier" ] && [[ $filter == [Ff]ailover || $filter == [Ff]ailover.* ]]; }
[ -z "$story" ] || is_failover || fail "--story needs --filter Failover, without --all, --rest, --long or --quick"
if is_failover && [ "${KRAFTSHARP_SEED:-fresh}" = fresh ]; then
  export KRAFTSHARP_SEED=$(((RANDOM * 32768 + RANDOM) % 1000000000))
fi
require_sdk
cd "$root"
export KRAFTSHARP_PRECOMPILE=${KRAFTSHARP_PRECOMPILE:-wait} # no compiler may outlive the tests
export DOTNET_TieredPGO=0 # compilers and tests run too briefly to gain from profile-guided optimization
export DOTNET_ThreadPool_UnfairSemaphoreSpinLimit=0 # a spinning thread takes the CPU from the other processes
results=$artifacts/tests
# A second run would replace the results and the assemblies of the first.
if other=$(cat "$results/pid" 2>/dev/null) && kill -0 "$other" 2>/dev/null; then
  fail "another run (process $other) uses this clone: wait for it, or use a second clone"
fi
rm -rf "$results"
mkdir -p "$results"
echo $$ >"$results/pid"
work=$(mktemp -d)
groups=''
trap '[ -z "$groups" ] || kill -- $groups 2>/dev/null || true; rm -rf "$work" "$results/pid"' EXIT

step() { printf '%s  %s\n' "$(date +%H:%M:%S)" "$*"; }
stage() { step "$1"; echo "$1" >"$work/stage"; }

# The build and TidyTests check the style, so only whitespace remains for 'dotnet format'.
check_format() {
  local folder
  # Not the root: the tool follows links, and Wine's folder in artifacts/ has one to the whole disk.
  for folder in benchmarks samples scripts src tests; do
    nice dotnet format whitespace "$folder" --folder --verify-no-changes >"$work/format" 2>&1 && continue
    head -20 "$work/format"
    echo "the format check failed: run 'dotnet format'"
    return 1
  done
}

# may_match PROJECT: false if the sources of the project, with the linked ones, lack a word of the filter.
may_match() (
  cd "tests/$1"
  linked=$(sed -n 's/.*<Compile Include="\([^"]*\)".*/\1/p' ./*.csproj 2>/dev/null | tr ';' ' ' || true)
  for word in ${filter//[^A-Za-z0-9_]/ }; do
    # shellcheck disable=SC2086 # a link can be a pattern
    grep -rqiF --include='*.cs' --exclude-dir=bin --exclude-dir=obj -e "$word" . $linked || return 1
  done
)

# A part is one test runner. Some tests in tests/Interop mostly wait, as for session timeouts, so a full run has
# them beside the others.
parts=''
if with_checks; then
  parts='Unit Property Integration Interop Interop.Waiting'
elif is_failover; then
  parts=Property
else
  for part in Unit Property $([ "$tier" = quick ] || echo Integration Interop); do
    if may_match "$part"; then parts+=" $part"; fi
  done
fi
has_part() { [[ " $parts " == *" $1 "* ]]; }

# choose_tests PART: sets selection to the runner's options. tests/default.runsettings has the same default tier.
choose_tests() {
  selection=(-noColor)
  [ -z "$filter" ] || selection+=(-method "*$filter*")
  case $1:$tier in
    *:default) selection+=(-filter '/[Category!=Slow]' -filter '/[Category=Smoke]') ;;
    *:quick) selection+=(-trait- Category=Slow) ;;
    Interop*:rest) selection+=(-trait- Category=Smoke -trait- Category=Long) ;; # all its tests are Slow
    *:rest) selection+=(-trait Category=Slow -trait- Category=Smoke -trait- Category=Long) ;;
    Property:long) selection+=(-trait Category=Slow) ;; # the other tiers run these with fewer seeds
    *:long) selection+=(-trait Category=Long) ;;
  esac
  case $1 in
    Interop.Waiting) selection+=(-trait Category=Waiting) ;;
    Interop) ! has_part Interop.Waiting || selection+=(-trait- Category=Waiting) ;;
  esac
}

runner_of() { echo "tests/${1%.*}/bin/Release/$build/KRaftSharp.Tests.${1%.*}.dll"; }

# run PART [PREFIX...]: leaves the runner's results, its output and its exit code in $results.
run() {
  local part=$1 code=0 selection begun=$SECONDS
  has_part "$part" || return 0
  shift
  choose_tests "$part"
  { # with the shell's own line about a crash
    KRAFTSHARP_TEST_RESULTS=$results/$part.log KRAFTSHARP_TEST_NOTES=$results/$part.notes MSYS2_ARG_CONV_EXCL='/[' \
      "$@" dotnet "$(runner_of "$part")" -reporter lines "${selection[@]}"
  } >"$results/$part.out" 2>&1 || code=$?
  echo "$code" >"$results/$part.code"
  step "tests/$part, $((SECONDS - begun)) s: $(grep -E '^[0-9]+ passed, ' "$results/$part.log" || echo aborted)"
}

# Lists the tests that the default tier leaves out.
list_rest() {
  local part
  for part in $parts; do
    dotnet "$(runner_of "$part")" -noLogo -noColor -preEnumerateTheories -list tests \
      -trait Category=Slow -trait- Category=Smoke
  done >"$work/rest"
}

build_parts() {
  local part
  if with_checks; then
    stage "build"
    build_log=$work/build build_solution
  elif [ "$tier" = default ]; then
    stage "build"
    build_project tests/Tests.slnf
  else
    for part in $parts; do
      stage "build tests/$part"
      build_project "tests/$part" || exit 1
    done
  fi
}

# Gives each runner a copy of its folder with the precompiled product, which it would otherwise compile for itself.
share_precompiled() {
  local name file folder
  # The precompiled assemblies contain code of one another, so they must all be of this build.
  is_precompiled && is_current "$artifacts/tool/.sources" || return 0
  build=precompiled
  export KRAFTSHARP_TEST_TOOL=$artifacts/tool-precompiled/kraftsharp.dll
  for name in Unit Property Integration Interop; do
    folder=tests/$name/bin/Release
    rm -rf "$folder/$build"
    cp -Rl "$folder/net11.0" "$folder/$build" 2>/dev/null || cp -R "$folder/net11.0/." "$folder/$build"
    for file in "$artifacts"/tool/*.dll; do
      cmp -s "$file" "$folder/$build/${file##*/}" || continue
      rm "$folder/$build/${file##*/}" # it is a link to the compiler's output
      cp "$artifacts/tool-precompiled/${file##*/}" "$folder/$build"
    done
  done
}

check_text() {
  check_format || echo format >>"$work/failed-checks"
  nice scripts/check.sh lint || echo lint >>"$work/failed-checks"
}

# beside COMMAND...: runs it in a process group of its own, which ends with this script.
beside() {
  set -m
  "$@" </dev/null &
  groups+=" -$!"
  set +m
}

# awaited COMMAND...: as beside, and waits for it. The compiler server may then stay, for the next run.
awaited() {
  beside "$@"
  wait $! || exit 1
  groups=${groups% *}
}

# Prints each failure at once, and every 20 seconds how far the run is. It ends when the file "ended" appears.
report() {
  local shown=$SECONDS last='' seen=() at part lines_read detail
  until [ -n "$last" ]; do
    if [ -f "$work/ended" ]; then last=1; else sleep 1; fi
    at=0
    for part in $parts; do
      new_failures "$results/$part.log" "${seen[at]:-0}"
      seen[at]=$lines_read
      at=$((at + 1))
    done
    [ $((SECONDS - shown)) -ge 20 ] || continue
    shown=$SECONDS detail=$(progress_of "$results" $parts)
    [ ! -f "$work/build" ] || detail="$(grep -c ' -> ' "$work/build" || true) of $(grep -c '\.csproj"' KRaftSharp.sln) projects"
    step "  $(cat "$work/stage")${detail:+: $detail}"
  done
}

for part in $parts; do : >"$results/$part.log"; done
beside report
reporter=$!

with_clients() { [ "$tier" != default ] && has_part Interop; }
installing=''
if with_clients; then
  scripts/lib/install-clients.sh >"$work/missing" 2>"$work/install" &
  installing=$!
fi
build=net11.0 jobs=''
awaited build_parts
if [ -n "$installing" ] && ! wait "$installing"; then
  tail -20 "$work/install"
  cat "$work/missing"
  fail "a client or checker could not be installed"
fi
if with_checks; then beside check_text; jobs+=" $!"; fi
if with_clients; then
  stage "precompile"
  awaited build_tool
  choose_built_tool
  export KRAFTSHARP_TEST_TOOL=${tool_command[1]}
fi
if [ -z "$filter" ] && [ "$tier" != quick ]; then share_precompiled; fi

if is_failover; then stage "tests with seed $KRAFTSHARP_SEED"; else stage "tests"; fi
# Most processes of the tests live for seconds, and would spend a fifth of their CPU time on compiling methods again.
export DOTNET_TC_CallCountThreshold=0x2000
# CPU-bound tests run at a lower priority, beside those that mostly wait for sockets and processes.
# Unit comes first, because it shows a simple mistake soonest.
compute() {
  run Unit nice -n 5
  run Property nice -n 5
}
# One after the other, because together they would load a small machine until its timeouts strike.
communicate() {
  run Integration
  run Interop
  [ "$tier" != default ] || list_rest
}
for job in compute communicate 'run Interop.Waiting'; do
  beside $job
  jobs+=" $!"
done
wait $jobs || true
touch "$work/ended"
wait "$reporter" || true

passed=0 failed=0 skipped=0
for part in $parts; do count_results "$results" "$part"; done
cat "$results"/*.notes 2>/dev/null | sort -u || true
if is_failover; then
  [ -z "$story" ] || list_attachments "$results" story
  list_attachments "$results" summary
  echo "repeat this run: scripts/test.sh --filter $filter --seed $KRAFTSHARP_SEED${story:+ --story}"
fi
[ ! -f "$work/missing" ] || sed 's/^/left out: /' "$work/missing"
[ -z "$parts" ] || list_results "$results"
if [ -f "$work/failed-checks" ]; then
  sed 's/^/failed: the check of /' "$work/failed-checks"
  failed=$((failed + $(wc -l <"$work/failed-checks")))
fi
[ "$((passed + failed + skipped))" -gt 0 ] || echo "no test ran${filter:+: no full name contains '$filter'}"
if [ "$tier" = default ]; then
  list_slow_classes "$results"
  echo "left to --all: $(grep -c '^KRaftSharp\.' "$work/rest" || true) tests, most seeds of the simulations, the analyzers and the linters"
fi
echo "$passed passed, $failed failed, $skipped skipped"
[ "$failed" -eq 0 ] && [ "$passed" -gt 0 ]
