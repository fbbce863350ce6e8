#!/usr/bin/env bash
# Runs a local cluster of combined nodes (broker and controller), or of separate brokers and controllers.
#   cluster.sh up [--nodes N] [--data DIR] [--fresh] [--native]   build, start, wait until every broker is unfenced
#             [--separate]   N brokers and N controllers, each a process; the controllers are nodes 101, 102, ...
#             [--kafka]      nodes of Apache Kafka from KRAFTSHARP_KAFKA_HOME, for comparisons; start takes it too
#             [--secure]     TLS, SASL and ACLs, with the users admin and alice; prints the lines that clients need
#   cluster.sh add                                                start one more broker
#   cluster.sh down | status                                      stop all nodes; print one line per node
#   cluster.sh kill ID | stop ID | start ID                       SIGKILL; graceful stop; start again
#   cluster.sh pause ID | resume ID | logs ID                     SIGSTOP; SIGCONT; print the node's log
#   cluster.sh fault KIND | cut ID | heal                         inject faults and end them; each has --help
# Options of up, with their environment variables and defaults:
#   --nodes N                  KRAFTSHARP_NODES                 3
#   --data DIR                 KRAFTSHARP_DATA                  ./data (DIR for the other commands too: set the variable
#                                                               or give --data DIR after the command)
#   --port-base P              KRAFTSHARP_PORT_BASE             9092: node I listens at I * step + 9092
#   --controller-port-base P   KRAFTSHARP_CONTROLLER_PORT_BASE  --port-base + 1
#   --admin-port-base P        KRAFTSHARP_ADMIN_PORT_BASE       8080: admin HTTP and the console (with another
#                                                               --port-base: that base + 2). The schema registry has the
#                                                               next port if the step is 1000 or more
#   --port-step P              KRAFTSHARP_PORT_STEP             10000
#   --config FILE              KRAFTSHARP_CONFIG                lines added to every server.properties, in which {id} is
#                                                               the node id and {data} is DIR. A change restarts the nodes
#   --release-version V        KRAFTSHARP_RELEASE_VERSION       the latest; formats new data for a release such as 4.2
#   --timeout SECONDS          KRAFTSHARP_START_TIMEOUT         60
set -euo pipefail
# shellcheck source=scripts/lib/common.sh
source "$(dirname "${BASH_SOURCE[0]}")/lib/common.sh"

# The logic is `kraftsharp dev`. This script builds the tool, and passes the values of options in their variables.
export KRAFTSHARP_DATA=${KRAFTSHARP_DATA:-$root/data}
flags=() kafka='' native='' node_id=''

# Builds only if there is no tool, so that sources with errors cannot keep a cluster from stopping.
choose_any_tool() {
  local tool=$artifacts/tool/kraftsharp.dll binary=$artifacts/native/kraftsharp
  if [ -f "$binary" ] && { [ -f "$KRAFTSHARP_DATA/native" ] || [ ! -f "$tool" ]; }; then
    tool_command=("$binary")
  elif [ -f "$tool" ]; then
    choose_built_tool
  else
    build_tool
  fi
}

# Nodes run the same program as the command that starts them, unless they are Apache Kafka's.
choose_tool_for_nodes() {
  if [ -n "$kafka" ]; then
    require_kafka
    export KRAFTSHARP_KAFKA_JARS=$kafka_jars KRAFTSHARP_KAFKA_LOGGING=$kafka_logging
  fi
  if [ -n "$native" ] && [ -z "$kafka" ]; then build_native; else build_tool; fi
}

command=${1:-}
if [ $# -gt 0 ]; then shift; fi
case $command in
  fault | cut | heal) choose_any_tool; exec "${tool_command[@]}" dev "$command" "$@" --script ;;
esac
while [ $# -gt 0 ]; do
  case $1 in
    --fresh | --secure | --separate) [[ " ${flags[*]-} " == *" $1 "* ]] || flags+=("$1"); shift ;;
    --native) native=1; shift ;;
    --kafka) kafka=1; shift ;;
    -h | --help) usage; exit 0 ;;
    --nodes | --data | --port-base | --controller-port-base | --admin-port-base | --port-step | --config | --release-version)
      need_value "$@"; export "KRAFTSHARP_$(LC_ALL=C tr a-z- A-Z_ <<<"${1#--}")=$2"; shift 2 ;;
    --timeout) need_value "$@"; export KRAFTSHARP_START_TIMEOUT=$2; shift 2 ;;
    -*) fail "unknown option $1" ;;
    *) [ -z "$node_id" ] || fail "only one node id is allowed"; node_id=$1; shift ;;
  esac
done
[ -z "${KRAFTSHARP_CONFIG:-}" ] || [ -r "$KRAFTSHARP_CONFIG" ] || fail "cannot read $KRAFTSHARP_CONFIG"

case $command in
  kill | stop | start | pause | resume | logs) [ -n "$node_id" ] || fail "$command needs a node's id" ;;
  up | add | down | status) [ -z "$node_id" ] || fail "$command takes no node id" ;;
  -h | --help) usage; exit 0 ;;
  *) usage >&2; exit 2 ;;
esac
case $command in
  up) choose_tool_for_nodes; arguments=(${flags[@]+"${flags[@]}"} ${native:+--native} ${kafka:+--kafka}) ;;
  start | add)
    if [ -f "$KRAFTSHARP_DATA/native" ]; then native=1; else native=''; fi
    if [ -f "$KRAFTSHARP_DATA/.runs-kafka" ]; then kafka=1; fi
    choose_tool_for_nodes
    arguments=(${kafka:+--kafka})
    ;;
  *) choose_any_tool; arguments=() ;;
esac
exec "${tool_command[@]}" dev "$command" --script ${arguments[@]+"${arguments[@]}"} ${node_id:+"$node_id"}
