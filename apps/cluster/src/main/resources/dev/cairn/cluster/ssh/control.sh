# shellcheck shell=bash
# Manages the servers of one cluster on one host, for `cairn cluster`. It is installed as DIRECTORY/control:
#   releases/SHA256/        an unpacked release
#   servers/NAME/           a server's working directory
#     identity              written last; the server is installed once it exists
#     revision              the directory with its configuration, environment and release
#     enabled               exists while it should run
#     maintenance           exists while it is stopped for maintenance
#     has-data              exists once it has had data, after which it never starts empty
#     lock                  held by its supervisor and its process, as descriptor 9
#     adopted               locked by a supervisor that has replaced a killed one
#     pid                   its latest process
#     keys/                 its master key files
#     master-keys           the ids of the master keys of which one protects its data; `none` stands for plaintext
#     login-environment     the variables of the SSH login, for a start by systemd
#   removed/NAME.*/         the directories of removed servers
# Each server has a supervisor, which restarts and stops it. Where possible, a systemd unit runs the supervisor.
# A supervisor may be of the previous release, so the files above are all that the other commands know about it.
set -euo pipefail
shopt -s nullglob
umask 077
root=${cluster_directory:-${0%/*}}
while [[ $root == ?*/ ]]; do root=${root%/}; done

refuse() {
  echo "$1" >&2
  exit 3
}

read_file() {
  [[ ! -e $1 ]] || echo "$(<"$1")"
}

# The functions of this section run in a server's directory.

data_directory() {
  cut -d " " -f 6- identity
}

is_locked() {
  [[ -e $1 ]] && ! flock --shared --nonblock "$1" true
}

is_running() {
  [[ -s pid && /proc/$(<pid)/fd/9 -ef lock ]]
}

# Whether the server runs, and its parent is not a supervisor.
is_orphan() {
  local parent
  is_running && parent=$(sed -n 's/^PPid:\s*//p' "/proc/$(<pid)/status" 2>/dev/null) &&
    [[ ! /proc/$parent/fd/9 -ef lock ]]
}

has_lost_data() {
  [[ -e has-data && ! -e $(data_directory)/CAIRN ]]
}

master_keys() {
  if [[ -s master-keys ]]; then echo "$(<master-keys)"; else echo none; fi
}

# A server encrypts or decrypts its files before it serves, through copies named converting.tmp.
conversion_progress() {
  local bytes
  [[ $(master_keys) == *" "* ]] && is_running || return 0
  [[ -n $(find "/proc/$(<pid)/fd/" -lname '*/converting.tmp' 2>/dev/null) ]] || return 0
  bytes=$(sed -n 's/^wchar: //p' "/proc/$(<pid)/io" 2>/dev/null) || return 0
  echo "converting its files, $((bytes >> 20)) MiB so far"
}

