# shellcheck shell=bash
# Manages the servers of one cluster on one host, for `cairn cluster`. It is installed as DIRECTORY/control:
#   releases/SHA256/        an unpacked release
#   servers/NAME/           a server's working directory
#     identity              written last; the server is installed once it exists
#     revision              the directory with its configuration, environment and release
#     enabled               exists while it should run
#     has-data              exists once it has had data, after which it never starts empty
#     lock                  held by its supervisor and its process
#   removed/NAME.*/         the directories of removed servers
set -euo pipefail
shopt -s nullglob
umask 077
root=${0%/*}

refuse() {
  echo "$1" >&2
  exit 3
}

read_file() {
  [[ ! -e $1 ]] || echo "$(<"$1")"
}

is_supervised() {
  [[ -e lock ]] && ! flock --shared --nonblock lock true
}

# Loads the environment of revision $1, and sets launcher.
use_revision() {
  export LANG=C.UTF-8
  # shellcheck source=/dev/null
  source "$1/environment"
  launcher=$root/releases/$(<"$1/release")/cairn
}

do_lock() {
  mkdir -p "$root"
  exec 8>"$root/lock"
  flock --wait 5 8 || refuse "another 'cairn cluster' command holds $root/lock"
  echo locked
  # The output lets TCP notice a client that has vanished.
  while read -r -t 10 || (($? > 128)); do echo; done
}

do_inspect() {
  local identity state detail revision
  for identity in "$root"/servers/*/identity; do
    cd "${identity%/*}"
    revision=$(<revision) detail=
    if ! is_supervised; then
      state=STOPPED
    elif [[ ! -e enabled ]]; then
      state=STOPPING
    elif [[ -e exited ]]; then
      state=FAILING detail=$(tail -n 1 output.log)
    else
      state=RUNNING
    fi
    printf 'server\t%s\t%s\t%s\t%s\t%s\t%s\t%s\n' "$(<identity)" $state "$(<"$revision/release")" "$revision" \
      "$(read_file files)" "$(read_file evicting)" "$detail"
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

do_start() {
  cd "$root/servers/$1"
  exec 9>lock
  flock --wait 5 9 || return 0
  rm -f exited pid
  touch enabled
  setsid --fork bash "$root/control" supervise </dev/null >/dev/null 2>&1
}

# Restarts the server when it exits, and stops it when `enabled` is gone.
do_supervise() {
  local command=store revision server waited data
  data=$(cut -d " " -f 6- identity)
  [[ $(<identity) != PD* ]] || command=pd
  revision=$(<revision)
  use_revision "$revision"
  ulimit -n "$(ulimit -Hn)" || true
  set +e
  while [[ -e enabled ]]; do
    if [[ -e has-data && ! -e $data/CAIRN ]]; then
      echo "the data directory $data has lost its data; mount its disk, or replace this server" >output.log
      touch exited
      sleep 3
      continue
    fi
    rm -f exited
    mv -f output.log output.log.1
    "$launcher" $command --config "$revision/config.toml" "$(<pd-flag)" >output.log 2>&1 &
    server=$! waited=0
    echo $server >pid
    while kill -0 $server; do
      [[ -e has-data || ! -e $data/CAIRN ]] || touch has-data
      if [[ ! -e enabled ]]; then
        ((waited > 0)) || kill $server
        ((waited++ < 120)) || kill -KILL $server
      fi
      sleep 1
    done
    # A PD member exits with 0 once it has been removed.
    wait $server && [[ $command == pd ]] && rm -f enabled
    [[ ! -e enabled ]] || { touch exited; sleep 3; }
  done
}

do_stop() {
  rm -f "$root/servers/$1/enabled"
}

do_retire() {
  do_stop "$1"
  mkdir -p "$root/removed"
  flock --wait 150 "$root/servers/$1/lock" mv -T "$root/servers/$1" "$root/removed/$1.$(date +%s)"
}

# For the host's init system: starts the servers that should run.
do_boot() {
  local enabled
  for enabled in "$root"/servers/*/enabled; do
    enabled=${enabled%/*}
    (do_start "${enabled##*/}")
  done
}

"do_${1//-/_}" "${@:2}"
