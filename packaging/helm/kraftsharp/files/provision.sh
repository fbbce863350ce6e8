# shellcheck shell=bash
# Sets each password and applies the file when they change. In between it only compares, so it undoes no change by hand.
# The pod is ready while /tmp/ready exists.
folder=/etc/kafka/provisioning retry_seconds=1800 file='' printed='' apply_until=0
written_at=${WRITTEN_AT:-$EPOCHSECONDS} # 'helm template' gives no time, so that its output stays the same
declare -A passwords=()
rm -f /tmp/ready

# set_password USER FILE: does nothing if this pod has set the same password before.
set_password() {
  local password
  [ -e "$2" ] || { echo "provisioning.users: the Secret of $1 or its key is missing."; return 1; }
  password=$(<"$2")
  [[ $password != *$'\n'* ]] || { echo "provisioning.users: the password of $1 must be a single line."; return 1; }
  [ "${passwords[$1]-}" != ":$password" ] || return 0
  kraftsharp users set -m SCRAM-SHA-256 -m SCRAM-SHA-512 -- "$1" <<<"$password" && passwords[$1]=:$password
}

# apply [--execute]
apply() {
  [ -e $folder/cluster.yaml ] || return 0
  kraftsharp apply "$folder/cluster.yaml" ${ALLOW_DESTRUCTIVE:+--yes} --unattended --written-at "${written_at}000" "$@"
}

# Succeeds if the cluster matches the values afterwards.
provision() {
  local user names=() status=0
  for user in "${!SCRAM_USER_@}"; do
    if set_password "${!user}" "$folder/$user"; then names+=("${!user}"); else status=1; fi
  done
  [ ${#names[@]} = 0 ] || kraftsharp users list -- "${names[@]}" >/dev/null || status=1
  if ((SECONDS < apply_until)); then
    apply --execute && apply_until=0 && return $status
  else
    apply && return $status
    echo "The cluster differs from the values, or cannot be read. To apply them again, restart this Deployment."
  fi
  return 1
}

# New topics should spread over all brokers, but a broker that is down must not hold them back for long.
echo "Waiting for the brokers."
until cub kafka-ready 1 60; do :; done
cub kafka-ready "$BROKERS" 20 || echo "Going on without the other brokers."
while :; do
  before=$file file=$(sha256sum $folder/cluster.yaml 2>&1) || true
  [ "$file" = "$before" ] || { apply_until=$((SECONDS + retry_seconds)); rm -f /tmp/ready; }
  [ "$file" = "${before:-$file}" ] || written_at=$EPOCHSECONDS
  if provision &>/tmp/output; then pause=30; touch /tmp/ready; else pause=10; rm -f /tmp/ready; fi
  output=$(</tmp/output)
  output=${output//--yes makes/provisioning.allowDestructive=true makes}
  [ "$output" = "$printed" ] || printf '%(%F %T)T\n%s\n' -1 "$output"
  printed=$output
  sleep $pause
done
