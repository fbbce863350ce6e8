#!/usr/bin/env bash
# Builds the native binary, and takes three nodes of it through kills, with TLS, the registry, a tier in S3, a mirror
# and a backup. Then tries Azure's identities on it: check.sh native [--identity BINARY]
#   --identity BINARY   only tries the identities, with this binary
# It needs a C linker, SeaweedFS and Azurite, and installs them as test.sh installs its clients. Each passed step
# prints "ok".
set -euo pipefail
# shellcheck source=scripts/lib/common.sh
source "$(dirname "${BASH_SOURCE[0]}")/../lib/common.sh"

[ "$# ${1:-}" = "2 --identity" ] || no_options "$@"
"$root/scripts/lib/install-clients.sh"
[ "${1:-}" != --identity ] || run_tests Interop identity "$(realpath "$2")"
if [ "${CI:-}" = true ] && ! { command -v gcc >/dev/null && [ -f /usr/include/zlib.h ]; }; then
  install_debian_packages gcc libc6-dev zlib1g-dev
fi
is_current "$artifacts/native/.sources" || KRAFTSHARP_STRICT=true "$root/scripts/publish.sh"
run_tests Interop native "$artifacts/native/kraftsharp"
