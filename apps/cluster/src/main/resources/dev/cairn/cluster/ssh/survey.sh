# shellcheck shell=bash disable=SC2154
# Prints the facts about a host that HostSurvey reads, one per line, with tabs between the fields.
# It runs ahead of control.sh, whose functions it uses, and is not installed.

fact() {
  local IFS=$'\t'
  echo "$*"
}

microseconds() {
  if [[ -n ${EPOCHREALTIME:-} ]]; then echo "${EPOCHREALTIME//[!0-9]/}"; else date +%s%6N; fi
}

java_candidate() {
  local version
  [[ -x $2/bin/java && -r $2/release ]] || return 0
  version=$(sed -n 's/^JAVA_VERSION="\([0-9]*\).*/\1/p' "$2/release")
  fact java "$1" "${version:-0}" "$2"
}

# Lists the Javas in the places where the launcher looks, with the variables from the input.
survey_java() (
  local java home
  eval "$(cat)"
  java_candidate JAVA_HOME "${JAVA_HOME:-}"
  if java=$(command -v java); then
    home=$(readlink -f "$java") home=${home%/bin/java}
    [[ -r $home/release ]] || home=$("$java" -XshowSettings:properties -version 2>&1 | sed -n 's/^ *java\.home = //p')
    java_candidate PATH "$home"
  fi
  for home in "${JDK25_HOME:-}" /usr/lib/jvm/* /usr/java/* /opt/java/* /opt/*jdk* /home/linuxbrew/.linuxbrew/opt/openjdk*/libexec \
    "${SDKMAN_DIR:-${HOME:-}/.sdkman}"/candidates/java/* "${HOME:-}"/.jdks/*; do
    java_candidate other "$home"
  done
)

# Prints the microseconds of one synchronous write in directory $1. The file has no name while it is written.
sync_latency() (
  local file start
  file=$(mktemp "$1/.cairn-check.XXXXXX") || return
  exec 3>"$file"
  rm "$file"
  start=$(microseconds)
  timeout 5 dd if=/dev/zero of=/dev/fd/3 bs=4096 count=10 oflag=dsync 2>/dev/null
  echo $((($(microseconds) - start) / 10))
)

# Describes directory $1, or the nearest parent that exists.
survey_directory() {
  local existing=$1 access=writable content=empty device=0 kibibytes=0 type=unknown
  until [[ -e $existing || -L $existing ]]; do
    existing=${existing%/*} existing=${existing:-/}
  done
  if [[ ! -d $existing ]]; then
    access=no-directory
  elif [[ ! -w $existing || ! -x $existing ]]; then
    access=read-only
  else
    device=$(stat -L -c %d "$existing") type=$(stat -f -c %T "$existing")
    kibibytes=$(($(stat -f -c '%a * %S / 1024' "$existing")))
    [[ -n ${latencies[$device]:-} ]] || latencies[$device]=$(sync_latency "$existing")
    if [[ -e $1/CAIRN ]]; then
      content=data
    elif [[ -d $1 && -n $(find_data "$1") ]]; then
      content=files
    fi
  fi
  fact directory "$1" "$existing" $access $content "$kibibytes" "$type" "${latencies[$device]:-0}"
}

login_manager() {
  busctl get-property org.freedesktop.login1 /org/freedesktop/login1 org.freedesktop.login1.Manager "$1" 2>/dev/null
}

# The rules are those of logind.conf(5).
logout_kills_processes() {
  local user only
  user=\"$(id -un)\"
  [[ -d /run/systemd/system && -n ${XDG_SESSION_ID:-} ]] && ((EUID != 0)) || return
  [[ $(login_manager KillExcludeUsers) != *"$user"* ]] || return
  only=$(login_manager KillOnlyUsers)
  [[ $only == *"$user"* || ($only == "as 0" && $(login_manager KillUserProcesses) == "b true") ]]
}

survey_servers() {
  local identity supervisor
  for identity in "$root"/servers/*/identity; do
    { cd "${identity%/*}" && is_running; } || continue
    if is_orphan && ! is_locked adopted; then
      supervisor=none
    elif grep -qF "/$(unit_name "${PWD##*/}")" "/proc/$(<pid)/cgroup"; then
      supervisor=unit
    else
      supervisor=script
    fi
    fact running "${PWD##*/}" $supervisor
  done
}

# The arguments are `systemd` or `script`, the release, the listen hosts with spaces between them, and directories.
do_survey() {
  local name address
  local -A latencies
  set +e
  fact clock "$(microseconds)"
  fact user "$(id -un)"
  for name in cut find flock gzip grep mktemp sed setsid sha256sum stat sync tail tar wc; do
    command -v $name >/dev/null || fact missing $name
  done
  survey_java
  fact open-files "$(ulimit -Hn)"
  [[ $1 != systemd ]] || fact systemd "$(unit_scope)"
  ! logout_kills_processes || fact logout-kills
  [[ ! -d $root/releases/$2 ]] || fact has-release
  for name in $3; do
    while read -r address _; do
      fact address "$name" "$address"
    done < <(timeout 5 getent ahosts "$name" 2>/dev/null)
  done
  sed -n 's/^ *[0-9]*: \([0-9A-F]*\):\([0-9A-F]*\) [0-9A-F:]* 0A .*/listener\t\1\t\2/p' /proc/net/tcp{,6} 2>/dev/null
  for name in "${@:4}"; do
    survey_directory "$name"
  done
  survey_servers
  fact clock "$(microseconds)"
}
