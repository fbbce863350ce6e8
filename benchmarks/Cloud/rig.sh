#!/usr/bin/env bash
# Runs a command beside two slow disks and a long link, in namespaces of its own: rig.sh DATA COMMAND...
# The disks are DATA/disk-1 and DATA/disk-2. A connection to 192.0.2.2 reaches 192.0.2.1 with a round trip of 60 ms.
# They have ext4, or the second one XFS if SECOND_FILE_SYSTEM is xfs.
set -euo pipefail
[ "$1" = --inside ] || exec unshare --net --mount "$0" --inside "$@"
here=$(dirname "${BASH_SOURCE[0]}") data=$2
shift 2

trap 'umount --quiet "$data"/disk-? || true; jobs -p | xargs -r kill' EXIT
cc -O2 "$here/disk.c" -o "$data/disk"
cc -O2 "$here/../Least/link.c" -o "$data/link"

ip link set lo up
ip tuntap add far mode tun
ip address add 192.0.2.1 dev far
ip link set far mtu 65000 txqueuelen 10000 up
ip route add 192.0.2.2 dev far congctl cubic
"$data/link" far 30 &

for id in 1 2; do
  : >"$data/volume-$id"
  "$data/disk" "$data/volume-$id" 3200 & # On a fuller disk, ext4 would make appends wait for its write-back.
  until [ -s "$data/volume-$id" ]; do kill -0 $!; sleep 0.1; done
done
for id in 1 2; do
  mkdir "$data/disk-$id"
  if [ "$id ${SECOND_FILE_SYSTEM:-}" = "2 xfs" ]; then
    mkfs.xfs -q -K "$data/volume-$id"
  else
    mkfs.ext4 -q -b 4096 -m 0 -N 20000 -E nodiscard,lazy_itable_init=0 "$data/volume-$id"
  fi
  mount -o loop "$data/volume-$id" "$data/disk-$id"
  device=$(findmnt --noheadings --output SOURCE "$data/disk-$id")
  losetup --direct-io=on "$device"
  blockdev --setra 256 "$device" # 128 KB. A loop device keeps the read-ahead of its last use, and kernels differ.
done
"$@"
