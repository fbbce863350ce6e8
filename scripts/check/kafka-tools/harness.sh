# shellcheck shell=bash
# Cluster setup, tool runner and assertions for check.sh kafka-tools. Source it after common.sh.

ok=0 failed=0 out='' did=''
records=3000 # in the topic "records", which prepare makes

prepare() {
  local controller=${KRAFTSHARP_CONTROLLER_PORT_BASE:-$((${KRAFTSHARP_PORT_BASE:-9092} + 1))} step=${KRAFTSHARP_PORT_STEP:-10000} id
  require_kafka
  work=$(mktemp -d "${TMPDIR:-/tmp}/kraftsharp-tools.XXXXXX")
  export KRAFTSHARP_DATA=${KRAFTSHARP_DATA:-$work/data}
  bootstrap=$(node_addresses 3) controllers=''
  for id in 1 2 3; do controllers+="${controllers:+,}127.0.0.1:$((controller + id * step))"; done
  new_controller=$((controller + 4 * step))
  # Early metadata snapshots, short session timeouts and small internal topics keep the checks fast.
  cat >"$work/config" <<'CONFIG'
metadata.log.max.record.bytes.between.snapshots=4000
offsets.topic.num.partitions=5
transaction.state.log.num.partitions=5
share.coordinator.state.topic.num.partitions=5
transaction.partition.verification.enable=false
group.streams.min.session.timeout.ms=3000
group.streams.session.timeout.ms=3000
group.streams.min.heartbeat.interval.ms=500
group.streams.heartbeat.interval.ms=500
group.consumer.min.session.timeout.ms=3000
group.consumer.session.timeout.ms=3000
group.consumer.min.heartbeat.interval.ms=500
group.consumer.heartbeat.interval.ms=500
group.share.min.session.timeout.ms=3000
group.share.session.timeout.ms=3000
group.share.min.heartbeat.interval.ms=500
group.share.heartbeat.interval.ms=500
group.coordinator.rebalance.protocols=classic,consumer,share,streams
CONFIG
  "$root/scripts/cluster.sh" up --fresh --nodes 3 --config "$work/config"
  cluster_id=$(cat "$KRAFTSHARP_DATA/cluster-id")
  make_topic records
  fill records "$records"
}

finish() {
  local pids
  pids=$(jobs -p)
  # shellcheck disable=SC2086
  if [ -n "$pids" ]; then kill -9 $pids 2>/dev/null || true; fi
  if [ -z "$keep" ]; then
    "$root/scripts/cluster.sh" down >/dev/null 2>&1 || true
    rm -rf "$work"
  fi
}

# check TOOL: runs one check in a subshell, so that a failure ends only that check.
check() {
  local name=$1 begun=$SECONDS
  if [ -n "$only" ] && [[ ,$only, != *,$name,* ]]; then return; fi
  (
    trap 'jobs -p | xargs -r kill -9 2>/dev/null' EXIT
    "check_${name//-/_}"
    printf '%s: ok (%s; %s s)\n' "$name" "$did" "$((SECONDS - begun))"
  ) &
  if wait $!; then ok=$((ok + 1)); else
    failed=$((failed + 1))
    echo "$name: FAILED"
  fi
}

wrong() {
  printf '%s\n' "$*" "--- output:" "$(tail -n 40 <<<"$out" | cut -c 1-300)" "---" >&2
  exit 1
}

# tool NAME ARG...: stores the output in $out and expects exit code $code (default: 0). Use code=any for tools that can
# exit with 0 after an error.
tool() {
  local ended=0
  out=$("$root/scripts/lib/kafka-tool.sh" "$@" 2>&1) || ended=$?
  [ "${code:-0}" = any ] || [ "$ended" -eq "${code:-0}" ] || wrong "$* exited with code $ended"
}
# at NAME ARG...: like tool, with --bootstrap-server.
at() { tool "$1" --bootstrap-server "$bootstrap" "${@:2}"; }
# after ACTION NAME ARG...: for tools whose first argument is a subcommand.
after() { tool "$2" "$1" "${@:3}"; }

# Assertions on $out. shows REGEX...: each matches a line. lacks REGEX...: none does. counts N REGEX: N lines match.
shows() {
  local pattern
  for pattern in "$@"; do grep -qE -- "$pattern" <<<"$out" || wrong "no line matches '$pattern'"; done
}
lacks() {
  local pattern
  for pattern in "$@"; do ! grep -qE -- "$pattern" <<<"$out" || wrong "an unexpected line matches '$pattern'"; done
}
counts() {
  local found
  found=$(grep -cE -- "$2" <<<"$out" || true)
  [ "$found" -eq "$1" ] || wrong "$found lines match '$2', expected $1"
}
# equals ACTUAL DESCRIPTION EXPECTED
equals() { [ "$1" = "$3" ] || wrong "$2 is $1, not $3"; }
# until_shows SECONDS REGEX COMMAND...: repeats the command until its output matches, ignoring exit codes.
until_shows() {
  local deadline=$((SECONDS + $1)) pattern=$2 code=any
  shift 2
  while "$@"; ! grep -qE -- "$pattern" <<<"$out"; do
    [ "$SECONDS" -lt "$deadline" ] || wrong "timed out waiting for a line that matches '$pattern'"
  done
}
# in_background FILE NAME ARG...: starts a tool and stores its pid in $background for stop_background.
in_background() {
  : >"$1"
  "$root/scripts/lib/kafka-tool.sh" "${@:2}" >>"$1" 2>&1 &
  background=$!
}
stop_background() {
  kill -TERM "$background"
  wait "$background" 2>/dev/null || true
}
# wait_for_line SECONDS FILE REGEX
wait_for_line() {
  local deadline=$((SECONDS + $1))
  until grep -qE -- "$3" "$2" 2>/dev/null; do
    [ "$SECONDS" -lt "$deadline" ] || { out=$(tail -20 "$2"); wrong "timed out waiting for a line that matches '$3'"; }
    sleep 0.2
  done
}

make_topic() { # make_topic NAME [ARG...]
  at topics --create --topic "$1" "${@:2}"
}
fill() { # fill TOPIC RECORDS
  at producer-perf-test --topic "$1" --num-records "$2" --record-size 100 --throughput -1
}
# The sum of the end offsets of a topic's partitions.
end_of() {
  at get-offsets --topic "$1"
  awk -F: '{ n += $3 } END { print n + 0 }' <<<"$out"
}
