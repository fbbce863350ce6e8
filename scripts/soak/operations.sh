#!/usr/bin/env bash
# Performs maintenance on a cluster under load. Every record must arrive exactly once.
#   soak.sh operations [STEP...]     default: all steps, in this order
#     voters      upgrade to dynamic voters (kraft.version 1); remove and add a voter, with the CLI and over HTTP
#     reassign    move the topic's 100 partitions to other brokers
#     disk        remove a log directory, so that it goes offline, and restore it
#     downgrade   lower metadata.version by two levels from 4.2, restore it, then upgrade to the latest
#     replace     stop a broker gracefully, delete its partitions and restart it
# Options: --rate N   records per second (default: 500)
# Needs kcat. Uses the ports of cluster.sh and a temporary data directory, which is kept after a failure.
# Prints step durations and record counts. Exits with 1 if a record is missing, duplicated or out of order.
set -euo pipefail
# shellcheck source=scripts/lib/common.sh
source "$(dirname "${BASH_SOURCE[0]}")/../lib/common.sh"
# shellcheck source=scripts/lib/numbers.sh
source "$(dirname "${BASH_SOURCE[0]}")/../lib/numbers.sh"

topic=numbers partitions=100 rate=500 keep='' steps=() known='voters reassign disk downgrade replace'
while [ $# -gt 0 ]; do
  case $1 in
    --rate) rate=${2:-}; [ -n "$rate" ] || fail "--rate needs a value"; shift 2 ;;
    -h | --help) usage; exit 0 ;;
    *) [[ " $known " == *" $1 "* ]] || fail "unknown step $1 (see --help)"; steps+=("$1"); shift ;;
  esac
done
[ "${#steps[@]}" -gt 0 ] || read -ra steps <<<"$known"
command -v kcat >/dev/null 2>&1 || fail "kcat is missing"

work=$(mktemp -d "${TMPDIR:-/tmp}/kraftsharp-operations.XXXXXX")
export KRAFTSHARP_DATA=$work/data KRAFTSHARP_NODES=3
base=${KRAFTSHARP_PORT_BASE:-9092} controller_base=${KRAFTSHARP_CONTROLLER_PORT_BASE:-$((${KRAFTSHARP_PORT_BASE:-9092} + 1))} step=${KRAFTSHARP_PORT_STEP:-10000}
admin=http://127.0.0.1:$((${KRAFTSHARP_ADMIN_PORT_BASE:-$([ -n "${KRAFTSHARP_PORT_BASE:-}" ] && echo $((base + 2)) || echo 8080)} + step))
bootstrap=$(node_addresses 3)
cleanup() {
  kill_numbers
  "$root/scripts/cluster.sh" down >/dev/null 2>&1 || true
  [ -n "$keep" ] || rm -rf "$work"
}
trap cleanup EXIT
# Two log directories per node. The first also holds the metadata log.
echo 'log.dirs={data}/{id},{data}/{id}-second' >"$work/config"

cluster() { "$root/scripts/cluster.sh" "$@" >/dev/null; }
tool() { "$root/scripts/kraftsharp" "$@" -b "$bootstrap"; }
# until_true DESCRIPTION COMMAND...: retries for up to two minutes.
until_true() {
  local what=$1 deadline=$((SECONDS + 120))
  shift
  until "$@" >/dev/null 2>&1; do
    if [ "$SECONDS" -ge "$deadline" ]; then keep=1; fail "timed out after 120 s waiting for $what (see $work)"; fi
    sleep 0.3
  done
}
in_sync() { tool topics describe $topic | awk -v most="$1" '$1 ~ /^[0-9]+$/ && split($5, a, ",") == most { n++ } END { exit n != '$partitions' }'; }
whole() { in_sync 2; }
voters() { [ "$(tool quorum describe | awk '$2 == "leader" || $2 == "follower" { n++ } END { print n + 0 }')" -eq "$1" ]; }
observes() { tool quorum describe | awk -v id="$1" '$1 == id && $2 == "observer" { found = 1 } END { exit !found }'; }
# http METHOD PATH [BODY]: sends a dry run, then the real request.
http() {
  local query
  for query in '?dry_run=true' ''; do
    curl --noproxy '*' -sf -X "$1" ${3:+-H 'Content-Type: application/json' -d "$3"} "$admin$2$query" >/dev/null ||
      { keep=1; fail "$1 $2$query: $(curl --noproxy '*' -s -X "$1" ${3:+-H 'Content-Type: application/json' -d "$3"} "$admin$2$query")"; }
  done
}
# feature NAME FIELD: prints a field of a feature. "level" is the finalized level.
feature() {
  tool features describe --output json | awk -F'[:, ]+' -v name="\"$1\"" -v field="\"$2\"" \
    '$2 == "\"feature\"" { at = $3 == name } $2 == field && at { print $3; exit }'
}

