# shellcheck shell=bash source=scripts/check/install/steps.sh
source "$(dirname "$0")/steps.sh"

package=$(ls "$artifacts"/deb/*.deb)
unit=/lib/systemd/system/kraftsharp.service config=/etc/kraftsharp/server.properties
for folder in etc usr var; do overlay /$folder $folder /$folder; done
[ -L /lib ] || overlay /lib lib /lib
mount -t tmpfs none /run # hides the machine's systemd from the package's scripts

start_service() {
  # shellcheck disable=SC2046
  start service setpriv --reuid kraftsharp --regid kraftsharp --clear-groups --no-new-privs \
    env -i -C /var/lib/kraftsharp $(sed -n 's/^ExecStart=//p' $unit)
  wait_for service 'Kafka Server started'
}

dpkg -i "$package" >dpkg.log
warnings=$(systemd-analyze verify $unit /lib/systemd/system/kraftsharp-backup.* 2>&1) && [[ $warnings != *kraftsharp* ]] || fail "$warnings"
start_service
round_trip localhost:9092
passed "dpkg -i, systemd-analyze verify, the unit's command as its user"

echo num.partitions=7 >>$config
dpkg-deb -R "$package" next
sed -i 's/^Version: .*/&.1/' next/DEBIAN/control
echo '# The next release ships another config.' >>"$(find next -name server.properties)"
dpkg-deb -Znone -b next next.deb >>dpkg.log
dpkg -i next.deb </dev/null >>dpkg.log
stop service
start_service
expect_records localhost:9092 hello
grep -q num.partitions=7 $config
stop service
passed "an upgrade keeps the records and the edited config"

dpkg --purge kraftsharp >>dpkg.log
[[ ! -e /usr/bin/kraftsharp && ! -e $config && -d /var/lib/kraftsharp/data/check-0 ]]
passed "a purge keeps the data"

lintian --allow-root --fail-on error,warning "$package"
passed "lintian has no error and no warning"
