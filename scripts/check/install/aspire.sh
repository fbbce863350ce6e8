# shellcheck shell=bash source=scripts/check/install/steps.sh
source "$(dirname "$0")/steps.sh"

mkdir -p tmp/kraftsharp-aspire-killed
touch -d yesterday tmp/kraftsharp-aspire-killed/{owner.lock,}
export TMPDIR=$PWD/tmp
run() { dotnet Driver/bin/Debug/net11.0/Driver.dll "$@" >aspire.log 2>&1; }

run --nodes=3 --records=1
[ -z "$(find tmp -name 'kraftsharp-aspire-*')" ]
passed "three nodes, a topic, links, a Confluent.Kafka group; no data remains"
run --nodes=1 --data=kept --records=1
run --nodes=1 --data=kept --records=2
passed "one node keeps its data directory"