step_voters() {
  tool features upgrade kraft.version=1 >/dev/null
  tool quorum remove-voter 3 >/dev/null
  until_true "a quorum of two voters" voters 2
  sleep 2
  tool quorum add-voter 3 --listener "CONTROLLER=127.0.0.1:$((controller_base + 3 * step))" >/dev/null
  until_true "a quorum of three voters" voters 3
  # The same over HTTP, as the console does it.
  local directory
  directory=$(curl --noproxy '*' -sf "$admin/v1/quorum" | tr '{' '\n' | sed -n 's/.*"id":2,"directory_id":"\([^"]*\)".*/\1/p' | head -1)
  local body="{\"voter_id\":2,\"directory_id\":\"$directory\",\"endpoints\":[{\"name\":\"CONTROLLER\",\"host\":\"127.0.0.1\",\"port\":$((controller_base + 2 * step))}]}"
  http DELETE "/v1/quorum/voters/2"
  until_true "a quorum of two voters" voters 2
  until_true "node 2 to become an observer" observes 2
  http POST "/v1/quorum/voters" "$body"
  until_true "a quorum of three voters" voters 3
}

# Moves the first replica of every partition to the broker that has none.
step_reassign() {
  tool topics describe $topic | awk -v topic=$topic '$1 ~ /^[0-9]+$/ {
    split($4, r, ","); other = 6 - r[1] - r[2]
    printf "%s{\"topic\":\"%s\",\"partition\":%d,\"replicas\":[%d,%d]}", n++ ? "," : "{\"version\":1,\"partitions\":[", topic, $1, r[2], other
  } END { print "]}" }' >"$work/plan.json"
  tool partitions reassign --plan "$work/plan.json" --execute >"$work/reassign.log"
  until_true "all new replicas to be in sync" whole
  grep -o '"replicas":\[[0-9],[0-9]\]' "$work/plan.json" | tr -d '[]' | cut -d: -f2 >"$work/planned"
  tool topics describe $topic | awk '$1 ~ /^[0-9]+$/ { print $4 }' | tr -d ' ' | diff - "$work/planned" >/dev/null ||
    { keep=1; fail "the replicas do not match the plan (see $work)"; }
}

offline_dir() { tool cluster log-dirs | grep -q -i 'offline\|error'; }
step_disk() {
  mv "$KRAFTSHARP_DATA/2-second" "$KRAFTSHARP_DATA/taken"
  until_true "the log directory to go offline" offline_dir
  sleep 3
  cluster stop 2
  mv "$KRAFTSHARP_DATA/taken" "$KRAFTSHARP_DATA/2-second"
  cluster start 2
  until_true "all replicas to be in sync" whole
}

# change_level downgrade|upgrade LEVEL
change_level() {
  tool features "$1" "metadata.version=$2" >/dev/null
  [ "$(feature metadata.version level)" -eq "$2" ] || { keep=1; fail "metadata.version is not $2 after its $1"; }
}
step_downgrade() {
  local current newest
  current=$(feature metadata.version level) newest=$(feature metadata.version highestSupported)
  change_level downgrade $((current - 2))
  sleep 3
  change_level upgrade "$current"
  change_level upgrade "$newest"
}

step_replace() {
  cluster stop 1
  # Keep the directory id and the metadata log: a voter must not forget its votes.
  find "$KRAFTSHARP_DATA/1-second" -mindepth 1 -maxdepth 1 -type d -exec rm -rf {} +
  find "$KRAFTSHARP_DATA/1" -mindepth 1 -maxdepth 1 -type d ! -name '__cluster_metadata-0' -exec rm -rf {} +
  cluster start 1
  until_true "all replicas to be in sync" whole
}

"$root/scripts/cluster.sh" up --fresh --config "$work/config" --release-version 4.2 >"$work/up.log" || { keep=1; fail "the cluster did not start (see $work/up.log)"; }
tool topics create $topic --partitions $partitions --replication-factor 2 --config min.insync.replicas=1 >/dev/null
start_numbers "$bootstrap" $topic "$work" "$rate"
sleep 3
for name in "${steps[@]}"; do
  before=$SECONDS
  "step_$name"
  printf '%-10s done in %3d s, %d lines sent\n' "$name" $((SECONDS - before)) "$(wc -l <"$work/sent")"
  sleep 2
done
stop_numbers
check_numbers "operations"
