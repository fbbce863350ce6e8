# shellcheck shell=bash
# Sets the passwords of the users, and applies the topics, ACLs and quotas.
cub kafka-ready "$BROKERS" 900
for user in "${!SCRAM_USER_@}"; do
  password=${user/USER/PASSWORD}
  if [[ ${!password} == *$'\n'?* ]]; then
    echo "provisioning.users: the password of ${!user} must be a single line."
    exit 2
  fi
  kraftsharp users set -m SCRAM-SHA-256 -m SCRAM-SHA-512 -- "${!user}" <<<"${!password}"
done
file=/etc/kafka/provisioning/cluster.yaml
[ ! -e $file ] || kraftsharp apply $file --execute ${ALLOW_DESTRUCTIVE:+--yes}
