# shellcheck shell=bash
# Applies the users, topics, ACLs and quotas, and tries again until that succeeds. After that it applies them only when
# a file changes, and else just compares, so it undoes no change by hand. The pod is ready while /tmp/ready exists.
folder=/etc/kafka/provisioning applied='' printed='' protected=0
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
  local command=(kraftsharp apply "$folder/cluster.yaml" ${ALLOW_DESTRUCTIVE:+--yes})
  if [[ $(kraftsharp apply --help) == *--unattended* ]]; then
    command+=(--unattended)
  elif [ ! -v ALLOW_DESTRUCTIVE ] && "${command[@]}" 2>&1 | grep -E 'This (deletes up to|can delete)'; then
    return 1 # an image before 0.7 would only warn, and then delete the records
  fi
  "${command[@]}" "$@"
}

provision() {
  local user status=0
  for user in "${!SCRAM_USER_@}"; do set_password "${!user}" "$folder/$user" || status=1; done
  apply --execute && return $status
}

compare() {
  local user names=()
  for user in "${!SCRAM_USER_@}"; do names+=("${!user}"); done
  { [ ${#names[@]} = 0 ] || kraftsharp users list -- "${names[@]}" >/dev/null; } && apply && return
  echo "The cluster no longer matches the values, or cannot be read. To apply them again, restart this Deployment."
  return 1
}

# New topics should spread over all brokers, but a broker that is down must not hold them back for long.
echo "Waiting for the brokers."
until cub kafka-ready 1 60; do :; done
cub kafka-ready "$BROKERS" 20 || echo "Going on without the other brokers."
while :; do
  files=$(sha256sum $folder/* 2>&1) || true
  step=compare pause=30
  [ "$files" = "$applied" ] || { step=provision applied=''; rm -f /tmp/ready; }
  if $step &>/tmp/output; then applied=$files; touch /tmp/ready; else pause=10; rm -f /tmp/ready; fi
  output=$(</tmp/output)
  output=${output//--yes makes/provisioning.allowDestructive=true makes}
  [ "$output" = "$printed" ] || printf '%(%F %T)T\n%s\n' -1 "$output"
  printed=$output
  # When the operator ends the protection of a restored topic, the topic's other settings are still to be applied.
  before=$protected protected=$(grep -c 'protects restored' /tmp/output) || true
  ((protected >= before)) || ! grep -q '^alter' /tmp/output || applied='' pause=0
  sleep $pause
done
