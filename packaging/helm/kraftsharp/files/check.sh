# shellcheck shell=bash source=/dev/null disable=SC2154 # inputs.sh sets the array missing
# Fails for what would stop this pod, or keep others from reaching it.
source /etc/kafka/docker/configure
for password in "${NODE_PASSWORD:-}" "${ADMIN_PASSWORD:-}"; do
  [[ $password != *$'\n'?* ]] || fail "auth.secret: node-password and admin-password must each be a single line."
done
# A node does not know the name of its Service, which clients, backups and 'helm test' connect to.
if [[ -v TLS_SERVICE && -e /etc/kafka/tls/tls.crt &&
  $(openssl x509 -in /etc/kafka/tls/tls.crt -noout -checkhost "$TLS_SERVICE") == *NOT* ]]; then
  fail "tls.secret: the certificate is not for the Service $TLS_SERVICE. Add that name to it."
fi
# A setting that names a missing input is left out. Certificates, logins and stores would then seem incomplete, so only
# the values of the other settings are checked. The image and the node also read some inputs that no setting names.
option=--check
for input in "${missing[@]}"; do
  [[ ! $input =~ ^(KAFKA_|AWS_|AZURE_|/mnt/shared|/etc/kafka/secrets) ]] || option=--check-values
  for name in "${!KAFKA_@}"; do
    if [[ ${!name} =~ (^|[^[:alnum:]_.])"$input"($|[^[:alnum:]_.-]) ||
      ($input == /etc/kafka/secrets* && $name =~ _(FILENAME|CREDENTIALS)$) ]]; then
      unset "$name"
      option=--check-values
    fi
  done
done
configure /etc/kafka/docker /mnt/shared/config /etc/kafka/secrets /tmp/server.properties
unset "${!KAFKA_@}"
kraftsharp server --config /tmp/server.properties $option
