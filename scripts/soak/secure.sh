#!/usr/bin/env bash
# Tests three nodes with TLS on every Kafka listener: soak.sh secure [PART]... (default: all parts)
#   PLAIN, SCRAM-SHA-256, SCRAM-SHA-512, OAUTHBEARER
#               kcat, Confluent.Kafka, KafkaJS, Java and our client produce while a node is killed. Each must then read
#               all its records, and must be rejected with a wrong secret.
#   GSSAPI      the same without KafkaJS, which has no Kerberos. Needs krb5-admin-server and libsasl2-modules-gssapi-mit.
#   tools       kafka-configs, kafka-acls and kafka-delegation-tokens
#   mixed       the clients again, with Apache Kafka as node 3
#   migration   the commands of docs/operate/security.md that close an open cluster, under load, and replace a lost password
# Needs Linux on x64, curl, kcat, node, KafkaJS (scripts/lib/install-clients.sh), Java and KRAFTSHARP_KAFKA_HOME.
set -euo pipefail
# shellcheck source=scripts/lib/common.sh
source "$(dirname "${BASH_SOURCE[0]}")/../lib/common.sh"

parts=(PLAIN SCRAM-SHA-256 SCRAM-SHA-512 OAUTHBEARER GSSAPI tools mixed migration)
for part in "$@"; do
  case $part in -h | --help) usage; exit 0 ;; esac
  [[ " ${parts[*]} " == *" $part "* ]] || fail "unknown part $part (see --help)"
