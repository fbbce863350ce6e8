# shellcheck shell=bash
# Shared steps of the parts of check.sh install. A part runs in an empty folder and in its own namespaces.
set -Eeuo pipefail
# shellcheck source=scripts/lib/common.sh
source "$(dirname "${BASH_SOURCE[0]}")/../../lib/common.sh"
[ $$ = 1 ] || fail "start this with scripts/check.sh install"
trap 'echo "${BASH_SOURCE[0]##*/}:$LINENO failed: $BASH_COMMAND" >&2' ERR
ip link set lo up
declare -A pids=()

passed() { echo "ok  $(basename "$0" .sh): $*"; }

# start NAME COMMAND...: runs a server in the background, with its output in NAME.log.
start() {
  : >"$1.log"
  "${@:2}" >>"$1.log" 2>&1 &
  pids[$1]=$!
}

# wait_for NAME TEXT
wait_for() {
  local deadline=$((SECONDS + 180))
  until grep -qF "$2" "$1.log"; do
    kill -0 "${pids[$1]}" && [ "$SECONDS" -lt "$deadline" ] || fail "$1 did not print '$2'"
    sleep 0.3
  done
}

# stop NAME: SIGTERM must end the server with exit code 0.
stop() {
  kill "${pids[$1]}"
  wait "${pids[$1]}"
}

write_record() { echo "$2" | timeout 90 kcat -q -m 60 -b "$1" -P -t check -X acks=all -X enable.idempotence=true; }
expect_records() { [ "$(timeout 90 kcat -q -m 60 -b "$1" -C -t check -e | xargs)" = "$2" ]; }
round_trip() { write_record "$1" hello && expect_records "$1" hello; }

# overlay LOWER NAME TARGET: mounts a writable view of a folder.
overlay() {
  mkdir -p "$2.changes" "$3"
  mount -t tmpfs none "$2.changes"
  mkdir "$2.changes"/{upper,work}
  mount -t overlay none -o "lowerdir=$1,upperdir=$2.changes/upper,workdir=$2.changes/work" "$3"
}
