#!/usr/bin/env bash
# publish.sh manifests [DIR]: renders the plain Kubernetes files from the chart (default: packaging/kubernetes).
set -euo pipefail
# shellcheck source=scripts/lib/common.sh
source "$(dirname "${BASH_SOURCE[0]}")/../lib/common.sh"

[[ ${1:-} != -* ]] || no_options "$@"
out=${1:-$root/packaging/kubernetes} PATH=$PATH:$artifacts/helm/bin
command -v helm >/dev/null 2>&1 || fail "helm is missing: run scripts/lib/install-clients.sh"

# render FILE OPTION...
render() {
  local text
  text=$(helm template kraftsharp "$root/packaging/helm/kraftsharp" --kube-version 1.28.0 --no-hooks \
    --set secret=kraftsharp "${@:2}")
  {
    echo "# Rendered from packaging/helm by 'scripts/publish.sh manifests'. docs/operate/kubernetes.md names the Secrets."
    # kubectl would keep owning the label with the version, and Helm 4 could not change it after a move to the chart.
    sed '1d; /^# Source: /d; /^$/d; /managed-by: Helm$/d; /helm.sh.chart: /d; /kubernetes.io.version: /d' <<<"$text"
  } >"$out/$1.yaml"
}

mkdir -p "$out"
render kraftsharp
render backup --show-only templates/backup.yaml --set backup.secret=kraftsharp-backup
render podmonitor --show-only templates/podmonitor.yaml --set podMonitor.enabled=true,podMonitor.labels.app=strimzi
