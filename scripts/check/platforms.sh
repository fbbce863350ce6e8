#!/usr/bin/env bash
# Runs one portable build on the runtimes of other platforms: check.sh platforms [PLATFORM...] [STEP...] [--no-build]
# Platforms (default: both): win-x64 under Wine, linux-arm64 under qemu-user. Steps (default: all):
#   tests     the unit tests of log, storage, checksums, ports and signals
#   default   the default tier of scripts/test.sh, with the reasons for its skips; only on win-x64
#   node      a node under compaction, retention, deletions and kills; then every acknowledged record is read
#   cluster   the same for the three nodes of KRaftSharp.Testing
#   dev       kraftsharp dev up, status, kill, start and down; only on win-x64
# It needs x64 Linux. It names missing packages of Debian, and installs them with CI=true.
# The step default, and the step tests on linux-arm64, also need micromamba.
# A step, or a project of the default tier, fails after KRAFTSHARP_STEP_SECONDS (default: 1200).
# Logs stay in artifacts/platforms/PLATFORM/STEP, after a failure with the data.
set -euo pipefail
# shellcheck source=scripts/lib/common.sh
source "$(dirname "${BASH_SOURCE[0]}")/../lib/common.sh"
# shellcheck source=scripts/lib/results.sh
source "$root/scripts/lib/results.sh"

platforms=() steps=() builds=1 limit=${KRAFTSHARP_STEP_SECONDS:-1200}
for argument in "$@"; do
  case $argument in
    win-x64 | linux-arm64) platforms+=("$argument") ;;
    tests | default | node | cluster | dev) steps+=("$argument") ;;
    --no-build) builds='' ;;
    -h | --help) usage; exit 0 ;;
    *) fail "unknown platform or step $argument (see --help)" ;;
  esac
