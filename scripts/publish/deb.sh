#!/usr/bin/env bash
# publish.sh deb [--from DIR]: writes artifacts/deb/kraftsharp_VERSION_ARCHITECTURE.deb. It needs no root.
#   --from DIR      packages a built CLI instead of the native binary; a managed one gets a copy of the .NET runtime
set -euo pipefail
# shellcheck source=scripts/lib/common.sh
source "$(dirname "${BASH_SOURCE[0]}")/../lib/common.sh"
# shellcheck source=scripts/lib/package.sh
source "$root/scripts/lib/package.sh"

prepare_package "$@"
tree=$work/tree files=$root/packaging/deb
maintainer="${DEBFULLNAME:-KRaftSharp contributors} <${DEBEMAIL:-kraftsharp@example.org}>"

install_program "$tree"
[ -L "$tree/usr/bin/kraftsharp" ] || strip --remove-section=.comment "$tree/usr/bin/kraftsharp"
# Not in /usr/bin, so that Kafka's own packages can stay installed during a migration.
install_kafka_commands "$tree/usr/lib/kraftsharp/bin" ''
install_kafka_commands "$tree/usr/lib/kraftsharp/bin" .sh
install -D -t "$tree/DEBIAN" "$files"/{postinst,prerm,postrm}
# This is no conffile, or dpkg would stop an upgrade and offer to replace a cluster's config with that of one node.
install -D -m 644 -t "$tree/usr/share/kraftsharp" "$files/server.properties"
install -d "$tree/etc/kraftsharp"
install -D -m 644 -t "$tree/lib/systemd/system" "$files"/*.{service,timer}
install -D -m 644 -t "$tree/usr/share/man/man1" "$files/kraftsharp.1"
install -D -m 644 "$files/lintian-overrides" "$tree/usr/share/lintian/overrides/kraftsharp"
install -m 644 "$root/CHANGELOG.md" "$tree/usr/share/doc/kraftsharp/NEWS"

cd "$tree"
cat >usr/share/doc/kraftsharp/changelog <<TEXT
kraftsharp ($package_version) stable; urgency=medium

  * NEWS.gz lists the changes, and the checks before an upgrade.

 -- $maintainer  $(date -uR -d "@$SOURCE_DATE_EPOCH")
TEXT
gzip -9n usr/share/doc/kraftsharp/{NEWS,changelog} usr/share/man/man1/*
find lib usr -type f -print0 | LC_ALL=C sort -z | xargs -0 md5sum >DEBIAN/md5sums
cat >DEBIAN/control <<TEXT
Package: kraftsharp
Version: $package_version
Architecture: $architecture
Maintainer: $maintainer
Installed-Size: $(du -sk --apparent-size . | cut -f1)
Depends: adduser, libc6 (>= $(getconf GNU_LIBC_VERSION | cut -d' ' -f2)), libssl3, libstdc++6
Recommends: ca-certificates, liblz4-1, libzstd1
Suggests: libgssapi-krb5-2
Section: net
Priority: optional
Description: event streaming server compatible with Apache Kafka
 KRaftSharp implements the protocol, the log format and the KRaft quorum of
 Apache Kafka without a JVM. This package contains the server, its web console,
 the command-line tool and a systemd unit.
TEXT
mkdir "$work/deb"
dpkg-deb --root-owner-group -Zgzip -z6 --build . "$work/deb" >/dev/null
cd - >/dev/null
replace_directory "$work/deb" "$artifacts/deb"
ls "$artifacts"/deb/*.deb
