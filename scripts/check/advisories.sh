#!/usr/bin/env bash
# Asks the package source for security advisories, also for packages that we use indirectly: check.sh advisories
# It fails if there is one, or if the source does not answer or has no data on advisories.
# All other builds only warn of an advisory.
set -euo pipefail
# shellcheck source=scripts/lib/common.sh
source "$(dirname "${BASH_SOURCE[0]}")/../lib/common.sh"

no_options "$@"
require_sdk
cd "$root"
# The restore gets a folder of its own, because a later build would repeat the errors that it stores.
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
KRAFTSHARP_STRICT=true dotnet restore KRaftSharp.sln --artifacts-path "$work" --no-http-cache -p:WarningsNotAsErrors= -v q -tl:off ||
  fail "a package has an advisory, or the restore failed"
# Without such data, NuGet audits nothing and does not say so.
audited=$(dotnet restore src/Protocol --artifacts-path "$work" --force -getProperty:RestoreProjectsAuditedCount)
[ "$audited" -gt 0 ] ||
  fail "no package was audited: name a source with data on advisories in the auditSources of NuGet.Config"
echo "the package source reports no advisory"
