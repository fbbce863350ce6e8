#!/usr/bin/env bash
# Counts the instructions, system calls, wake-ups and allocated bytes of small operations on the native binary.
# The counts hardly depend on the machine's speed. Needs Linux, valgrind and strace.
#   bench.sh cost counts [--loads write,replicated,consumer,commit,wide,wide-full,tls] [--rounds 5]
#     --binary FILE     the native binary to measure (default: that of this checkout, which is built with symbols)
#     --against OTHER   also measures another native binary, or builds and measures a commit. Exits with 1 if a count
#                       is higher than the other's by more than twice the spread of the other's rounds
#     --check           the same against the commit that last renewed the table in docs/internals/measurements.md
#     --write           renews that table
#     --top N           lists the N functions with the most instructions, the system calls, and the woken threads
#     --keep DIR        keeps the profiles of the last round for callgrind_annotate. They include the idle timers
# Each load repeats one operation, and waits after each request until the brokers sleep:
#     write             an idempotent write of 100 bytes with acks=all, on one broker
#     replicated        the same with three replicas; the leader and a follower have a row each
#     consumer          a write, the response to a waiting consumer, and its next fetch
#     commit            an offset commit of a member of a consumer group
#     wide              as consumer, but its fetch session has 200 partitions, of which the others are quiet
#     wide-full         the same without a session, so each fetch and its response have all partitions
#     tls               with TLS, a request with 45 records in 30 lz4 batches to 200 partitions; two consumers read them
# Environment: as for bench.sh broker.
set -euo pipefail
# shellcheck source=scripts/lib/common.sh
source "$(dirname "${BASH_SOURCE[0]}")/../../lib/common.sh"
# shellcheck source=scripts/lib/sides.sh
source "$root/scripts/lib/sides.sh"

page=docs/internals/measurements.md
built=$artifacts/counts # apart from artifacts/native, so that no package gets a binary with symbols
options=() binary=''

# build_with_symbols SOURCES ARTIFACTS
build_with_symbols() { KRAFTSHARP_SYMBOLS=true KRAFTSHARP_ARTIFACTS=$2 "$1/scripts/publish.sh" >&2; }

# Prints the last commit that changed the table. A shallow clone would name its first commit instead.
commit_of_table() {
  [ "$(git -C "$root" rev-parse --is-shallow-repository)" = false ] || fail "--check needs the whole git history"
  git -C "$root" log -1 --no-patch --format=%H -L "/<!-- report: counts -->/,/<!-- end -->/:$page"
}

# build_commit COMMIT: builds it with this machine's SDK unless that was done before, and sets against to its binary.
build_commit() {
  local commit folder
  commit=$(git -C "$root" rev-parse --quiet --verify "$1^{commit}") || fail "$1 is neither a program nor a commit"
  folder=$built/${commit:0:12}-$(cd "$root" && dotnet --version)
  against=$folder/kraftsharp
  [ ! -x "$against" ] || return 0
  say "building $commit"
  mkdir -p "$data/source" "$built"
  git -C "$root" archive "$commit" | tar -x -C "$data/source"
  build_with_symbols "$data/source" "$data/built"
  mv "$data/built/native" "$folder"
}

given=" $* "
while [ $# -gt 0 ]; do
  case $1 in
    --rounds | --top)
      [[ ${2:-} =~ ^[1-9][0-9]{0,5}$ ]] || fail "$1 needs a number above 0"
      options+=("$1" "$2"); shift 2 ;;
    --loads | --keep) need_value "$@"; options+=("$1" "$2"); shift 2 ;;
    --binary) [[ -f ${2:-} && -x $2 ]] || fail "--binary needs a program"; binary=$(realpath "$2"); shift 2 ;;
    --against) need_value "$@"; against=$2; shift 2 ;;
    --check) against=$(commit_of_table); shift ;;
    --write) options+=("$1" "$root/$page"); shift ;;
    -h | --help) usage; exit 0 ;;
    *) fail "unknown option $1 (see --help)" ;;
  esac
done
[[ $given != *' --write '* || $given != *' --loads '* ]] || fail "the table has all loads, so --write does not take --loads"
for program in valgrind strace; do command -v "$program" >/dev/null || fail "$program is missing"; done

make_sides counts
counter=''
trap '[ -z "$counter" ] || kill -9 -- "-$counter" 2>/dev/null || true; rm -rf "$data"' EXIT
trap 'exit 130' INT TERM HUP
if [ -f "$against" ]; then against=$(realpath "$against"); elif [ -n "$against" ]; then build_commit "$against"; fi
if [ -z "$binary" ]; then
  binary=$built/native/kraftsharp
  is_current "$built/native/.sources" || build_with_symbols "$root" "$built"
fi
build_benchmarks
set -m # a process group of its own, so that the nodes end with this script
dotnet "$benchmarks" counts --data "$data" --port "$port" --binary "$binary" ${against:+--against "$against"} \
  "${options[@]}" </dev/null &
counter=$!
set +m
wait "$counter"