done
[ ${#platforms[@]} -gt 0 ] || platforms=(win-x64 linux-arm64)
[ ${#steps[@]} -gt 0 ] || steps=(tests default node cluster dev)
[ "$(uname -sm)" = 'Linux x86_64' ] || fail "needs Linux on x64"
arm_root=/usr/aarch64-linux-gnu arm_openssl=$artifacts/platforms/openssl-arm64
windows_dotnet=$artifacts/platforms/dotnet-win-x64

missing_packages() {
  if [[ ${platforms[*]} == *win-x64* ]]; then command -v wine >/dev/null || echo wine wine64; fi
  if [[ ${platforms[*]} == *linux-arm64* ]]; then
    command -v qemu-aarch64-static >/dev/null || echo qemu-user-static
    [ -e $arm_root/lib/libstdc++.so.6 ] || echo libc6-arm64-cross libstdc++6-arm64-cross
  fi
}

require_packages() {
  local packages
  read -ra packages <<<"$(missing_packages | xargs)"
  [ ${#packages[@]} -gt 0 ] || return 0
  [ "${CI:-}" = true ] || fail "install these packages of Debian: ${packages[*]}"
  install_debian_packages "${packages[@]}"
  [ -z "$(missing_packages)" ] || fail "could not install ${packages[*]}"
}

# xunit hashes the names of tests, for which .NET needs OpenSSL. Debian's cross packages lack it.
install_arm_openssl() {
  [ ! -e "$arm_openssl/lib/libssl.so.3" ] || return 0
  micromamba create -q -y -p "$arm_openssl" --platform linux-aarch64 --override-channels -c conda-forge --no-deps \
    openssl=3 || fail "could not install OpenSSL for arm64 (a package of conda-forge, for which micromamba is needed)"
}

# Tests start programs with dotnet.exe, which the runtime's packages for NuGet lack. It works with each later runtime.
install_windows_dotnet() {
  [ ! -e "$windows_dotnet/dotnet/dotnet.exe" ] || return 0
  micromamba create -q -y -p "$windows_dotnet" --platform win-64 --override-channels -c conda-forge --no-deps \
    dotnet-runtime=10 || fail "could not install dotnet.exe (a package of conda-forge, for which micromamba is needed)"
}

# lay_out PLATFORM
lay_out() {
  local folder=$artifacts/platforms/$1
  rm -rf "$folder/app" "$folder/dotnet"
  mkdir -p "$folder"
  cp -R "$root/tests/Platforms/bin/Release/net11.0" "$folder/app"
  retrying "runtime of $1" dotnet msbuild "$root/scripts/check/platforms.proj" -restore -t:LayOut -nologo \
    "-p:Rid=$1" "-p:Folder=$folder" || fail "the runtime of $1 could not be laid out"
}

# Ends a command and its children at the time limit. A step cannot do that itself when its runtime hangs.
limited() {
  timeout --kill-after 10 "$limit" "$@" &
  trap 'kill $!' INT TERM # Ctrl-C does not reach the process group of timeout.
  wait $!
}

# Runs a command in a network namespace of its own, where that is permitted, so that it meets no other program.
isolated() {
  if unshare --map-root-user --net ip link set lo up 2>/dev/null; then
    limited unshare --map-root-user --net sh -c 'ip link set lo up && exec "$@"' sh "$@"
  else
    limited "$@"
  fi
}

# under_wine PREFIX COMMAND...
under_wine() {
  export WINEPREFIX=$1 WINEDEBUG=-all WINEDLLOVERRIDES=winedbg.exe=d
  shift
  # The server of this prefix belongs to the namespace. Its end also ends what a failed step has left.
  isolated sh -c 'trap "wineserver -k; wineserver -w" EXIT; trap "exit 1" TERM
    wine winecfg -v win10 && wine "$@"' sh "$@"
}

# run_project FOLDER PART: selects the tests of one project as scripts/test.sh does.
run_project() {
  local code=0 result=$1/default/results/$2
  : >"$result.log"
  KRAFTSHARP_TEST_RESULTS=Z:$result.log under_wine "$1/default/data/$2" "$1/dotnet/dotnet.exe" \
    "Z:$root/tests/$2/bin/Release/net11.0/KRaftSharp.Tests.$2.dll" -reporter lines -noColor \
    -filter '/[Category!=Slow]' -filter '/[Category=Smoke]' >"$result.out" 2>&1 || code=$?
  echo "$code" >"$result.code"
}

# run_default_tier FOLDER
run_default_tier() {
  local part passed=0 failed=0 skipped=0 results=$1/default/results
  export KRAFTSHARP_TEST_TIER=default DOTNET_TieredPGO=0 DOTNET_TC_CallCountThreshold=0x2000
  export DOTNET_ThreadPool_UnfairSemaphoreSpinLimit=0
  mkdir "$results" "$1/default/data"
  cp "$windows_dotnet/dotnet/dotnet.exe" "$1/dotnet"
  trap 'jobs -p | xargs -r kill' EXIT
  # These two compute, while the others mostly wait for sockets and processes.
  run_project "$1" Unit &
  run_project "$1" Property &
  (run_project "$1" Integration) && (run_project "$1" Interop)
  wait
  trap - EXIT
  for part in Unit Property Integration Interop; do
    new_failures "$results/$part.log" 0
    count_results "$results" "$part"
  done
  list_results "$results"
  echo "$passed passed, $failed failed, $skipped skipped"
  [ "$failed" -eq 0 ] && [ "$passed" -gt 0 ]
}

# run_on_windows FOLDER STEP
run_on_windows() {
  export DOTNET_ROOT_X64=Z:$1/dotnet
  # Otherwise .NET crashes when it frees the code that reflection has generated for the tests.
  [[ $2 != tests && $2 != default ]] || export DOTNET_EnableWriteXorExecute=0
  if [ "$2" = default ]; then
    run_default_tier "$1"
  else
    under_wine "$1/wine" "$1/app/KRaftSharp.Platforms.exe" "$2" "Z:$1/app/kraftsharp.exe"
  fi
}

# run_on_arm64 FOLDER STEP
run_on_arm64() {
  local qemu=(qemu-aarch64-static -L "$arm_root" -E "DOTNET_ROOT_ARM64=$1/dotnet"
    -E DOTNET_EnableWriteXorExecute=0 -E DOTNET_GCHeapHardLimit=0x80000000)
  [ "$2" != tests ] || qemu+=(-E "LD_LIBRARY_PATH=$arm_openssl/lib")
  if [ "$2" = node ]; then
    # An emulated process cannot start another, so this machine's runtime drives the node.
    isolated dotnet "$1/app/KRaftSharp.Platforms.dll" node "${qemu[@]}" "$1/app/kraftsharp"
  else
    isolated "${qemu[@]}" "$1/app/KRaftSharp.Platforms" "$2"
  fi
}

# run_in_folder PLATFORM FOLDER STEP
run_in_folder() {
  cd "$2/$3" || return 1
  unset KRAFTSHARP_KAFKA_HOME # Kafka's tools would need a shell and Java
  if [ "$1" = win-x64 ]; then run_on_windows "$2" "$3"; else run_on_arm64 "$2" "$3"; fi
}

# result_of LOG: the last line of a step. After it, the server of Wine may list its objects by address.
result_of() { grep -av "^0x" "$1" | tail -1 | tr -d '\r'; }

# run_step PLATFORM STEP
run_step() {
  local folder=$artifacts/platforms/$1 begun=$SECONDS
  rm -rf "${folder:?}/$2"
  mkdir "$folder/$2"
  if (run_in_folder "$1" "$folder" "$2") >"$folder/$2/step.log" 2>&1 </dev/null; then
    grep -aE '^skipped [0-9]+ tests?: ' "$folder/$2/step.log" || true
    printf 'ok      %-11s  %-7s %4d s  %s\n' "$1" "$2" $((SECONDS - begun)) "$(result_of "$folder/$2/step.log")"
    rm -rf "$folder/$2/data"
  else
    [ $((SECONDS - begun)) -lt "$limit" ] || echo "The step did not end within $limit s." >>"$folder/$2/step.log"
    tail -30 "$folder/$2/step.log"
    printf 'FAILED  %-11s  %-7s %4d s  see %s\n' "$1" "$2" $((SECONDS - begun)) "$folder/$2"
    return 1
  fi
}

require_packages
if [[ ${platforms[*]} == *linux-arm64* && ${steps[*]} == *tests* ]]; then install_arm_openssl; fi
if [[ ${platforms[*]} == *win-x64* && ${steps[*]} == *default* ]]; then
  install_windows_dotnet
  [ -z "$builds" ] || build_project tests/Tests.slnf
fi
[ -z "$builds" ] || build_project tests/Platforms
code=0 ran=''
for platform in "${platforms[@]}"; do
  lay_out "$platform"
  for step in "${steps[@]}"; do
    [[ $platform == win-x64 || ($step != dev && $step != default) ]] || continue
    ran=1
    run_step "$platform" "$step" || code=1
  done
done
[ -n "$ran" ] || fail "the steps default and dev run only on win-x64"
exit "$code"
