#!/usr/bin/env bash
# Audits the console's pages in each theme and width, and follows docs/operate/scale.md. test.sh --all includes this.
#   check.sh pages
# It needs Chromium.
set -euo pipefail
# shellcheck source=scripts/lib/common.sh
source "$(dirname "${BASH_SOURCE[0]}")/../lib/common.sh"

no_options "$@"
"$root/scripts/test.sh" --filter Pages_EachThemeAndWidth
"$root/scripts/test.sh" --filter Brokers_AddedReplacedAndRemoved
