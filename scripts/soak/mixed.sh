#!/usr/bin/env bash
# Runs KRaftSharp and Apache Kafka nodes in one cluster under load. Every record must arrive exactly once.
#   soak.sh mixed together   two KRaftSharp nodes, one Kafka node; kills each, then leaders until both kinds have led
#   soak.sh mixed move       replaces three Kafka nodes one by one, keeping their data
# Needs kcat, Java and KRAFTSHARP_KAFKA_HOME: a directory of Apache Kafka 4 with its jars (in it, libs/ or server/).
# Options:
#   --data DIR       data directory; emptied first and kept (default: a temporary one, kept if records are wrong)
#   --port-base P    node N listens at P + 10 * N, and its controller one port higher (default: 25092)
#   --rate N         records per second (default: 500)
#   --secure         SASL_SSL on all listeners, with stores from keytool, expiring sessions and ACLs
# Prints record counts and leaders. Exits with 1 if a record is missing, duplicated or out of order.
set -euo pipefail
# shellcheck source=scripts/lib/common.sh
source "$(dirname "${BASH_SOURCE[0]}")/../lib/common.sh"
# shellcheck source=scripts/lib/numbers.sh
source "$(dirname "${BASH_SOURCE[0]}")/../lib/numbers.sh"

topic=numbers partitions=6 base=25092 rate=500 data='' secure='' kafka_id=3 command=${1:-}
if [ $# -gt 0 ]; then shift; fi
while [ $# -gt 0 ]; do
  case $1 in
    --data) need_value "$@"; data=$2; shift 2 ;;
    --port-base) need_value "$@"; base=$2; shift 2 ;;
    --secure) secure=1; shift ;;
    --rate) need_value "$@"; rate=$2; shift 2 ;;
    *) fail "unknown option $1 (see --help)" ;;
  esac
done

# ---- nodes of either kind ----
declare -A kind pids
port() { echo $((base + 10 * $1)); }
bootstrap() { echo "127.0.0.1:$(port 1),127.0.0.1:$(port 2),127.0.0.1:$(port 3)"; }

# Call this in a subshell. It execs Java, so the subshell's pid is the one to signal.
kafka_java() { exec java -Xmx512M -cp "$kafka_jars" "$kafka_logging" "$@"; }

write_nodes() {
  local id voters=''
  for id in 1 2 3; do voters+="${voters:+,}$id@127.0.0.1:$(($(port "$id") + 1))"; done
  for id in 1 2 3; do
    cat >"$data/$id.properties" <<PROPERTIES
process.roles=broker,controller
node.id=$id
controller.quorum.voters=$voters
listeners=PLAINTEXT://127.0.0.1:$(port "$id"),CONTROLLER://127.0.0.1:$(($(port "$id") + 1))
controller.listener.names=CONTROLLER
log.dirs=$data/$id
offsets.topic.replication.factor=3
default.replication.factor=3
min.insync.replicas=2
leader.imbalance.check.interval.seconds=2
leader.imbalance.per.broker.percentage=0
PROPERTIES
  done
}

