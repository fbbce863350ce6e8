# shellcheck shell=bash
# Shared functions of the soak scenarios. Source it after common.sh.

input=$root/samples/flights.tsv.gz keep=''
export SESSION_MS=6000 # the session timeout of group members

# prepare_soak NAME [CONFIG-LINES]: creates a working directory, starts three nodes and counts the input lines.
prepare_soak() {
  work=$(mktemp -d "${TMPDIR:-/tmp}/kraftsharp-$1.XXXXXX")
  export KRAFTSHARP_DATA=${KRAFTSHARP_DATA:-$work/data}
  bootstrap=$(node_addresses 3)
  lines=$(gzip -dc "$input" | wc -l)
  {
    printf '%s\n' "group.consumer.session.timeout.ms=$SESSION_MS" group.consumer.min.session.timeout.ms=6000 \
      group.consumer.min.heartbeat.interval.ms=500 group.consumer.heartbeat.interval.ms=500
    printf '%s\n' "${@:2}"
  } >"$work/config"
  "$root/scripts/cluster.sh" up --fresh --nodes 3 --config "$work/config"
  admin=$("$root/scripts/cluster.sh" status | sed -n 's/.*\(http:[^ ]*\).*/\1/p' | head -1)
}

finish_soak() {
  [ -n "$keep" ] || "$root/scripts/cluster.sh" down >/dev/null 2>&1 || true
  [ -n "$keep" ] || rm -rf "$work"
}

create_topic() {
  "$root/scripts/kraftsharp" topics create "$1" -b "$bootstrap" --partitions 6 --replication-factor 3 \
    --config min.insync.replicas=2
}

produce() { "$root/scripts/kraftsharp" produce "$1" -b "$bootstrap" --key-separator '\t'; }
produce_input() { gzip -dc "$input" | produce "$1"; }

# group_size GROUP: prints the member count of a group of any type.
group_size() { curl --noproxy '*' -s --max-time 3 "$admin/v1/groups/$1" | grep -o '"client_id"' | wc -l || true; }

# The members that a script has started, by number; each has its standard error in $work/errors-NUMBER.
declare -A member_pids=()
expect_all() {
  local number
  for number in "${!member_pids[@]}"; do
    kill -0 "${member_pids[$number]}" 2>/dev/null ||
      fail "member $number exited unexpectedly: $(tail -n 5 "$work/errors-$number")"
  done
}
# wait_for_members GROUP COUNT: clients can start slowly, and a scenario proves nothing until they have joined.
wait_for_members() {
  local deadline=$((SECONDS + 300)) now
  while now=$(group_size "$1"); [ "$now" -ne "$2" ]; do
    expect_all
    [ "$SECONDS" -lt "$deadline" ] || fail "the group has $now members, not $2: $(tail -qn 2 "$work"/errors-*)"
    sleep 0.5
  done
}
