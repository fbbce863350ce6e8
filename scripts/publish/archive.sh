#!/usr/bin/env bash
# publish.sh archive [--from DIR]: writes artifacts/archive/kraftsharp-VERSION-linux-ARCHITECTURE.tar.gz, with the
# program, its licenses and its bill of materials.
#   --from DIR      packages a built CLI instead of the native binary; a managed one gets a copy of the .NET runtime
set -euo pipefail
# shellcheck source=scripts/lib/common.sh
source "$(dirname "${BASH_SOURCE[0]}")/../lib/common.sh"
# shellcheck source=scripts/lib/package.sh
source "$root/scripts/lib/package.sh"

prepare_package "$@"
install_program "$work/tree"
mkdir "$work/files" "$work/archive"
folder=$work/tree/usr/bin
[ ! -L "$folder/kraftsharp" ] || folder=$work/tree/usr/lib/kraftsharp
mv "$folder"/* "$work"/tree/usr/share/doc/kraftsharp/* "$work/files"
(cd "$work/files" && tar --sort=name --numeric-owner --owner=0 --group=0 "--mtime=@$SOURCE_DATE_EPOCH" -c -- *) |
  gzip -n >"$work/archive/kraftsharp-$package_version-linux-$architecture.tar.gz"
replace_directory "$work/archive" "$artifacts/archive"
ls "$artifacts"/archive/*.tar.gz
