#!/usr/bin/env bash
# Measures the flushed writes of one node on several file systems and disks, by turns.
#   bench.sh disks [--native] [--rounds N]
#   --native   measures the native binary, which is built first
#   --rounds   rounds after one to warm up (default: 3)
# The disks are that of the temporary directory, ext4 with a journal and XFS in loop devices on it, and the same two
# on simulated volumes of 3,000 requests and 125 MB a second.
# It runs in namespaces of its own, and needs root, FUSE, loop devices, mkfs.ext4, mkfs.xfs, iproute2 and cc.
set -euo pipefail
# shellcheck source=scripts/lib/common.sh
source "$(dirname "${BASH_SOURCE[0]}")/../lib/common.sh"
# shellcheck source=scripts/lib/sides.sh
source "$root/scripts/lib/sides.sh"

rounds=3 native='' arguments=("$@")
while [ $# -gt 0 ]; do
  case $1 in
    --rounds) [[ ${2:-} =~ ^[1-9][0-9]*$ ]] || fail "$1 needs a positive number"; rounds=$2; shift 2 ;;
    --native) native=--native; shift ;;
    -h | --help) usage; exit 0 ;;
    *) fail "unknown option $1 (see --help)" ;;
  esac
done
if [ -z "${KRAFTSHARP_BENCH_BUILT:-}" ]; then
  [ "$EUID" = 0 ] || fail "this benchmark needs root"
  if [ -n "$native" ]; then build_native; else build_tool; fi
  build_benchmarks
  make_sides disks
  trap 'rm -rf "$data"' EXIT
  KRAFTSHARP_BENCH_BUILT=$benchmarks KRAFTSHARP_BENCH_DATA=$data SECOND_FILE_SYSTEM=xfs \
    "$root/benchmarks/Cloud/rig.sh" "$data" "$0" "${arguments[@]}"
  exit
fi

benchmarks=$KRAFTSHARP_BENCH_BUILT
sides=(own/node ext4/node xfs/node disk-1/node disk-2/node)
titles=("This machine's disk" 'ext4 with a journal' XFS 'ext4, 3,000 requests a second' 'XFS, 3,000 requests a second')
port_base() {
  local index
  for index in "${!sides[@]}"; do [ "${sides[index]}" != "$1" ] || echo $((port + index * 100)); done
}

trap 'down_all; umount --quiet "$data/ext4" "$data/xfs" || true' EXIT
mkdir "$data/own" "$data/ext4" "$data/xfs"
for kind in ext4 xfs; do
  # Written blocks, so that a flush of the loop device does not have to change the file system below it.
  dd if=/dev/zero of="$data/$kind.image" bs=1M count=1500 oflag=direct status=none
  if [ $kind = ext4 ]; then keep=(-E 'nodiscard,lazy_itable_init=0,lazy_journal_init=0'); else keep=(-K); fi
  "mkfs.$kind" -q "${keep[@]}" "$data/$kind.image"
  mount -o loop "$data/$kind.image" "$data/$kind"
  losetup --direct-io=on "$(findmnt --noheadings --output SOURCE "$data/$kind")"
done
for name in "${sides[@]}"; do side "$name" up --nodes 1 $native >/dev/null; done

# measure TOPIC LOAD...: appends each side's figures to the file SIDE-TOPIC.json.
measure() {
  local name
  for _ in $(seq 0 "$rounds"); do
    for name in "${sides[@]}"; do
      load "${@:2}" --servers "$(address "$name" 1)" --topic "$1" --record 1000 >>"$data/$name-$1.json"
    done
  done
}

measure batches produce --batch 65536 --mb 100
measure records produce --connections 8 --mb 5
measure wide produce --connections 8 --partitions 96 --mb 3
measure latency latency --rate 200 --seconds 2 --warmup 1 --readers 0
echo '| disk | 64 KB batches, MB/s | single records, MB/s | the same, 96 partitions | median, ms | p99, ms |'
echo '|---|--:|--:|--:|--:|--:|'
for index in "${!sides[@]}"; do
  name=${sides[index]}
  printf '| %s |' "${titles[index]}"
  for topic in batches records wide; do summary "$name-$topic" mb_s "$rounds"; done
  for key in ack_p50_ms ack_p99_ms; do summary "$name-latency" "$key" "$rounds"; done
  echo
done
