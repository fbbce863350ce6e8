#!/usr/bin/env bash
# Runs the tests that take too long for .ci/run: check.sh long
# These are the tests of the category Long, and the simulations with all their fixed seeds. They are part of
# test.sh --all.
set -euo pipefail
# shellcheck source=scripts/lib/common.sh
source "$(dirname "${BASH_SOURCE[0]}")/../lib/common.sh"

no_options "$@"
exec "$root/scripts/test.sh" --long