done
[ $# -eq 0 ] || parts=("$@")
modules=org.apache.kafka.common.security
servers=$(node_addresses 3) round=0 provider='' kdc=''

cluster() { "$root/scripts/cluster.sh" "$@" --timeout 180 >/dev/null; }
admin() { "${tool_command[@]}" "$@" --command-config "$files/admin.properties" --timeout-ms 60000; }
kafka_tool() { "$root/scripts/lib/kafka-tool.sh" "$1" --bootstrap-server "$servers" --command-config "${@:2}"; }
is_whole() { local late; late=$(admin topics list --under-replicated) && [ -z "$late" ]; }
numbers() { local n=0; while [ -e "$work/sending" ]; do seq $n $((n + 499)); n=$((n + 500)); sleep 0.5; done; }
has_records() { curl --noproxy '*' -fsu "admin:$(cat "$files/admin.password")" "$url/v1/topics/$1/partitions" | grep -q '"high_watermark":[1-9]'; }

await() {
  local deadline=$((SECONDS + 180))
  until "$@"; do
    [ "$SECONDS" -lt "$deadline" ] || fail "timed out: $*"
    sleep 1
  done
}

# Starts a realm on loopback and adds its keys to the nodes' config. The nodes have no key for the service "wrong".
start_kerberos() {
  local name address=127.0.0.1:$((${servers##*:} + 7))
  export KRB5_CONFIG=$work/krb5.conf KRB5_KDC_PROFILE=$work/krb5.conf KRB5CCNAME=$work/tickets KRB5RCACHEDIR=$work
  export PATH=$PATH:/usr/sbin LD_LIBRARY_PATH=$work JAVA_TOOL_OPTIONS+=" -Djava.security.krb5.conf=$KRB5_CONFIG"
  command -v krb5kdc >/dev/null || fail "krb5kdc is missing (see --help)"
  printf '%s\n' '[libdefaults]' 'default_realm = SOAK' dns_{canonicalize_hostname,lookup_kdc}' = false' '[realms]' 'SOAK = {' \
    kdc{,_listen,_tcp_listen}" = $address" "database_name = $work/realm" "key_stash_file = $work/stash" '}' >"$KRB5_CONFIG"
  kdb5_util create -s -P master
  for name in alice {kafka,wrong}/{127.0.0.1,localhost}; do
    kadmin.local addprinc -randkey $name
    kadmin.local ktadd -k "$work/${name%/*}.keytab" $name
  done
  krb5kdc -n &
  kdc=$!
  await kinit -kt "$work/alice.keytab" alice
  # Confluent's librdkafka asks for the SASL library by Red Hat's name.
  ln -s "$(ldd "$(command -v kcat)" | awk '/libsasl2/ { print $3 }')" "$work/libsasl2.so.3"
  sed -i '/^sasl.enabled.mechanisms/s/$/,GSSAPI/' "$work/config"
  printf '%s\n' sasl.kerberos.service.name=kafka \
    "listener.name.sasl_ssl.gssapi.sasl.jaas.config=$(kerberos_entry kafka/localhost)" >>"$work/config"
}

kerberos_entry() {
  echo "com.sun.security.auth.module.Krb5LoginModule required useKeyTab=true storeKey=true" \
    "keyTab=\"$work/${1%/*}.keytab\" principal=\"$1@SOAK\";"
}

start_cluster() {
  local prefix=listener.name.sasl_ssl.oauthbearer.sasl
  node "$root/tests/Interop/Members/identity-provider.js" "$work" &
  provider=$!
  await test -s "$work/token-url"
  export JAVA_TOOL_OPTIONS="-Dorg.apache.kafka.sasl.oauthbearer.allowed.urls=file://$work/jwks.json,$(cat "$work/token-url")"
  printf '%s\n' sasl.enabled.mechanisms=PLAIN,SCRAM-SHA-256,SCRAM-SHA-512,OAUTHBEARER offsets.topic.num.partitions=3 \
    "$prefix.jaas.config=$modules.oauthbearer.OAuthBearerLoginModule required;" \
    "$prefix.server.callback.handler.class=$modules.oauthbearer.OAuthBearerValidatorCallbackHandler" \
    "sasl.oauthbearer.jwks.endpoint.url=file://$work/jwks.json" sasl.oauthbearer.expected.audience=kafka \
    sasl.oauthbearer.expected.issuer=soak >"$work/config"
  if [[ ${parts[*]} == *GSSAPI* ]]; then start_kerberos >/dev/null; fi
  cluster up --secure --nodes 3 --config "$work/config"
  url=$(sed -n 's/^kraftsharp.admin.listeners=//p' "$work/data/1.properties")
}

# write_login NAME MECHANISM USER SECRET [JAAS-OPTION]: NAME.properties for Java and NAME.conf for librdkafka.
write_login() {
  local module=scram.ScramLoginModule options="username=\"$3\" password=\"$4\" ${5:-}" kind
  for kind in properties conf; do
    { grep -v '^sasl' "$files/alice.$kind"; echo "sasl.mechanism=$2"; } >"$work/$1.$kind"
  done
  if [ "$2" = GSSAPI ]; then
    if [ "$4" = wrong ]; then kind=wrong; else kind=kafka; fi
    printf 'sasl.kerberos.%s\n' service.name=$kind min.time.before.relogin=0 >>"$work/$1.conf"
    printf 'sasl.%s\n' kerberos.service.name=$kind "jaas.config=$(kerberos_entry "$3")" >>"$work/$1.properties"
    return
  elif [ "$2" = OAUTHBEARER ]; then
    module=oauthbearer.OAuthBearerLoginModule options="clientId=\"$3\" clientSecret=\"$4\""
    echo "sasl.oauthbearer.token.endpoint.url=$(cat "$work/token-url")" | tee -a "$work/$1.conf" >>"$work/$1.properties"
    echo "sasl.login.callback.handler.class=$modules.oauthbearer.OAuthBearerLoginCallbackHandler" >>"$work/$1.properties"
    printf 'sasl.oauthbearer.%s\n' method=oidc "client.id=$3" "client.secret=$4" >>"$work/$1.conf"
  else
    [ "$2" != PLAIN ] || module=plain.PlainLoginModule
    printf 'sasl.%s\n' "username=$3" "password=$4" >>"$work/$1.conf"
  fi
  echo "sasl.jaas.config=$modules.$module required $options;" >>"$work/$1.properties"
}

# client NAME LOGIN TOPIC [COUNT]: produces the lines of the standard input, or prints COUNT records.
client() {
  local file=$work/$2 topic=$3 count=${4:-} ours=(timeout 600 "${tool_command[@]}")
  # SCRAM needs a newer librdkafka than Debian's.
  local kcat=(timeout 600 env "LD_PRELOAD=${benchmarks%/*}/runtimes/linux-x64/native/centos8-librdkafka.so" kcat)
  if grep -q GSSAPI "$file.conf"; then kcat=(timeout 600 kcat); fi
  case $1:${count:+read} in
    kcat:) "${kcat[@]}" -F "$file.conf" -P -E -m 30 -t "$topic" -X enable.idempotence=true ;;
    kcat:read) "${kcat[@]}" -F "$file.conf" -C -m 10 -t "$topic" -e ;;
    confluent:*) timeout 600 dotnet "$benchmarks" secure lines "$file.conf" "${@:3}" ;;
    kafkajs:*) timeout 600 node "$root/tests/Interop/Members/kafkajs-lines.js" "$file.conf" "${@:3}" ;;
    java:) kafka_tool console-producer "$file.properties" --topic "$topic" --message-send-max-retries 100000 \
      --request-timeout-ms 30000 ;;
    java:read) kafka_tool console-consumer "$file.properties" --topic "$topic" --group "$topic" --from-beginning \
      --max-messages "$count" --timeout-ms 60000 | grep -x '[0-9]\+' ;;
    ours:) "${ours[@]}" produce "$topic" --command-config "$file.conf" --timeout-ms 120000 ;;
    ours:read) "${ours[@]}" consume "$topic" --command-config "$file.properties" --from-beginning -e --timeout-ms 60000 ;;
  esac
}

