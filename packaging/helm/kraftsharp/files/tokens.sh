# shellcheck shell=bash
# Creates the Secret with the tokens. The API server refuses that if it exists, so no token ever changes.
account=/var/run/secrets/kubernetes.io/serviceaccount host=$KUBERNETES_SERVICE_HOST verify=-verify_hostname
[[ ! $host =~ ^[0-9.]+$|: ]] || verify=-verify_ip
printf -v body '{"metadata": {"name": "%s"}, "stringData": {"admin-token": "%s", "reader-token": "%s"}}' \
  "$SECRET" "$(openssl rand -hex 24)" "$(openssl rand -hex 24)"
printf -v head '%s\r\n' "POST /api/v1/namespaces/$(<$account/namespace)/secrets HTTP/1.1" 'Host: kubernetes.default.svc' \
  "Authorization: Bearer $(<$account/token)" 'Content-Type: application/json' "Content-Length: ${#body}" 'Connection: close' ''
response=$(printf %s "$head$body" | timeout 60 openssl s_client -quiet -connect "[$host]:$KUBERNETES_SERVICE_PORT" \
  -CAfile $account/ca.crt $verify "$host" -verify_return_error -verify_quiet) || true
case $response in
  'HTTP/1.1 201'*) echo "created the Secret $SECRET" ;;
  'HTTP/1.1 409'*) echo "the Secret $SECRET exists" ;;
  *) echo "cannot create the Secret $SECRET. Create it, and name it in the value secret. $response"; exit 1 ;;
esac
