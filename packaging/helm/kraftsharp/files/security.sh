# shellcheck shell=bash
# Writes the CLI's config, and the logins that a node accepts.
ca=/etc/kafka/tls/ca.crt plain='org.apache.kafka.common.security.plain.PlainLoginModule required'
[ -s $ca ] || ca=/etc/kafka/tls/tls.crt
[ ! -e $ca ] || export KAFKA_SSL_TRUSTSTORE_LOCATION=$ca
# quoted PASSWORD: escapes it for JAAS, and then for a properties file.
quoted() { printf %s "${1:?a password of auth.secret is empty}" | sed 's/[\\"]/\\&/g; s/[$]/\\044/g; s/\\/&&/g; s/.*/"&"/'; }
if [ -v NODE_PASSWORD ]; then
  node=$(quoted "$NODE_PASSWORD")
  admin=$(quoted "$ADMIN_PASSWORD")
  for listener in ${PLAIN_LISTENERS:-}; do
    entry="$plain user_admin=$admin"
    [ "$listener" = EXTERNAL ] || entry+=" user_node=$node username=node password=$node"
    export "KAFKA_LISTENER_NAME_${listener//_/__}_PLAIN_SASL_JAAS_CONFIG=$entry;"
  done
fi
{
  echo "security.protocol=$PROTOCOL"
  [[ $PROTOCOL != *SSL ]] || echo "ssl.ca.location=$ca"
  [[ $PROTOCOL != SASL* ]] || printf '%s\n' sasl.mechanism=PLAIN "sasl.jaas.config=$plain username=node password=$node;"
} >"$KRAFTSHARP_COMMAND_CONFIG"
