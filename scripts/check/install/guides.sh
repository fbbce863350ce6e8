# shellcheck shell=bash source=scripts/check/install/steps.sh
# Runs the sh blocks of the guides as written, on their default ports.
source "$(dirname "$0")/steps.sh"

export HOME=$PWD PATH=$PWD/bin:$PATH KRAFTSHARP_DATA=$PWD/cluster no_proxy='*' ID=q1Sh-9_ISia_zwGINzRvyQ
unset KRAFTSHARP_BOOTSTRAP KRAFTSHARP_COMMAND_CONFIG

# run PAGE BLOCK TEXT: the block must succeed and print the text.
run() {
  doc_block "$1" sh "$2" | sed s/HOST/localhost/ >block
  timeout 180 bash -eo pipefail block >block.log 2>&1 && grep -qF -- "$3" block.log || fail "$1, block $2: no '$3'"
  passed "$1, block $2"
}

# serve PAGE BLOCK TEXT: the same for a block whose last command runs until it is stopped.
serve() {
  start served bash -ec "$(doc_block "$1" sh "$2" | sed '$s/^/exec /')"
  wait_for served "$3"
  passed "$1, block $2"
}

up() {
  start node kraftsharp server -c server.properties --format-single-node
  wait_for node 'Kafka Server started'
}

serve docs/reference/configuration.md data/second 'serving at 127.0.0.1:7092'
stop served

# One node has the addresses of both the single server and the local cluster.
cat >server.properties <<END
process.roles=broker,controller
node.id=1
controller.quorum.voters=1@127.0.0.1:9093
controller.listener.names=CONTROLLER
listeners=PLAINTEXT://127.0.0.1:9092,SECOND://127.0.0.1:19092,CONTROLLER://127.0.0.1:9093
listener.security.protocol.map=PLAINTEXT:PLAINTEXT,SECOND:PLAINTEXT,CONTROLLER:PLAINTEXT
kraftsharp.admin.listeners=http://127.0.0.1:18080
offsets.topic.replication.factor=1
share.coordinator.state.topic.replication.factor=1
log.dirs=$PWD/node
END
up
run docs/recover/migration-from-kafka.md --under-replicated eader
serve docs/reference/kafka-commands.md kafka-console-consumer 'Created topic orders'
[ "$(dotnet run --no-build --project shop/App)" = "$(doc_block docs/start/first-program.md text 1)" ]
passed "docs/start/first-program.md: the program and the test"
wait_for served tea
stop served || [ $? = 143 ]
eval "$(doc_block docs/reference/kafka-commands.md sh 'ln -s')"
[[ $(kafka-topics.sh --bootstrap-server localhost:9092 --list) == *orders* ]]
run docs/operate/monitoring.md kafka-client-metrics all-producers
run docs/operate/operations.md broker-logger DEBUG
run docs/concepts/groups.md --share-group 'resize photo 17'
run docs/operate/quorum.md kraft.version=1 'upgraded to 1'

printf '\0\0\0\0\0\0\0\052|%s\n' '{"customer":{"id":17},"total":101,"state":"refunded"}' |
  kcat -b localhost -P -t orders -K '|' # the key is the long 42
echo traced | kcat -b localhost -P -t payouts -H traceId=abc123
run docs/reference/search.md --newest-first traced
[ "$(grep -c refunded block.log)" = 4 ]

kraftsharp topics create orders.shipping.retry-1 >/dev/null
echo again | kcat -b localhost -P -t orders.shipping.dlq -H__dlq.errors.{topic=orders,partition=0,offset=0}
run docs/develop/workers.md --dry-run orders

start old kraftsharp server --data old --override listeners=PLAINTEXT://127.0.0.2:9092,CONTROLLER://127.0.0.2:9093
wait_for old 'Kafka Server started'
curl -fsS --noproxy '*' 127.0.0.1:8081/subjects/moved/versions --json '{"schema":"\"string\""}' >/dev/null
eval "$(doc_block docs/develop/schema-registry.md sh OLD:9092 | sed s/OLD/127.0.0.2/)" >block.log 2>&1
[[ $(kcat -q -b localhost -C -t _schemas -e) == *moved* ]]
stop old
passed "docs/develop/schema-registry.md, block OLD:9092"

stop node
rm -r node/__cluster_metadata-0
kraftsharp storage recover-quorum -c server.properties --execute >/dev/null
up
kraftsharp topics create orders >/dev/null
stop node
run docs/troubleshoot/disks.md 'strays restore' orders-0
up
[[ $(kcat -q -b localhost -C -t orders -e) == tea*refunded*again ]]

echo paid | kcat -b localhost -P -t payments
kraftsharp backup create "$PWD/backup" --topics payments >block.log 2>&1
sleep 1 # the time has whole seconds
before=$(date -u +%FT%TZ)
kraftsharp topics delete payments --yes >block.log 2>&1
eval "$(doc_block docs/recover/backup.md sh 'until TIME' | sed "s#URL#$PWD/backup#; s/TIME/$before/")" >block.log 2>&1
[ "$(kcat -q -b localhost -C -t payments -e)" = paid ]
passed "docs/recover/backup.md: a deleted topic"
stop node

for id in 1 2; do
  sed "s/voters=1@/bootstrap.servers=/; s/id=1/id=$id/; s#/node\$#/voter$id#" server.properties >$id.properties
done
run docs/operate/quorum.md --standalone voter2
