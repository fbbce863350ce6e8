#!/usr/bin/env bash
# Measures acks=all on two brokers with one and with four fetchers, by turns, over a link with a delay.
#   bench.sh fetchers [--delay MS] [--buffer BYTES] [--mb N] [--rounds N]
#   --delay    in each direction, between the brokers only (default: 20)
#   --buffer   socket.send.buffer.bytes (default: -1, so the system chooses); Kafka's default is 102400
#   --mb       data per run, in 24 partitions (default: 500)
#   --rounds   rounds after one to warm up (default: 3)
# It runs in a network namespace of its own, and needs root, iproute2 and cc.
set -euo pipefail
# shellcheck source=scripts/lib/common.sh
source "$(dirname "${BASH_SOURCE[0]}")/../lib/common.sh"
# shellcheck source=scripts/lib/sides.sh
source "$root/scripts/lib/sides.sh"

delay=20 buffer=-1 mb=500 rounds=3 arguments=("$@")
while [ $# -gt 0 ]; do
  case $1 in
    --delay | --buffer | --mb | --rounds)
      [[ ${2:-} =~ ^[1-9][0-9]*$ || "$1 ${2:-}" = "--buffer -1" ]] || fail "$1 needs a positive number"
      printf -v "${1#--}" %s "$2"; shift 2 ;;
    -h | --help) usage; exit 0 ;;
    *) fail "unknown option $1 (see --help)" ;;
  esac
done
build_tool
if [ -z "${KRAFTSHARP_BENCH_BUILT:-}" ]; then
  build_benchmarks
  KRAFTSHARP_BENCH_BUILT=$benchmarks exec unshare --net "$0" "${arguments[@]}"
fi

benchmarks=$KRAFTSHARP_BENCH_BUILT against=$root sides=(ours other) port=21000 near=192.0.2.1 far=192.0.2.2
declare -A fetchers=([ours]=1 [other]=4)
make_sides fetchers
trap 'remove_sides; jobs -p | xargs -r kill' EXIT
cc -O2 "$root/benchmarks/Least/link.c" -o "$data/link"
ip link set lo up
ip tuntap add far mode tun
ip address add "$near" peer "$far" dev far
ip link set far mtu 65000 txqueuelen 10000 up
"$data/link" far "$delay" &

for name in "${sides[@]}"; do
  ports="$(($(port_base "$name") / 100)){id}"
  cat >"$data/config" <<CONFIG
listeners=PLAINTEXT://127.0.0.1:${ports}0,CONTROLLER://127.0.0.1:${ports}1,FAR://$near:${ports}5
advertised.listeners=PLAINTEXT://127.0.0.1:${ports}0,FAR://$far:${ports}5
listener.security.protocol.map=PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT,FAR:PLAINTEXT
inter.broker.listener.name=FAR
socket.send.buffer.bytes=$buffer
num.replica.fetchers=${fetchers[$name]}
CONFIG
  side "$name" up --nodes 2 --config "$data/config" >/dev/null
done
for _ in $(seq 0 "$rounds"); do
  for name in "${sides[@]}"; do
    load produce --servers "$(addresses "$name" 2)" --topic far --partitions 24 --replicas 2 --record 1000 \
      --batch 500000 --in-flight 60 --mb "$mb" >>"$data/$name.json"
  done
done
printf '| fetchers | MB/s |\n|---|--:|\n'
for name in "${sides[@]}"; do echo "| ${fetchers[$name]} |$(summary "$name" mb_s "$rounds")"; done
