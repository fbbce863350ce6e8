#!/usr/bin/env bash
# Installs the missing third-party clients and stores for the tests, and the checkers for check.sh lint. Packages of npm
# and conda-forge go into artifacts/. Debian's packages are installed only with CI=true.
# Prints a line for each program that is still missing. With CI=true, the exit code is then non-zero.
set -euo pipefail
# shellcheck source=scripts/lib/common.sh
source "$(dirname "${BASH_SOURCE[0]}")/common.sh"
PATH=$PATH:/usr/sbin:$artifacts/shellcheck/bin:$artifacts/seaweedfs/bin:$artifacts/helm/bin

# PACKAGE:PROGRAM, or PACKAGE:FOLDER for a library.
debian_packages=(
  kcat:kcat jq:jq chromium:chromium prometheus:promtool prometheus:prometheus nodejs:node npm:npm
  krb5-admin-server:kadmin.local shellcheck:shellcheck postgresql:pg_ctlcluster
  mariadb-server-core:mariadbd mariadb-client-core:mariadb
  python3-confluent-kafka:/usr/lib/python3/dist-packages/confluent_kafka
)
# FOLDER:PACKAGE@VERSION
npm_packages=(
  kafkajs:kafkajs@2.2.4 platformatic:@platformatic/kafka@1.35.0 typescript:typescript@5.9.3 azurite:azurite@3.35.0
  schema-clients:@kafkajs/confluent-schema-registry@4.1.0 schema-clients:@confluentinc/schemaregistry@1.10.1
)

has_program() { command -v "$1" >/dev/null 2>&1; }

missing_of_debian() {
  local entry
  for entry in "${debian_packages[@]}"; do
    has_program "${entry#*:}" || [[ ${entry#*:} == /* && -d ${entry#*:} ]] || echo "${entry%%:*}"
  done | uniq
}

missing_of_npm() {
  local entry package
  for entry in "${npm_packages[@]}"; do
    package=${entry#*:}
    [ -f "$artifacts/${entry%%:*}/node_modules/${package%@*}/package.json" ] || echo "$entry"
  done
}

install_of_debian() {
  local packages
  mapfile -t packages < <(missing_of_debian)
  [ ${#packages[@]} -eq 0 ] || install_debian_packages "${packages[@]}"
}

install_of_npm() {
  local entry
  for entry in $(missing_of_npm); do
    mkdir -p "$artifacts/${entry%%:*}"
    npm install --no-audit --no-fund --prefix "$artifacts/${entry%%:*}" "${entry#*:}" || true
  done
}

install_missing() {
  if [ "${CI:-}" = true ]; then install_of_debian; fi
  if has_program npm; then install_of_npm; fi
  if ! has_program shellcheck && has_program micromamba; then
    micromamba create -q -y -p "$artifacts/shellcheck" --override-channels -c conda-forge shellcheck || true
  fi
  if ! has_program helm && has_program micromamba; then
    micromamba create -q -y -p "$artifacts/helm" --override-channels -c conda-forge kubernetes-helm || true
  fi
  if ! has_program weed && has_program micromamba; then
    micromamba create -q -y -p "$artifacts/seaweedfs" --override-channels -c conda-forge seaweedfs=4.18 || true
  fi
}

list_missing() {
  missing_of_debian | sed "s/$/ is not installed (a package of Debian)/"
  missing_of_npm | sed 's/^[^:]*://; s/$/ is not installed (a package of npm)/'
  has_program helm || echo "helm is not installed (a package of conda-forge, for which micromamba is needed)"
  has_program weed || echo "seaweedfs is not installed (a package of conda-forge, for which micromamba is needed)"
}

install_missing >&2
# A registry that fails once must not fail the run.
if [ "${CI:-}" = true ] && [ -n "$(list_missing)" ]; then install_missing >&2; fi
list_missing
[ "${CI:-}" != true ] || [ -z "$(list_missing)" ]
