# shellcheck shell=bash
# Finds the variables and volumes that this Job lacks. A release can bring its Secrets after the Job, so that is no error.
missing=()
for name in ${AWAITED_VARIABLES:-}; do
  if env | grep -q "^$name="; then continue; fi
  if [[ $name =~ ^(NODE|ADMIN)_PASSWORD$ ]]; then
    echo "The password in $name is not checked, because its Secret does not exist yet."
    export "$name=placeholder"
  else
    missing+=("$name")
  fi
done
IFS=: read -ra paths <<<"${AWAITED_PATHS:-}"
for path in "${paths[@]}"; do
  [ -n "$(ls "$path")" ] || missing+=("${path%/}")
done
[ ${#missing[@]} = 0 ] || echo "This Job lacks ${missing[*]}. What needs these inputs is not checked."
trap '[ $? = 0 ] || echo "If this upgrade also corrects a Secret or ConfigMap, run it with check.enabled=false."' EXIT
