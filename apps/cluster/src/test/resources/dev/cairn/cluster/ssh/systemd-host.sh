# shellcheck shell=bash
# Boots systemd as PID 1 of new namespaces, for SystemdHost. It runs as root in the host's directory, which the host sees as /mnt.
# The machine's files are read-only there. /etc, /var, /home and /srv are in that directory, and last through a reboot.
set -euo pipefail

# A cgroup namespace starts at the current cgroup, so systemd gets a new one, $1.
do_boot() {
  mkdir -p "$1"
  echo $$ >"$1/cgroup.procs"
  exec unshare --pid --kill-child --mount --net --cgroup --uts --ipc bash "$0" init
}

unit() {
  printf '%s\n' '[Unit]' 'DefaultDependencies=no' "${@:2}" >"/lib/systemd/system/$1"
}

# Only these units exist, so nothing configures devices, the kernel or the clock.
write_units() {
  local name
  for name in sysinit basic shutdown network-online; do unit $name.target; done
  unit multi-user.target 'Wants=dbus.service systemd-logind.service sshd.service'
  unit dbus.socket '[Socket]' ListenStream=/run/dbus/system_bus_socket
  unit dbus.service Requires=dbus.socket After=dbus.socket '[Service]' \
    'ExecStart=/usr/bin/dbus-daemon --system --address=systemd: --nofork --nopidfile --systemd-activation'
  unit systemd-logind.service After=dbus.service '[Service]' BusName=org.freedesktop.login1 ExecStart=/lib/systemd/systemd-logind
  unit user@.service '[Service]' User=%i PAMName=systemd-user Type=notify Slice=user-%i.slice Delegate=yes \
    'ExecStartPre=+/usr/bin/install -d -o %i -m 700 /run/user/%i' 'ExecStart=/lib/systemd/systemd --user'
  unit user-runtime-dir@.service '[Service]' Type=oneshot RemainAfterExit=yes 'ExecStart=/usr/bin/install -d -o %i -m 700 /run/user/%i'
  unit sshd.service After=systemd-logind.service '[Service]' RuntimeDirectory=sshd \
    'ExecStart=/usr/sbin/sshd -D -f /dev/null -h /mnt/host -o AuthorizedKeysFile=/mnt/user.pub -o StrictModes=no -o UsePAM=yes'
}

first_boot() {
  echo 'cairn:x:64000:64000::/home/cairn:/bin/sh' >>/etc/passwd
  echo 'cairn:x:64000:' >>/etc/group
  echo 'cairn:*:1::::::' >>/etc/shadow
  install -d -o cairn /home/cairn
  chown cairn /srv
  chmod 755 /mnt
  rm -rf /etc/systemd /etc/machine-id /etc/pam.d /etc/sudoers.d
  mkdir -p /etc/systemd/system /etc/pam.d /etc/sudoers.d /var/lib/systemd/linger
  ln -s /run /var/run
  systemd-id128 new >/etc/machine-id
  printf '[Login]\nKillUserProcesses=yes\nNAutoVTs=0\nReserveVT=0\n' >/etc/systemd/logind.conf
  printf '%s required pam_permit.so\n' auth account session | tee /etc/pam.d/{other,sshd,systemd-user} >/dev/null
  echo 'session required pam_systemd.so' | tee -a /etc/pam.d/{sshd,systemd-user} >/dev/null
}

do_init() {
  local name
  mkdir -p etc etc-work var home srv dev
  mount --bind . /mnt
  cd /mnt
  mount -t overlay none -o lowerdir=/etc,upperdir=etc,workdir=etc-work /etc
  for name in var home srv; do mount --bind $name /$name; done
  mount -t tmpfs none dev
  for name in null zero random urandom; do cp -a /dev/$name dev; done
  ln -s /proc/self/fd dev/fd
  : >>console
  : >dev/console
  mount --bind console dev/console
  mount --rbind dev /dev
  for name in /run /tmp /root /lib/systemd/{system,system-generators}; do mount -t tmpfs -o mode=755 none "$name"; done
  chmod 1777 /tmp
  mount -t proc none /proc
  mount --bind -o ro /proc/sys /proc/sys
  mount -t sysfs -o ro none /sys
  mount -t cgroup2 none /sys/fs/cgroup
  mount -o remount,bind,ro /
  ip link set lo up
  hostname localhost
  [[ -e /home/cairn ]] || first_boot
  write_units
  exec setpriv --bounding-set=-sys_time,-sys_module,-sys_rawio,-sys_boot,-mknod \
    env -i container=test /lib/systemd/systemd --unit=multi-user.target --log-target=console
}

# Connects standard input and output to the host's sshd. $1 is the process that booted it.
do_connect() {
  exec nsenter --target "$1" --net bash -c 'exec 3<>/dev/tcp/127.0.0.1/22 || exit; cat <&3 & cat >&3; kill $!'
}

"do_$1" "${@:2}"
