# shellcheck shell=bash source=scripts/check/install/steps.sh
source "$(dirname "$0")/steps.sh"

# The Secret of the guide, without a cluster.
kraftsharp() { "$artifacts/native/kraftsharp" "$@"; }
eval "KUBECONFIG=/dev/null $(doc_block docs/start/install.md sh 'create secret') --dry-run=client -o yaml" >secret.yaml
cp "$(dirname "$0")/pods.mjs" .
node pods.mjs secret.yaml "$root/packaging/kubernetes"/*.yaml
passed "the manifests match their schemas"

unpack_image
for id in 0 1 2; do echo "127.0.0.1$id kraftsharp-$id.kraftsharp-nodes.shop.svc"; done >>image/etc/hosts
mount --bind image/etc/hosts /etc/hosts
mapfile -t pre_stop <pre-stop

select_pod() {
  container "pod$1"
  mapfile -t -O ${#inside[@]} inside <"pod$1.env"
}

for id in 0 1 2; do
  select_pod $id
  mount -t tmpfs none pod$id/tmp
  mount -t tmpfs none pod$id/var/lib/kafka/data
  mount -o remount,bind,ro pod$id
  start pod$id "${inside[@]}" /etc/kafka/docker/run
done
for id in 0 1 2; do
  wait_for pod$id 'Kafka Server started'
  for path in $(<probes); do curl --noproxy '*' -fsS --retry 5 -o /dev/null "http://127.0.0.1$id:8080$path"; done
  curl --noproxy '*' -fsS -o /dev/null --oauth2-bearer "$(sed -n s/^READER_TOKEN=//p pod0.env)" "http://127.0.0.1$id:8080/metrics"
done
write_record 127.0.0.10 one
passed "three pods with a read-only root pass their probes"

"${inside[@]}" timeout 100 "${pre_stop[@]}"
stop pod2
write_record 127.0.0.10 two
select_pod 1
start hook "${inside[@]}" "${pre_stop[@]}"
sleep 10
kill -0 "${pids[hook]}" || fail "preStop let a second pod stop while the first was down"
select_pod 2
start pod2 "${inside[@]}" /etc/kafka/docker/run
wait "${pids[hook]}"
stop pod1
write_record 127.0.0.12 three
expect_records 127.0.0.12 'one two three'
passed "preStop delays the second pod until the first is back; no record is lost"

# Pod 1 is down and behind. Pod 2 gets a new volume, and the only complete pod starts last.
stop pod2
stop pod0
mount -t tmpfs none pod2/var/lib/kafka/data
for id in 1 2; do
  select_pod $id
  start pod$id "${inside[@]}" /etc/kafka/docker/run
done
wait_for pod2 'The quorum waits for node 0'
select_pod 0
start pod0 "${inside[@]}" /etc/kafka/docker/run
for id in 0 1 2; do wait_for pod$id 'Kafka Server started'; done
expect_records 127.0.0.12 'one two three'
passed "a pod with a new volume waits for the complete one, and joins without a command"