# run_clients MECHANISM NODE-TO-KILL
run_clients() {
  local name pid pids=() out topic=demo-$((++round)) clients=(kcat confluent java ours)
  [ "$1" = GSSAPI ] || clients+=(kafkajs)
  write_login good "$1" alice "$(cat "$files/alice.password")"
  write_login bad "$1" alice wrong
  admin topics create "${clients[@]/#/$topic-}" --partitions 3 >/dev/null
  touch "$work/sending"
  for name in "${clients[@]}"; do
    numbers | tee "$work/$name.sent" | client "$name" good "$topic-$name" >"$work/$name.log" 2>&1 &
    pids+=($!)
  done
  for name in "${clients[@]}"; do await has_records "$topic-$name"; done
  cluster kill "$2"
  cluster start "$2"
  await is_whole
  rm "$work/sending"
  for pid in "${pids[@]}"; do wait "$pid" || fail "$1: a producer failed"; done
  pids=()
  for name in "${clients[@]}"; do
    out=$work/$name
    (
      client "$name" good "$topic-$name" "$(wc -l <"$out.sent")" >"$out.read" 2>>"$out.log" || true
      sort -nu "$out.read" | cmp -s - "$out.sent" || fail "$1: $name did not read what it sent"
      client "$name" bad "$topic-$name" 1 >"$out.denied" 2>&1 || true
      # KafkaJS ignores OAuth's error message, so its next request is the one that fails.
      grep -qiE 'authentication.?failed|invalid_token|ILLEGAL_SASL_STATE' "$out.denied" && ! grep -qx '[0-9]\+' "$out.denied" ||
        fail "$1: $name was not rejected with a wrong secret"
      printf '%-13s %-9s node %s killed: sent %d, read %d, missing 0; wrong secret rejected\n' \
        "$1" "$name" "$2" "$(wc -l <"$out.sent")" "$(wc -l <"$out.read")"
    ) &
    pids+=($!)
  done
  for pid in "${pids[@]}"; do wait "$pid"; done
  expect TOPIC_AUTHORIZATION_FAILED client ours good secret 1
}

# expect TEXT COMMAND...
expect() {
  "${@:2}" >"$work/output" 2>&1 || true
  grep -qF -- "$1" "$work/output" || fail "${*:2}: expected '$1', not: $(tail -5 "$work/output")"
}

tools() {
  local id hmac user=(--entity-type users --entity-name bob) acl=(--allow-principal User:bob --operation Read --topic secret)
  echo classified | admin produce secret -q
  expect Completed kafka_tool configs "$files/admin.properties" --alter "${user[@]}" --add-config 'SCRAM-SHA-256=[password=pw]'
  expect Adding kafka_tool acls "$files/admin.properties" --add "${acl[@]}"
  expect User:bob kafka_tool acls "$files/admin.properties" --list
  write_login bob SCRAM-SHA-256 bob pw
  expect User:bob kafka_tool delegation-tokens "$work/bob.properties" --create --max-life-time-period -1
  read -r id hmac _ < <(grep -F User:bob "$work/output" | tail -1)
  write_login token SCRAM-SHA-512 "$id" "$hmac" tokenauth=true
  expect classified client ours token secret 1
  kafka_tool acls "$files/admin.properties" --remove --force "${acl[@]}" >"$work/output" 2>&1
  expect TOPIC_AUTHORIZATION_FAILED client ours token secret 1
  expect Completed kafka_tool delegation-tokens "$work/bob.properties" --expire --expiry-time-period -1 --hmac "$hmac"
  expect SASL_AUTHENTICATION_FAILED client ours token secret 1
  echo "tools: a user, an ACL and a token of Kafka's tools took effect, and so did their removal"
}