# Prints nothing secret.
describe_keys() {
  local files=(keys/*.key keys/*.key.new) authorities certificate
  authorities=$(read_file tls/ca.pem) certificate=$(read_file tls/server.pem)
  printf 'keys\t%s\t%s\t%s\t%s\t%s\n' "${PWD##*/}" "$(master_keys)" "${files[*]#keys/}" \
    "${authorities//$'\n'/|}" "${certificate//$'\n'/|}"
}

# Prints the configuration and the online changes of a server that has data, a line for each of theirs.
describe_settings() {
  [[ -e has-data ]] || return 0
  read_file "$(<revision)/config.toml" | sed "s/^/config\t${PWD##*/}\t/"
  read_file "$(data_directory)/SETTINGS" | sed "s/^/online\t${PWD##*/}\t/" || true
}

# Loads the environment of revision $1, and sets launcher.
use_revision() {
  export LANG=C.UTF-8
  # shellcheck source=/dev/null
  source "$1/environment"
  launcher=$root/releases/$(<"$1/release")/cairn
}

# Records that the server has data in $1. A directory outside the server's own also gets the name of its owner.
record_data() {
  [[ -e $1/CAIRN ]] || return 0
  if [[ $1 == /* && (! -e has-data || ! -e $1/CAIRN.owner) ]]; then
    cp identity "$1/CAIRN.owner"
  fi
  [[ -e has-data ]] || touch has-data
}

# Waits while the command in the arguments succeeds, and stops the server when `enabled` is gone.
watch_server() {
  local server data waited=0
  server=$(<pid) data=$(data_directory)
  while "$@"; do
    record_data "$data"
    if [[ ! -e enabled ]]; then
      ((waited > 0)) || kill "$server"
      ((waited++ < 120)) || kill -KILL "$server"
    fi
    sleep 1
  done
}

# Restarts the server when it exits, and stops it when `enabled` is gone. The caller holds the lock.
do_supervise() {
  local command=store revision server
  [[ $(<identity) != PD* ]] || command=pd
  [[ $(<identity) != HTTP* ]] || command=http
  revision=$(<revision)
  use_revision "$revision"
  # The launcher then kills a store that freezes.
  export CAIRN_WATCHDOG=${CAIRN_WATCHDOG:-on}
  ulimit -n "$(ulimit -Hn)" || true
  set +e
  while [[ -e enabled ]]; do
    if has_lost_data; then
      echo "the data directory $(data_directory) has lost its data; mount its disk, or replace this server" >output.log
      touch exited
      sleep 3
      continue
    fi
    rm -f exited
    [[ ! -e output.log ]] || mv -f output.log output.log.1
    "$launcher" $command --config "$revision/config.toml" "$(<pd-flag)" >output.log 2>&1 &
    server=$!
    echo $server >pid
    watch_server kill -0 $server 2>/dev/null
    # A PD member exits with 0 once it has been removed.
    wait $server && [[ $command == pd ]] && rm -f enabled
    [[ ! -e enabled ]] || { touch exited; sleep 3; }
  done
  return 0
}

# Takes the place of a supervisor that was killed. If the server has a unit, systemd starts it again.
supervise_orphan() {
  exec 7>adopted
  flock --nonblock 7 || return 0
  watch_server is_running
  # The directory of a stopped server may be about to be deleted.
  [[ -e enabled ]] || return 0
  exec 7>&- 9>lock
  ! has_unit "${PWD##*/}" && flock --wait 5 9 && do_supervise
}

# The installed script may be of the previous release, so the new supervisor gets this one's functions.
adopt_if_orphan() {
  is_orphan || return 0
  {
    declare -p root
    declare -f data_directory is_running has_lost_data use_revision record_data watch_server do_supervise \
      supervise_orphan unit_name unit_directory has_unit
    echo "supervise_orphan </dev/null"
  } | setsid --fork bash -s >/dev/null 2>&1 8>&- 9>&-
}

# systemd. A scope is `system` or `user`.

in_scope() {
  if [[ $1 == user ]]; then
    XDG_RUNTIME_DIR=${XDG_RUNTIME_DIR:-/run/user/$EUID} "${@:2}"
  elif ((EUID == 0)); then
    "${@:2}"
  else
    sudo -n "${@:2}"
  fi
}

manage_units() {
  in_scope "$1" systemctl "--$1" --quiet "${@:2}"
}

# Prints the scope in which this user can install lasting units, or `absent` or `denied`.
unit_scope() {
  if [[ ! -d /run/systemd/system ]]; then
    echo absent
  elif { in_scope system test -w /etc/systemd/system && manage_units system show --property=Version; } &>/dev/null; then
    echo system
  elif [[ -e /var/lib/systemd/linger/$(id -un) ]] && manage_units user show --property=Version &>/dev/null; then
    echo user
  else
    echo denied
  fi
}

# The hash tells the clusters of one host apart.
unit_name() {
  echo "cairn-$1-$(sha256sum <<<"$root" | cut -c 1-8).service"
}

unit_directory() {
  if [[ $1 == system ]]; then echo /etc/systemd/system; else echo ~/.config/systemd/user; fi
}

has_unit() {
  [[ -e $(unit_directory system)/$(unit_name "$1") || -e $(unit_directory user)/$(unit_name "$1") ]]
}

# Prints the directories that server $1 has outside its own, with `\` and `"` escaped.
outside_directories() (
  cd "$root/servers/$1"
  data_directory | sed -n 's/["\\]/\\&/g; /^\//p'
  read_file "$(<revision)/config.toml" | sed -n 's|^raft-engine\.dir = "\(/.*\)"$|\1|p'
)

# Prints the unit of server $2 for scope $1.
do_unit() {
  local path=${root//%/%%} quoted
  quoted=${path//\\/\\\\} quoted=${quoted//\"/\\\"}
  cat <<UNIT
# Written by cairn cluster, which replaces this file. Put your own settings into a drop-in.
[Unit]
Description=Cairn server $2
ConditionPathExists=$path/servers/$2/enabled
StartLimitIntervalSec=0
UNIT
  [[ $1 == user ]] || cat <<UNIT
Wants=network-online.target
After=network-online.target time-sync.target
RequiresMountsFor="$quoted"
UNIT
  [[ $1 == user ]] || outside_directories "$2" | sed 's/%/%%/g; s/.*/RequiresMountsFor="&"/'
  cat <<UNIT

[Service]
ExecStart=$BASH "${quoted//\$/\$\$}/control" run $2
Restart=always
RestartSec=3
# The supervisor exits with 0 once the server should no longer run.
RestartPreventExitStatus=0
# The supervisor restarts a server that the kernel has killed.
OOMPolicy=continue
TimeoutStopSec=120
LimitNOFILE=1048576
TasksMax=infinity
UNIT
  if [[ $1 == system ]]; then
    printf 'User=%s\n\n[Install]\nWantedBy=multi-user.target\n' "$(id -un)"
  else
    printf '\n[Install]\nWantedBy=default.target\n'
  fi
}

install_unit() {
  local file text
  file=$(unit_directory "$1")/$(unit_name "$2") text=$(do_unit "$@")
  if [[ $(read_file "$file") != "$text" ]]; then
    in_scope "$1" mkdir -p "${file%/*}"
    in_scope "$1" tee "$file.new" <<<"$text" >/dev/null
    in_scope "$1" chmod 644 "$file.new"
    in_scope "$1" mv "$file.new" "$file"
  fi
  # This also makes systemd read the file.
  manage_units "$1" enable "${file##*/}"
  sync "$file" "${file%/*}" "${file%/*}"/*.wants
}

# Removes the unit of server $2 from scope $1.
remove_unit() {
  local file
  file=$(unit_directory "$1")/$(unit_name "$2")
  [[ -e $file ]] || return 0
  manage_units "$1" disable --now "${file##*/}" && in_scope "$1" rm "$file" && manage_units "$1" daemon-reload
}

# A unit that this user cannot remove does no harm: it needs `enabled`, and waits for the lock.
remove_units_except() {
  local scope
  for scope in system user; do
    [[ $scope == "$1" ]] || remove_unit $scope "$2" || true
  done
}

print_login_environment() {
  local name
  for name in $(compgen -e); do
    [[ $name =~ ^(SSH_.*|XDG_(SESSION|RUNTIME)_.*|DBUS_.*|(OLD)?PWD|SHLVL|(SHELL|BASH)OPTS|_)$ ]] ||
      printf 'export %s=%q\n' "$name" "${!name}"
  done
}

start_unit() {
  local deadline
  print_login_environment >login-environment
  sync login-environment
  install_unit "$@"
  exec 9>&-
  # The unit may still be ending after its last run.
  manage_units "$1" restart "$(unit_name "$2")"
  deadline=$((SECONDS + 60))
  until is_locked lock || [[ ! -e enabled ]]; do
    ((SECONDS < deadline)) || { manage_units "$1" status "$(unit_name "$2")" >&2; exit 1; }
    sleep 0.1
  done
}

# What a unit runs.
do_run() {
  cd "$root/servers/$1"
  exec 9>lock
  flock 9
  # shellcheck source=/dev/null
  source ./login-environment
  do_supervise
}

# The commands of `cairn cluster`.

# With `existing`, it creates no directory, and leaves the reasons why it cannot lock to the checks.
do_lock() {
  local identity
  if [[ ${1:-} == existing ]] && ! { [[ -d $root && -w $root ]] && command -v flock >/dev/null; }; then
    echo absent
    return
  fi
  mkdir -p "$root"
  exec 8>"$root/lock"
  flock --wait 5 8 || refuse "another 'cairn cluster' command holds $root/lock"
  for identity in "$root"/servers/*/identity; do
    (cd "${identity%/*}" && adopt_if_orphan)
  done
  echo locked
  # The output lets TCP notice a client that has vanished.
  while read -r -t 10 || (($? > 128)); do echo; done
}

do_inspect() {
  local identity state detail revision libc=
  [[ $OSTYPE != *musl* ]] || libc=-musl
  printf 'platform\tlinux-%s%s\n' "$(uname -m)" "$libc"
  for identity in "$root"/servers/*/identity; do
    cd "${identity%/*}"
    revision=$(<revision) detail=
    if [[ -e maintenance ]] && ! is_locked lock; then
      state=MAINTENANCE
    elif has_lost_data && { [[ -e enabled ]] || ! { is_running || [[ -e maintenance ]]; }; }; then
      state=LOST detail="the data directory $(data_directory) is empty or not mounted"
    elif ! is_locked lock; then
      state=STOPPED
    elif [[ ! -e enabled ]]; then
      state=STOPPING
    elif [[ -e exited ]]; then
      # The frames of a stack trace are indented.
      state=FAILING detail=$(grep -as '^\S' output.log | tail -n 1 || true)
    else
      state=RUNNING detail=$(conversion_progress)
    fi
    printf 'server\t%s\t%s\t%s\t%s\t%s\t%s\t%s\n' "$(<identity)" $state "$(<"$revision/release")" "$revision" \
      "$(read_file files)" "$(read_file evicting)" "$detail"
    describe_keys
    describe_settings
  done
}

# The input also ends if the sender is killed, so its length $2 is checked.
do_write() {
  local file=$root/$1
  mkdir -p "${file%/*}"
  cat >"$file.new"
  (($(wc -c <"$file.new") == $2))
  sync "$file.new"
  mv "$file.new" "$file"
  sync "${file%/*}"
}

# A server cannot start with a key and a certificate that do not match, so one command replaces both.
do_commit_tls() {
  cd "$root/servers/$1"
  mkdir -p tls
  mv tls.staged/*.{key,pem,toml} tls/
  sync tls
  rm -r tls.staged
}

record_master_keys() {
  printf %s "$2" | do_write "servers/$1/master-keys" ${#2}
}

# Records that server $1 is about to start with the master key of id $2.
do_add_master_key() {
  cd "$root/servers/$1"
  [[ " $(master_keys) " == *" $2 "* ]] || record_master_keys "$1" "$(master_keys) $2"
}

# Records that server $1 uses the master key of id $2, and deletes its key files other than $3.
do_keep_master_key() {
  cd "$root/servers/$1"
  record_master_keys "$1" "$2"
  [[ -d keys ]] || return 0
  find keys/ -mindepth 1 -regextype posix-extended -regex 'keys/[0-9a-f]{16}\.key(\.new)?' ! -name "$3" -delete
  sync keys
}

do_has_release() {
  [[ ! -d $root/releases/$1 ]] || echo yes
}

do_install() {
  mkdir -p "$root/releases"
  upload=$(mktemp -d "$root/releases/upload.XXXXXX")
  trap 'rm -rf "$upload"' EXIT
  cd "$upload"
  cat >archive
  sha256sum --check --quiet <<<"$1  archive" >&2
  mkdir unpacked
  tar -xf archive -C unpacked --strip-components=1 --no-same-owner || refuse "cannot unpack the release"
  [[ -x unpacked/cairn ]] || refuse "the archive is not a release of Cairn"
  find unpacked -exec sync {} +
  mv -T unpacked "$root/releases/$1"
}

do_check() {
  cd "$root/servers/$1"
  use_revision "$2"
  "$launcher" "$3" --config "$2/config.toml" --config-check >&2 || refuse "($1 was not changed)"
}

# Starts server $1: with a unit if $2 is `systemd` and the host allows it.
do_start() {
  local scope=absent
  cd "$root/servers/$1"
  adopt_if_orphan
  exec 9>lock
  flock --wait 5 9 || return 0
  [[ ${2:-} != systemd ]] || scope=$(unit_scope)
  remove_units_except "$scope" "$1"
  rm -f exited pid
  if [[ -e maintenance ]]; then mv maintenance enabled; else touch enabled; fi
  sync .
  case $scope in
    system | user) start_unit "$scope" "$1" ;;
    *) setsid --fork bash "$root/control" supervise </dev/null >/dev/null 2>&1 ;;
  esac
}

do_stop() {
  cd "$root/servers/$1"
  rm -f enabled
  sync .
  adopt_if_orphan
}

do_stop_for_maintenance() {
  cd "$root/servers/$1"
  if [[ -e enabled ]]; then mv enabled maintenance; else touch maintenance; fi
  do_stop "$1"
}

# Runs find on the entries of data directory $1, other than those that an empty one may have.
find_data() {
  find "$1/" -mindepth 1 -maxdepth 1 ! -name lost+found ! -name LOCK.cairn ! -name CAIRN.new "${@:2}"
}

# The same for the entries that a server creates besides its markers. The directory may also hold another's files.
find_own_data() {
  find_data "$1" -regex '.*/\(db\|meta\|member\|raft\|snap\|import\|ingest\|backup-scratch\|\.disk-probe\|KEYS\(\.tmp\|\.test\)?\|converting\.tmp\|\(SETTINGS\|REVOKED_KEYS\|WRITE_FENCES\)\(\.new\)?\)' "${@:2}"
}

# The same for the server's Raft log, if `raft-engine.dir` puts that outside its own directory.
find_own_raft_log() {
  local directory
  directory=$(sed -n 's/^raft-engine\.dir = "\(\/.*\)"$/\1/p' "$(<revision)/config.toml" 2>/dev/null) || return 0
  directory=$(printf %b "${directory//\\\"/\"}")
  [[ ! -d $directory ]] || find_data "$directory" -type f -name '*.raftlog*' "$@"
}

# With `replaced`, a server that has lost its data also takes along what is left of it in other directories.
do_retire() {
  local data
  [[ -d $root/servers/$1 ]] || return 0
  do_stop "$1"
  exec 9>lock
  flock --wait 150 9
  remove_units_except none "$1"
  if [[ ${2:-} == replaced ]] && has_lost_data; then
    data=$(data_directory)
    mkdir -p data raft-log
    if [[ $data == /* && -d $data ]]; then
      find_own_data "$data" -exec mv -t data {} +
      rm -f "$data/CAIRN.owner"
    fi
    find_own_raft_log -exec mv -t raft-log {} +
  fi
  do_keep_master_key "$1" "$(master_keys)" ""
  mkdir -p "$root/removed"
  mv -T "$root/servers/$1" "$(mktemp -d "$root/removed/$1.$(date +%s).XXX")"
}

# Prints why the data directory $1 may not be this server's; nothing if it is.
foreign_data_reason() {
  local other
  for other in "$root"/servers/*/identity; do
    if [[ ! $other -ef identity && $(cd "${other%/*}" && data_directory) -ef $1 && ! -e $1/CAIRN.owner ]]; then
      echo "another server has the same data directory"
      return
    fi
  done
  if [[ ! -e has-data || (! -e $1/CAIRN && ! -e $1/CAIRN.owner) ]]; then
    echo "its files are not from this server"
  elif [[ -e $1/CAIRN.owner && $(<"$1/CAIRN.owner") != "$(<identity)" ]]; then
    echo "it belongs to another server"
  elif [[ -n $(find /proc/[0-9]*/fd/ -maxdepth 1 -lname '*/LOCK.cairn' -exec test {} -ef "$1/LOCK.cairn" \; -print 2>/dev/null) ]]; then
    echo "a process is using it"
  fi
}

# Deletes the stopped server $1, whose identity must be $2. The markers go last, so that it can be repeated.
do_destroy() {
  local data reason
  [[ -e $root/servers/$1/identity ]] || return 0
  cd "$root/servers/$1"
  [[ $(<identity) == "$2" ]] || refuse "$PWD is another server: $(<identity)"
  ! has_lost_data || do_stop "$1"
  exec 9>lock
  if [[ -e enabled ]] || ! flock --wait 150 9; then refuse "$1 is not stopped"; fi
  remove_units_except none "$1"
  data=$(data_directory)
  if [[ $data == /* && -d $data && -n $(find_data "$data") ]]; then
    reason=$(foreign_data_reason "$data")
    if [[ -n $reason ]]; then
      printf 'kept\t%s\n' "$reason"
    else
      find_own_data "$data" -exec rm -rf --one-file-system {} +
      rm -f "$data"/{LOCK.cairn,CAIRN.new,CAIRN,CAIRN.owner}
    fi
  elif [[ $data == /* ]] && has_lost_data; then
    printf 'kept\t%s\n' "it is empty or not mounted"
  fi
  [[ -n ${reason:-} || ! -e has-data ]] || find_own_raft_log -delete
  rm identity
  rm -rf "$root/servers/$1"
}

# Deletes what `cairn cluster` has put on this host, once no server is installed. Other files stay.
do_destroy_host() {
  local left=("$root"/servers/*/identity) scope file name
  ((${#left[@]} == 0)) || refuse "a server is still installed in ${left[0]%/*}"
  for scope in system user; do
    for file in "$(unit_directory $scope)"/$(unit_name '*'); do
      name=${file##*/cairn-}
      remove_unit $scope "${name%-*}" || refuse "cannot remove $file"
    done
  done
  # Only a cluster's directory has this script.
  if grep -qs "for .cairn cluster." "$root/control"; then
    rm -rf "$root"/{servers,removed,releases,control.new,control}
    echo deleted
  fi
  rm -f "$root/lock"
  rmdir "$root" 2>/dev/null || true
}

prefix_lines() {
  local LC_ALL=C line
  while IFS= read -r line || [[ -n $line ]]; do
    printf '%s\t%s\t%s\n' "$1" "$2" "$line"
  done
}

# Prints the last $1 lines of servers, given as pairs of a name and a log file after $2.
# If $2 is `follow`, it goes on until the input ends.
do_logs() {
  local count=$1 mode=$2 followers=()
  shift 2
  while (($# > 0)); do
    if ! cd "$root/servers/$1" 2>/dev/null; then
      printf 'missing\t%s\t\n' "$1"
    else
      # A server that cannot start explains that in its output, which is therefore printed last.
      [[ $mode == follow || ! -f $2 ]] || tail -n "$count" -- "$2" | prefix_lines log "$1"
      { cat output.log.1 output.log 2>/dev/null || true; } | tail -n "$count" | prefix_lines output "$1"
      if [[ $mode == follow ]]; then
        tail -n 0 -F output.log 2>/dev/null > >(prefix_lines output "$1") &
        followers+=($!)
        tail -n "$count" -F -- "${2:-/dev/null}" 2>/dev/null > >(prefix_lines log "$1") &
        followers+=($!)
      fi
    fi
    shift 2
  done
  if ((${#followers[@]} > 0)); then
    cat >/dev/null || true
    kill "${followers[@]}"
  fi
}

# For the host's init system: starts the servers that should run and have no unit.
do_boot() {
  local enabled name
  for enabled in "$root"/servers/*/enabled; do
    name=${enabled%/*} name=${name##*/}
    has_unit "$name" || (do_start "$name")
  done
}

"do_${1//-/_}" "${@:2}"
