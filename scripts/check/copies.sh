#!/usr/bin/env bash
# Mirrors a running Apache Kafka, and restores a backup of it, with Java clients. Then follows docs/recover/mirror.md.
# These tests are part of test.sh --all.
#   check.sh copies
# It needs Java, kcat, SeaweedFS (which it installs with micromamba) and KRAFTSHARP_KAFKA_HOME.
set -euo pipefail
# shellcheck source=scripts/lib/common.sh
source "$(dirname "${BASH_SOURCE[0]}")/../lib/common.sh"

no_options "$@"
"$root/scripts/test.sh" --filter Interop.MirrorTests
"$root/scripts/test.sh" --filter Interop.BackupTests
"$root/scripts/test.sh" --filter MirrorGuideTests
