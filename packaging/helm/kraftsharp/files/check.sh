# shellcheck shell=bash source=/dev/null
# Fails for what would stop this pod, or keep others from reaching it.
source /etc/kafka/docker/configure
for password in "${NODE_PASSWORD:-}" "${ADMIN_PASSWORD:-}"; do
  [[ $password != *$'\n'?* ]] || fail "auth.secret: node-password and admin-password must each be a single line."
done
configure /etc/kafka/docker /mnt/shared/config /etc/kafka/secrets /tmp/server.properties
unset "${!KAFKA_@}"
kraftsharp server --config /tmp/server.properties --check
# A node does not know the name of its Service, which clients, backups and 'helm test' connect to.
if [ -v TLS_SERVICE ] && [[ $(openssl x509 -in /etc/kafka/tls/tls.crt -noout -checkhost "$TLS_SERVICE") == *NOT* ]]; then
  fail "tls.secret: the certificate is not for the Service $TLS_SERVICE. Add that name to it."
fi
