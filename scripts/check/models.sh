#!/usr/bin/env bash
# Checks the Promela models in tests/Models with Spin: check.sh models [NAME]
# The header of a model lists its searches:
#   * check: -DA=1 -DB=2                           an exhaustive search must find nothing
#   * broken: -DX breaks PROPERTY in Class.Method  Spin must find a counter-example, and that test must exist
# Installs Debian's spin and gcc if they are missing. The steps of each counter-example are kept in artifacts/models.
set -euo pipefail
# shellcheck source=scripts/lib/common.sh
source "$(dirname "${BASH_SOURCE[0]}")/../lib/common.sh"

max_depth=5000000
max_memory_mb=4096

case ${1:-} in
  -h | --help) usage; exit 0 ;;
  '') models=("$root"/tests/Models/*.pml) ;;
  *) models=("$root/tests/Models/${1%.pml}.pml") ;;
esac
[ $# -le 1 ] || fail "give at most one model"
[ -f "${models[0]}" ] || fail "there is no model ${models[0]}"

has_tools() { command -v spin >/dev/null && command -v gcc >/dev/null; }
has_tools || install_debian_packages spin gcc libc6-dev
has_tools || fail "spin or gcc is missing: install the Debian packages spin, gcc and libc6-dev"

work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
mkdir -p "$artifacts/models"
cd "$work"

# search STEPS_FILE DEFINE...: searches model.pml, and leaves the output in search.log.
search() {
  local steps=$1
  shift
  rm -f model.pml.trail "$steps"
  {
    spin "$@" -a model.pml && gcc -O1 -w -DSAFETY -DMEMLIM=$max_memory_mb -o pan pan.c && ./pan -E -n -m$max_depth
  } >search.log 2>&1 || return 1
  [ ! -f model.pml.trail ] || spin "$@" -t model.pml >"$steps" 2>&1 || true
}

# A search that hits a limit also reports no errors.
found_nothing() {
  grep -q 'errors: 0$' search.log && ! grep -qiE 'not completed|depth too small|out of memory|MEMLIM' search.log
}

# has_test CLASS METHOD
has_test() {
  local file
  while read -r file; do
    if grep -qE "(void|Task) $2\(" "$file"; then return 0; fi
  done < <(grep -rlw --include='*.cs' --exclude-dir=bin --exclude-dir=obj "class $1" "$root/tests")
  return 1
}

# run_line LINE STEPS_FILE: runs the search of a header line, and prints its result.
run_line() {
  local defines broken='^broken: (.+) breaks ([^ ]+) in ([A-Za-z0-9_]+)\.([A-Za-z0-9_]+)$'
  if [[ $1 == check:* ]]; then
    read -ra defines <<<"${1#check:}"
    if search "$2" "${defines[@]}" && found_nothing; then
      awk '/states, stored/ { print $1 " states" }' search.log
      return 0
    fi
    echo "the search found an error or was cut short"
  elif [[ $1 =~ $broken ]]; then
    local property=${BASH_REMATCH[2]} class=${BASH_REMATCH[3]} method=${BASH_REMATCH[4]}
    read -ra defines <<<"${BASH_REMATCH[1]}"
    if search "$2" "${defines[@]}" && [[ $(grep 'assertion violated' search.log) == *"$property"* ]]; then
      has_test "$class" "$method" || { echo "there is no test $class.$method"; return 1; }
      echo "breaks $property"
      return 0
    fi
    echo "the search found no counter-example to $property"
  else
    echo "the line does not have the form 'broken: -DX breaks PROPERTY in Class.Method'"
    return 1
  fi
  head -30 search.log
  return 1
}

passed=0 total=0
for model in "${models[@]}"; do
  name=$(basename "$model" .pml)
  grep -q '^ \* check:' "$model" || fail "$model has no line ' * check:'"
  cp "$model" model.pml
  mapfile -t lines < <(sed -nE 's/^ \* ((check|broken):.*)/\1/p' "$model")
  for index in "${!lines[@]}"; do
    line=${lines[index]} number=$((index + 1)) total=$((total + 1)) verdict=FAILED began=$SECONDS
    if result=$(run_line "$line" "$artifacts/models/$name-$number.txt"); then
      passed=$((passed + 1)) verdict=ok
    fi
    echo "$verdict $name-$number ${line%% breaks *} ($((SECONDS - began)) s): $result"
  done
done
echo "$passed of $total searches passed"
[ "$passed" = "$total" ]