# Both kinds of node get the same lines. Brokers use SCRAM, and controllers PLAIN with a client certificate.
secure_nodes() {
  local id user modules=org.apache.kafka.common.security store=(-storepass changeit -alias node -noprompt)
  {
    keytool -genkeypair "${store[@]}" -keystore "$data/node.jks" -storetype JKS -keypass changeit -keyalg RSA \
      -dname CN=127.0.0.1 -ext san=ip:127.0.0.1 &&
      keytool -exportcert "${store[@]}" -keystore "$data/node.jks" -rfc -file "$data/ca.pem" &&
      keytool -importcert "${store[@]}" -keystore "$data/trust.p12" -file "$data/ca.pem"
  } >"$data/keytool.log" 2>&1 || fail "keytool failed: $(tail -1 "$data/keytool.log")"
  for id in 1 2 3; do
    cat >>"$data/$id.properties" <<PROPERTIES
listeners=SASL_SSL://127.0.0.1:$(port "$id"),CONTROLLER://127.0.0.1:$(($(port "$id") + 1))
listener.security.protocol.map=CONTROLLER:SASL_SSL,SASL_SSL:SASL_SSL
inter.broker.listener.name=SASL_SSL
sasl.enabled.mechanisms=PLAIN,SCRAM-SHA-512
sasl.mechanism.inter.broker.protocol=SCRAM-SHA-512
sasl.mechanism.controller.protocol=PLAIN
listener.name.sasl_ssl.plain.sasl.jaas.config=$modules.plain.PlainLoginModule required user_admin="pw" user_alice="pw" user_bob="pw";
listener.name.sasl_ssl.scram-sha-512.sasl.jaas.config=$modules.scram.ScramLoginModule required username="admin" password="pw";
listener.name.sasl_ssl.scram-sha-512.connections.max.reauth.ms=10000
listener.name.controller.sasl.enabled.mechanisms=PLAIN
listener.name.controller.plain.sasl.jaas.config=$modules.plain.PlainLoginModule required username="admin" password="pw" user_admin="pw";
listener.name.controller.plain.connections.max.reauth.ms=10000
listener.name.controller.ssl.client.auth=required
ssl.keystore.location=$data/node.jks
ssl.keystore.password=changeit
ssl.truststore.location=$data/trust.p12
ssl.truststore.password=changeit
authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer
super.users=User:admin
PROPERTIES
  done
  for user in admin alice bob; do
    printf '%s\n' security.protocol=sasl_ssl sasl.mechanism=PLAIN "sasl.username=$user" sasl.password=pw \
      "ssl.ca.location=$data/ca.pem" >"$data/$user.conf"
  done
  export KRAFTSHARP_COMMAND_CONFIG=$data/admin.conf KCAT_CONFIG=$data/alice.conf
  first_user='SCRAM-SHA-512=[name=admin,password=pw]'
}

# expect_metadata USER TEXT: waits until each node's description of the topic for that user contains the text.
expect_metadata() {
  local id deadline=$((SECONDS + 60))
  for id in 1 2 3; do
    until [[ $(kcat -F "$data/$1.conf" -L -b "127.0.0.1:$(port "$id")" -t $topic 2>&1) == *"$2"* ]]; do
      [ "$SECONDS" -lt "$deadline" ] || fail "node $id did not tell $1 '$2' (see $data/$id.log)"
      sleep 0.5
    done
  done
}

check_access() {
  expect_metadata alice "with $partitions partitions"
  expect_metadata bob 'authorization failed'
  echo "every node admits alice to the topic and denies bob"
}

format() {
  if [ "${kind[$1]}" = kafka ]; then
    (kafka_java kafka.tools.StorageTool format -t "$cluster" -c "$data/$1.properties" \
      ${secure:+--add-scram "$first_user"}) >"$data/$1.format.log" 2>&1
  else
    "${tool_command[@]}" storage format --cluster-id "$cluster" --config "$data/$1.properties" \
      ${secure:+--add-scram "$first_user"} >"$data/$1.format.log" 2>&1
  fi || fail "node $1: formatting failed (see $data/$1.format.log)"
}

ready_count() { grep -c 'Kafka Server started' "$data/$1.log" 2>/dev/null || true; }

start() {
  local id=$1 before deadline=$((SECONDS + 90))
  before=$(ready_count "$id")
  if [ "${kind[$id]}" = kafka ]; then
    kafka_java kafka.Kafka "$data/$id.properties" >>"$data/$id.log" 2>&1 </dev/null &
  else
    "${tool_command[@]}" server --config "$data/$id.properties" >>"$data/$id.log" 2>&1 </dev/null &
  fi
  pids[$id]=$!
  disown "${pids[$id]}"
  while [ "${2:-wait}" = wait ] && [ "$(ready_count "$id")" -le "${before:-0}" ]; do
    kill -0 "${pids[$id]}" 2>/dev/null || fail "node $id did not start (see $data/$id.log)"
    [ "$SECONDS" -lt "$deadline" ] || fail "node $id was not ready within 90 s (see $data/$id.log)"
    sleep 0.1
  done
}

# end SIGNAL ID: returns when the process is gone.
end() {
  kill "-$1" "${pids[$2]}" 2>/dev/null || true
  for _ in $(seq 600); do
    kill -0 "${pids[$2]}" 2>/dev/null || return 0
    sleep 0.1
  done
  fail "node $2 did not stop"
}

