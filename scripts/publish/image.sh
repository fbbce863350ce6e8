#!/usr/bin/env bash
# publish.sh image [--from DIR]: writes artifacts/image/kraftsharp.tar for 'docker load', and its files to rootfs/.
# It needs no container engine and no root. Shells and libraries come from this machine's apt sources.
# The Dockerfile runs this script too. The image's tags are latest, the version, and the chart's appVersion.
#   --from DIR      packages a built CLI instead of the native binary; a managed one gets a copy of the .NET runtime
set -euo pipefail
# shellcheck source=scripts/lib/common.sh
source "$(dirname "${BASH_SOURCE[0]}")/../lib/common.sh"
# shellcheck source=scripts/lib/package.sh
source "$root/scripts/lib/package.sh"

prepare_package "$@"
tree=$work/image/rootfs layout=$work/layout
# The old tree is deleted, which would also empty a /dev or a volume that is mounted for a chroot.
! grep -qF " $(realpath "$artifacts")/image/" /proc/self/mounts || fail "unmount everything below $artifacts/image first"
packages=(bash mawk busybox netcat-openbsd openssl tini libssl3 libstdc++6 libzstd1 liblz4-1 libgssapi-krb5-2)
writable=(bitnami etc/confluent etc/kafka home/appuser mnt/shared opt/bitnami opt/kafka var/lib/kafka)
apt=(apt-get -qq -y -o "Dir::State::status=$work/status" -o "Dir::Cache=$work/apt" -o Debug::NoLocking=true
  -o Dir::Cache::pkgcache=pkgcache.bin -o Acquire::Retries=3)

download() {
  "${apt[@]}" install --download-only --no-install-recommends "${packages[@]}" &&
    (cd "$work/apt/archives" && "${apt[@]}" download ca-certificates)
} >"$work/apt.log" 2>&1