mixed() {
  cluster stop 3
  cluster start 3 --kafka
  await is_whole
  echo "node 3 is Apache Kafka"
  run_clients SCRAM-SHA-512 2
}

# load_as CLIENT-OPTIONS...: ends the running producer, and starts one with the options if there are any.
load_as() {
  rm -f "$work/sending"
  [ -z "${producer:-}" ] || wait "$producer" || fail "migration: the producer failed"
  [ $# -gt 0 ] || return 0
  touch "$work/sending"
  numbers | tee -a sent | scripts/kraftsharp produce orders -q --timeout-ms 120000 "$@" &
  producer=$!
}

commands_of() {
  awk -v title="$1" '/^## / { on = $0 ~ title } on && /^```/ { code = !code; next } on && code' "$root/docs/operate/security.md"
}

# The page uses the default ports.
migration() (
  cluster down
  unset KRAFTSHARP_{PORT_BASE,PORT_STEP,CONTROLLER_PORT_BASE,ADMIN_PORT_BASE}
  cd "$work"
  printf '#!/usr/bin/env bash\nexec %q/"${0##*/}" "$@"\n' "$root/scripts" | install -D /dev/stdin scripts/kraftsharp
  cp scripts/kraftsharp scripts/cluster.sh
  PATH=$PWD/scripts:$PATH
  cluster up --fresh --nodes 3
  scripts/kraftsharp topics create orders --partitions 3 >/dev/null
  load_as -b "$(node_addresses 3)"
  commands_of 'open cluster' | sed '/^# 8/i load_as --command-config data/admin.properties' >steps
  # shellcheck disable=SC1091
  source ./steps >steps.log
  load_as
  scripts/kraftsharp consume orders --from-beginning -e | sort | cmp - <(sort sent)
  expect refused scripts/kraftsharp topics list -b "$(node_addresses 3)"
  echo "migration: $(wc -l <sent) records sent during nine restarts, each read once; the plaintext ports are closed"
  sed -i s/admin-secret/new-secret/ data/admin.properties
  expect SASL_AUTHENTICATION_FAILED scripts/kraftsharp topics list
  echo new-secret | bash -ec "$(commands_of 'lost password')" >>steps.log
  await scripts/kraftsharp topics describe orders >>steps.log
  echo "migration: a node's certificate has replaced the administrator's password"
)

finish() {
  local code=$?
  rm -f "$work/sending"
  [ -z "$provider" ] || kill "$provider" || true
  [ -z "$kdc" ] || kill "$kdc" || true
  cluster down || true
  if [ $code -eq 0 ]; then rm -rf "$work"; else echo "the files are in $work" >&2; fi
}

build_tool
if [ "${parts[*]}" != migration ]; then
  require_kafka
  command -v kcat >/dev/null && [ -d "$artifacts/kafkajs" ] || fail "kcat or KafkaJS is missing (see --help)"
  build_benchmarks
fi
work=$(mktemp -d "${TMPDIR:-/tmp}/kraftsharp-secure.XXXXXX")
files=$work/data/security
unset KRAFTSHARP_COMMAND_CONFIG KRAFTSHARP_BOOTSTRAP KRAFTSHARP_PASSWORD
export KRAFTSHARP_DATA=$work/data NODE_PATH=$artifacts/kafkajs/node_modules no_proxy=127.0.0.1
trap finish EXIT
[ "${parts[*]}" = migration ] || start_cluster
for part in "${parts[@]}"; do
  case $part in
    tools | mixed) "$part" ;;
    migration) ;; # last, because it replaces the cluster
    *) run_clients "$part" $((round % 3 + 1)) ;;
  esac
done
if [[ ${parts[*]} == *migration* ]]; then migration; fi