tool() { "${tool_command[@]}" "$@" -b "$(bootstrap)"; }
quorum_leader() { tool quorum describe 2>/dev/null | sed -n 's/^cluster .*: leader \([0-9]*\),.*/\1/p' | head -1; }
partition_leaders() { tool topics describe "$topic" | awk '$1 ~ /^[0-9]+$/ { n[$2]++ } END { for (i in n) printf "%s leads %d  ", i, n[i] }'; }

# Waits until every partition has three replicas in sync.
wait_whole() {
  local deadline=$((SECONDS + 90))
  until [ "$(tool topics describe "$topic" 2>/dev/null | awk '$1 ~ /^[0-9]+$/ && split($5, a, ",") == 3' | wc -l)" -eq $partitions ]; do
    [ "$SECONDS" -lt "$deadline" ] || fail "not every partition had three replicas in sync within 90 s (see $data)"
    sleep 0.5
  done
}

note() { printf '%-44s quorum led by %s (%s); %s\n' "$1" "$2" "${kind[$2]:-none}" "$(partition_leaders)"; }

# ---- scenarios ----
begin() {
  local id
  for id in 1 2 3; do format "$id"; done
  for id in 1 2 3; do start "$id" later; done
  for id in 1 2 3; do
    for _ in $(seq 900); do [ "$(ready_count "$id")" -gt 0 ] && break; sleep 0.1; done
    [ "$(ready_count "$id")" -gt 0 ] || fail "node $id did not start (see $data/$id.log)"
  done
  tool topics create $topic --partitions $partitions --replication-factor 3 --config min.insync.replicas=2 >/dev/null
  if [ -n "$secure" ]; then
    tool acls add --principal User:alice --operation all --topic $topic >/dev/null
    check_access
  fi
  start_numbers "$(bootstrap)" $topic "$data" "$rate"
  sleep 3
}

together() {
  local id leader led=' '
  kind=([1]=ours [2]=ours [3]=kafka)
  begin
  leader=$(quorum_leader)
  led+="${kind[$leader]} "
  note "nodes 1 and 2 ours, node 3 Kafka's" "$leader"
  for id in 1 2 3 quorum quorum quorum quorum quorum quorum; do
    if [ "$id" = quorum ]; then
      if [[ $led == *" ours "* && $led == *" kafka "* ]]; then break; fi
      id=$(quorum_leader)
    fi
    end KILL "$id"
    sleep 4
    leader=$(quorum_leader)
    led+="${kind[${leader:-0}]:-none} "
    note "node $id (${kind[$id]}) killed" "${leader:-0}"
    start "$id"
    wait_whole
    sleep 3
    leader=$(quorum_leader)
    note "node $id (${kind[$id]}) back" "${leader:-0}"
  done
  stop_numbers
  check_numbers "together"
  if [[ $led != *" ours "* || $led != *" kafka "* ]]; then fail "only one kind led the quorum:$led"; fi
}

move() {
  local id
  kind=([1]=kafka [2]=kafka [3]=kafka)
  begin
  note "three nodes of Kafka" "$(quorum_leader)"
  printf 'before: %d lines sent, %d read\n' "$(wc -l <"$data/sent")" "$(wc -l <"$data/followed")"
  for id in 1 2 3; do
    end TERM "$id"
    kind[$id]=ours
    start "$id"
    wait_whole
    sleep 3
    note "node $id is ours now" "$(quorum_leader)"
  done
  stop_numbers
  check_numbers "after"
}

cleanup() {
  local id
  kill_numbers
  for id in "${!pids[@]}"; do kill -9 "${pids[$id]}" 2>/dev/null || true; done
  if [ -z "$keep" ]; then rm -rf "$data"; fi
}

case $command in
  together | move) ;;
  *) usage; [ "$command" = --help ] || [ "$command" = -h ]; exit ;;
esac
command -v kcat >/dev/null 2>&1 || fail "kcat is missing"
require_kafka
keep=$data
if [ -z "$data" ]; then data=$(mktemp -d "${TMPDIR:-/tmp}/kraftsharp-mixed.XXXXXX"); else rm -rf "$data"; mkdir -p "$data"; data=$(cd "$data" && pwd); fi
trap cleanup EXIT
build_tool
cluster=$("${tool_command[@]}" storage random-uuid)
write_nodes
[ -z "$secure" ] || secure_nodes
"$command"
[ -z "$secure" ] || check_access