install_system() {
  local file name
  mkdir -p "$work"/apt/{archives,lists}/partial "$tree"/{dev,proc,sys,tmp,etc/ssl/certs,var/lib/dpkg/status.d}
  : >"$work/status"
  if ! download; then
    apt+=(-o "Dir::State::lists=$work/apt/lists") # the machine's package lists are missing or outdated
    "${apt[@]}" update && download || fail "apt could not download ${packages[*]}: $(tail -3 "$work/apt.log")"
  fi
  for name in bin sbin lib lib64; do mkdir -p "$tree/usr/$name"; ln -s "usr/$name" "$tree/$name"; done
  for file in "$work"/apt/archives/*.deb; do
    dpkg-deb --fsys-tarfile "$file" | tar -x --keep-directory-symlink --no-same-owner -C "$tree"
    # Vulnerability scanners read this list.
    dpkg-deb --field "$file" >"$tree/var/lib/dpkg/status.d/$(dpkg-deb --field "$file" Package)"
  done
  cat "$tree"/usr/share/ca-certificates/*/*.crt >"$tree/etc/ssl/certs/ca-certificates.crt"
  mkdir -p "$tree/usr/lib/ssl"
  ln -sf ../../../etc/ssl/certs/ca-certificates.crt "$tree/usr/lib/ssl/cert.pem"
  rm -rf "$tree"/usr/share/{ca-certificates,info,lintian,locale,man} "$tree"/usr/lib/*/gconv "$tree/usr/bin/tini-static"
  find "$tree/usr/share/doc" -type f ! -name copyright -delete
  ln -sf bash "$tree/usr/bin/sh"
  ln -sf nc.openbsd "$tree/usr/bin/nc" # Debian's BusyBox has no nc -z
  ln -sf ../usr/lib/os-release "$tree/etc/os-release"
  for name in $("$tree/usr/bin/busybox" --list) which; do
    [ -e "$tree/usr/bin/$name" ] || ln -sf busybox "$tree/usr/bin/$name"
  done
  rm -f "$tree/usr/bin/groups" # the entrypoint would prefer it to the CLI's command
  printf '%s\n' root:x:0:0::/root:/bin/bash appuser:x:1000:1000::/home/appuser:/bin/bash >"$tree/etc/passwd"
  printf '%s\n' root:x:0: appuser:x:1000: >"$tree/etc/group"
  echo '127.0.0.1 localhost' >"$tree/etc/hosts"
  echo 'hosts: files dns' >"$tree/etc/nsswitch.conf"
  chmod 1777 "$tree/tmp"
}

install_kafka() {
  local files=$root/packaging/image
  install_program "$tree"
  install_kafka_commands "$tree/opt/kafka/bin" .sh
  install_kafka_commands "$tree/usr/bin" ''
  mkdir -p "$tree"/{etc/kafka/secrets,home/appuser,mnt/shared/config,opt/kafka/config,var/lib/kafka/data}
  install -D -t "$tree/etc/kafka/docker" "$files"/{entrypoint,healthy,run}
  install -D -m 644 -t "$tree/etc/kafka/docker" "$files"/{bitnami,configure,server.properties,volumes}
  # As in Kafka's distribution, this copy is for 'kafka-storage.sh format --standalone'.
  sed 's/voters=1@/bootstrap.servers=/; $a log.dirs=/tmp/kraft-combined-logs' "$files/server.properties" \
    >"$tree/opt/kafka/config/server.properties"
  install -D "$files/confluent-run" "$tree/etc/confluent/docker/run"
  # Files for bitnami/kafka name these paths in their volumes, commands and health checks.
  mkdir -p "$tree"/{bitnami/kafka,opt/bitnami/kafka/config/certs,opt/bitnami/scripts/kafka}
  ln -s ../../kafka/bin "$tree/opt/bitnami/kafka/bin"
  ln -s ../../../../etc/kafka/docker/run "$tree/opt/bitnami/scripts/kafka/run.sh"
  printf '#!/bin/sh\nexec "$@"\n' | install /dev/stdin "$tree/opt/bitnami/scripts/kafka/entrypoint.sh"
  install "$files/cub" "$tree/usr/bin"
  ln -s cub "$tree/usr/bin/ub"
  # Group 0 may write too, because OpenShift runs a container with a random user in that group.
  chmod -R g=u "${writable[@]/#/$tree/}"
  # A new volume gets the mode of its folder, and the container can have any user.
  install -d -m 777 "$tree"/{bitnami/kafka,tmp/kafka-logs,tmp/kraft-combined-logs,var/lib/kafka{,/data}}
  if [ "$(id -u)" = 0 ]; then chown -R 1000:0 "${writable[@]/#/$tree/}"; fi
}

# Each Debian package brings its license, and is added to the bill of materials.
list_system() {
  local file name version system
  system=$(sed -n 's/^ID=//p' "$tree/usr/lib/os-release")
  for file in "$work"/apt/archives/*.deb; do
    name=$(dpkg-deb --field "$file" Package) version=$(dpkg-deb --field "$file" Version)
    [ -s "$tree/usr/share/doc/$name/copyright" ] || fail "the package $name has no license text in the image"
    echo "$name $version pkg:deb/$system/${name//+/%2B}@${version//+/%2B}?arch=$(dpkg-deb --field "$file" Architecture)"
  done >"$work/system"
  add_components "$tree/usr/share/doc/kraftsharp/kraftsharp.cdx.json" library <"$work/system"
}

archive() { tar --sort=name --numeric-owner --group=0 "--mtime=@$SOURCE_DATE_EPOCH" "$@"; }
digest() { sha256sum <"$1" | cut -d' ' -f1; }

# add_blob FILE TYPE: stores the file in the layout and prints the fields of its descriptor.
add_blob() {
  ln "$1" "$layout/blobs/sha256/$(digest "$1")"
  echo "\"mediaType\": \"application/vnd.oci.image.$2\", \"digest\": \"sha256:$(digest "$1")\", \"size\": $(wc -c <"$1")"
}

# instruction PATTERN: prints the rest of that line in the Dockerfile's last stage.
instruction() { sed -n "/^FROM scratch/,\$s/^$1//p" "$root/Dockerfile"; }
health_nanoseconds() { instruction "HEALTHCHECK.* --$1=" | sed 's/s .*/000000000/'; }

# tagged DESCRIPTOR TAG: prints an entry of the index.
tagged() {
  echo "{$1, \"annotations\": {
    \"io.containerd.image.name\": \"docker.io/library/kraftsharp:$2\", \"org.opencontainers.image.ref.name\": \"$2\"}}"
}

write_layout() {
  local created manifest tag entries='' names=''
  created=$(date -u -d "@$SOURCE_DATE_EPOCH" +%FT%TZ)
  mkdir -p "$layout/blobs/sha256"
  (cd "$tree" && archive -cf "$work/layer" --owner=0 --anchored "${writable[@]/#/--exclude=}" -- *)
  archive -rf "$work/layer" --owner=1000 -C "$tree" "${writable[@]}"
  gzip -nk3 "$work/layer"
  cat >"$work/config" <<JSON
{
  "created": "$created", "architecture": "$architecture", "os": "linux",
  "config": {
    "User": "$(instruction 'USER ')", "WorkingDir": "/", "Env": ["$(instruction 'ENV ')"],
    "Entrypoint": $(instruction 'ENTRYPOINT '), "Cmd": $(instruction 'CMD '),
    "ExposedPorts": {"$(instruction 'EXPOSE ')": {}}, "Volumes": {"$(instruction 'VOLUME ')": {}},
    "Healthcheck": {
      "Test": ["CMD", $(instruction 'HEALTHCHECK.* CMD \['),
      "Interval": $(health_nanoseconds interval), "StartPeriod": $(health_nanoseconds start-period)
    },
    "Labels": {"org.opencontainers.image.title": "kraftsharp", "org.opencontainers.image.version": "$package_version"}
  },
  "rootfs": {"type": "layers", "diff_ids": ["sha256:$(digest "$work/layer")"]},
  "history": [{"created": "$created", "created_by": "scripts/publish.sh image"}]
}
JSON
  cat >"$work/manifest" <<JSON
{
  "schemaVersion": 2, "mediaType": "application/vnd.oci.image.manifest.v1+json",
  "config": {$(add_blob "$work/config" config.v1+json)},
  "layers": [{$(add_blob "$work/layer.gz" layer.v1.tar+gzip)}]
}
JSON
  manifest=$(add_blob "$work/manifest" manifest.v1+json)
  tag=$(sed -n 's/^appVersion: //p' "$root/packaging/helm/kraftsharp/Chart.yaml")
  for tag in $(printf '%s\n' latest "$package_version" "$tag" | uniq); do
    entries+=,$(tagged "$manifest" "$tag") names+=,\"kraftsharp:$tag\"
  done
  cat >"$layout/index.json" <<JSON
{
  "schemaVersion": 2, "mediaType": "application/vnd.oci.image.index.v1+json",
  "manifests": [${entries#,}]
}
JSON
  cat >"$layout/manifest.json" <<JSON
[{
  "Config": "blobs/sha256/$(digest "$work/config")", "Layers": ["blobs/sha256/$(digest "$work/layer.gz")"],
  "RepoTags": [${names#,}]
}]
JSON
  echo '{"imageLayoutVersion": "1.0.0"}' >"$layout/oci-layout"
  archive -cf "$work/image/kraftsharp.tar" --owner=0 -C "$layout" blobs index.json manifest.json oci-layout
}

install_system
install_kafka
list_system
write_layout
replace_directory "$work/image" "$artifacts/image"
echo "$artifacts/image/kraftsharp.tar $(($(wc -c <"$artifacts/image/kraftsharp.tar") / 1024)) KiB"
