#!/usr/bin/env bash
# Removes one `if` of the core at a time, and shows whether a test notices: check.sh mutate --guards [OPTIONS]
#   --count N         tries N random guards (default: all, which takes hours)
#   --seed N          the seed of that choice (default: a new one, which is printed)
#   --only PATH,...   these directories, files or FILE:LINE of Log, Quorum, Broker and Client, instead of the core
#   --suites NAME,... the test projects (default: Unit,Property,Integration)
#   --tests TEXT,...  only the tests whose full name contains one of the texts
#   --seconds N       how many seconds of tests a guard gets (default: 30)
#   --jobs N          how many guards are tried at once (default: the number of cores)
#   --build-only      only builds the copy of the tree, which is in artifacts/guards
# Each guard gets a line that begins with "caught", "survived" or "never true". A survivor can be a shortcut that only
# saves time, so the exit code is non-zero only if the measurement itself fails.
set -euo pipefail
# shellcheck source=scripts/lib/common.sh
source "$(dirname "${BASH_SOURCE[0]}")/../../lib/common.sh"

case " $* " in *' -h '* | *' --help '*) usage; exit 0 ;; esac
tool=$root/tests/Guards/bin/Release/net11.0/KRaftSharp.Guards.dll
if [ ! -f "$tool" ] || [ -n "$(find "$root/tests/Guards" -maxdepth 1 -type f -newer "$tool")" ]; then
  build_project tests/Guards >&2
  touch "$tool"
fi
exec dotnet "$tool" "$root" "$artifacts/guards" "$@"
