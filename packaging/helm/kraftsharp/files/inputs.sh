# shellcheck shell=bash
# Skips the check if a Secret or volume is missing, because the release may bring it after this Job.
skip() { echo "The settings are not checked, because this Job lacks $1."; exit 0; }
for name in ${AWAITED_VARIABLES:-}; do
  env | grep -q "^$name=" || skip "the variable $name"
done
IFS=: read -ra paths <<<"${AWAITED_PATHS:-}"
for path in "${paths[@]}"; do
  [ -n "$(ls "$path")" ] || skip "the files in $path"
done
trap '[ $? = 0 ] || echo "If this upgrade also corrects a Secret or ConfigMap, run it with check.enabled=false."' EXIT
