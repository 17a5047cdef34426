# shellcheck shell=bash
# The commands of ./cairn that need the source code:
#   ./cairn test [--full | --soak | --tidb PATH] [MAVEN ARGUMENTS]   lint and one tier of tests (docs/internals/testing.md)
#   ./cairn format     formats the code
#   ./cairn build      compiles without lint or tests
#   ./cairn install    installs the client libraries in the local Maven repository
#   ./cairn release [--platform NAME]...   packages a release, which needs only Java and Bash
# ./cairn sources this file, and provides $home (the checkout), $out (the build's output), $jdk and die.
# It must run on bash 3.2, which macOS ships.

maven() {
  local mvn=mvn
  command -v mvn >/dev/null || mvn=$home/mvnw
  local options="--enable-native-access=ALL-UNNAMED --sun-misc-unsafe-memory-access=allow"
  # A build is too short for the optimizing JIT compiler to pay off.
  options+=" -XX:TieredStopAtLevel=1 -XX:ReservedCodeCacheSize=256m -XX:InitialRAMPercentage=10 -XX:MaxRAMPercentage=50"
  [[ "${MAVEN_OPTS:-} ${JAVA_TOOL_OPTIONS:-} ${JDK_JAVA_OPTIONS:-}" == *-XX:+Use*GC* ]] || options+=" -XX:+UseParallelGC"
  (cd "$home" && JAVA_HOME=$jdk MAVEN_OPTS="$options ${MAVEN_OPTS:-}" exec "$mvn" -B -ntp "$@")
}

run_tests() {
  local tier= tidb arguments=() selects_modules= quick= previous=
  while (($#)); do
    case $1 in
      --full | --soak)
        [[ -z $tier ]] || die "test takes one tier, but got $tier and $1"
        tier=$1
        arguments+=("-P${1#--}")
        ;;
      --tidb | --tidb=*)
        [[ -z $tier ]] || die "test takes one tier, but got $tier and --tidb"
        tier=--tidb
        if [[ $1 == *=* ]]; then tidb=${1#*=}; else tidb=${2:-}; shift; fi
        [[ -n $tidb ]] || die "--tidb needs the path of a tidb-server"
        [[ -f $tidb && -x $tidb ]] || die "--tidb $tidb is not an executable file; give the path of a tidb-server"
        [[ $tidb == /* ]] || tidb=$PWD/$tidb
        arguments+=(-Ptidb "-Dit.tidb=$tidb" -pl :cairn-it -am)
        selects_modules=1
        ;;
      -h | --help)
        echo "Usage: cairn test [--full | --soak | --tidb PATH] [MAVEN ARGUMENTS]
  (default)    Lint of the main code, unit tests, fixed simulator seeds and one real cluster.
  --full       The default tier, the lint of the tests, the remaining tests, more mutants and the dashboard's JavaScript checks.
  --soak       Fresh seeds, long runs and large loads.
  --tidb PATH  Only the SQL tests, with this tidb-server. They need sysbench, go-tpc and cc.
Examples of Maven arguments:
  -Dtest=LeaseTest,'*PageTest'   Only these tests, whatever their tier, and no lint.
  -pl :cairn-store -am           Only this module and those that it needs.
  -DskipTests                    Only the lint, of all code. -DskipITs and -DskipLint leave out other parts.
  -Dtest.jobs=N                  Run N test classes at once."
        return
        ;;
      *)
        [[ $1 != -Dquick ]] || quick=1
        # A list that only excludes modules keeps the runner.
        if [[ "$previous $1" =~ (^|\ )(-pl|--projects)[\ =]?([^\ =].*)$ && ,${BASH_REMATCH[3]} =~ ,[^\!-] ]]; then
          selects_modules=1
        fi
        previous=$1
        arguments+=("$1")
        ;;
    esac
    shift
  done
  # That profile compiles no tests.
  if [[ -n $quick ]]; then
    maven package "${arguments[@]}"
    return
  fi
  # The runner takes the modules that have this file for those of the build.
  rm -rf "$home"/*/*/target/test.properties "$home/target/test-run"
  maven package ${arguments:+"${arguments[@]}"} ${selects_modules:+-pl :cairn-runner} -DskipTests
  local runner=$home/testing/runner/target
  tier=${tier:---default}
  exec "$jdk/bin/java" "@$home/build/javac-access.options" -XX:+UseSerialGC -XX:+UseCompactObjectHeaders -XX:InitialRAMPercentage=12 -XX:NewRatio=1 -XX:MetaspaceSize=128m \
    -XX:FreqInlineSize=60 -XX:InlineSmallCode=600 -XX:MaxInlineLevel=6 -XX:+IgnoreUnrecognizedVMOptions -XX:+UseTransparentHugePages -Xlog:pagesize=off \
    -cp "$runner/classes:$(<"$runner/test-classpath.txt")" dev.cairn.runner.TestRun \
    "$home" "${tier#--}" "$SECONDS" ${arguments:+"${arguments[@]}"}
}

is_built() {
  [[ -f $out/built && -d $out/lib ]] || return 1
  local newer
  newer=$(cd "$home" && find pom.xml .mvn/* */*/pom.xml */*/src/main deploy/prometheus/alerts.yml -newer "$out/built" -print 2>/dev/null | head -n 1)
  [[ -z $newer ]]
}

# Compiles only: lint, static analysis and tests are left to ./cairn test.
build() {
  mkdir -p "$out"
  if command -v flock >/dev/null; then
    exec 9>"$out/lock"
    flock 9
    is_built && { exec 9>&-; return; }
  fi
  local log=$out/build.log line begun=$SECONDS progress='Building cairn-([a-z]+) .*\[([0-9]+/[0-9]+)\]'
  echo "cairn: building (the first time takes a minute or two, plus downloads)" >&2
  : >"$out/building"
  rm -rf "$out/built" "$out/lib" "$out"/*.aot "$out"/aot/[0-9]*
  if ! maven package -pl :cairn-cli -am -Dquick 2>&1 |
    tee "$log" | while IFS= read -r line; do
      if [[ $line =~ $progress ]]; then
        echo "  [${BASH_REMATCH[2]}] ${BASH_REMATCH[1]}" >&2
      fi
    done; then
    grep '^\[ERROR\]' "$log" | head -n 40 >&2 || tail -n 40 "$log" >&2
    die "the build failed (the full log is in $log)"
  fi
  mv "$out/building" "$out/built"
  echo "cairn: built in $((SECONDS - begun)) s" >&2
  exec 9>&-
}

# Prints the targets of the relative links in the Markdown files under the current directory.
linked_paths() {
  find . -name '*.md' -exec grep -oHE '\]\([[:alnum:]_./-]+[#)]' {} + | sed -E 's|[^/]*:\]\((.*).$|\1|'
}

# Copies what the pages in directory $1 link to, such as the examples, from the checkout into it.
pack_linked_files() {
  local path packed=$'\n' before=
  # A copied page may have links of its own.
  while [[ $packed != "$before" ]]; do
    before=$packed
    for path in $(cd "$1" && linked_paths); do
      [[ -f $1/$path || $packed == *$'\n'"$path"$'\n'* ]] && continue
      [[ -e $home/$path ]] || die "the documentation links to $path, which does not exist"
      packed+=$path$'\n'
      path=$(cd -P "$home/${path%/*}" && pwd)/${path##*/}
      tar -C "$home" --exclude target -cf - "${path#"$home"/}" | tar -C "$1" -xf -
    done
  done
}

project_version() {
  local line element='^<version>(.*)</version>'
  while read -r line; do
    [[ $line =~ $element ]] && { echo "${BASH_REMATCH[1]}"; return; }
  done <"$home/pom.xml"
  die "$home/pom.xml has no version"
}

# There are none for musl: zstd-jni, Netty and async-profiler have Linux libraries only for glibc.
platforms='linux-x86_64 linux-aarch64 macos-x86_64 macos-aarch64'

# Removes every native library from the jar of artifact $2 in directory $1, except the one whose path starts with $3.
keep_native_library() (
  cd "$1"
  local jars=("$2"-[0-9]*.jar) entries library
  [[ -f ${jars[0]} ]] || die "the build has no jar of $2"
  entries=$("$jdk/bin/jar" -tf "${jars[0]}")
  library=$(grep "^$3" <<<"$entries") || die "${jars[0]} does not contain $3, so the release would not run on its platform"
  {
    sed -E '/(\/|\.(so|dll|dylib|jnilib))$/d' <<<"$entries"
    echo "$library"
  } >entries
  mkdir unpacked
  cd unpacked
  "$jdk/bin/jar" -xf "../${jars[0]}" @../entries
  "$jdk/bin/jar" -cMf "../${jars[0]}" .
  cd ..
  rm -r unpacked entries
)

# Reduces the release in directory $1 to the native libraries of platform $2.
keep_platform() {
  local classifier rocksdb zstd profiler jar
  case $2 in
    linux-x86_64) classifier=linux-x86_64 rocksdb=linux64.so zstd=linux/amd64 profiler=linux-x64 ;;
    linux-aarch64) classifier='linux-aarch_?64' rocksdb=linux-aarch64.so zstd=linux/aarch64 profiler=linux-arm64 ;;
    macos-x86_64) classifier=osx-x86_64 rocksdb=osx-x86_64.jnilib zstd=darwin/x86_64 profiler=macos ;;
    macos-aarch64) classifier='osx-aarch_?64' rocksdb=osx-arm64.jnilib zstd=darwin/aarch64 profiler=macos ;;
  esac
  keep_native_library "$1/lib" rocksdbjni "librocksdbjni-$rocksdb"
  keep_native_library "$1/lib" zstd-jni "$zstd/libzstd-jni"
  keep_native_library "$1/lib" async-profiler "$profiler/libasyncProfiler"
  # Netty and Brotli have one jar per platform.
  for jar in "$1"/lib/*-{linux,osx,windows}-*.jar; do
    [[ ${jar##*/} =~ $classifier ]] || rm -f "$jar"
  done
  echo "$2" >"$1/PLATFORM"
}

# Writes the archive for platform $1, or the portable one if $1 is empty, and prints its path.
pack_release() {
  local name target=$home/apps/cli/target${1:+/$1}
  # `cairn cluster` reads the platform from the name of the archive's directory.
  name=cairn-$(project_version)${1:+-$1}
  # The Dockerfile expects one archive in a directory.
  rm -rf "${target:?}/$name" "$target"/cairn-*.tar.gz
  mkdir -p "$target/$name"
  cp -R "$out/lib" "$home/cairn" "$home/LICENSE" "$home"/{README,ARCHITECTURE,CONTRIBUTING,CHANGELOG,THIRD-PARTY}.md \
    "$home/docs" "$home/deploy" "$target/$name"
  [[ -z $1 ]] || keep_platform "$target/$name" "$1"
  pack_linked_files "$target/$name"
  cp "$home/cairn" "$target/$name/tikv-server"
  cp "$home/cairn" "$target/$name/pd-server"
  tar -C "$target" -czf "$target/$name.tar.gz" "$name"
  rm -rf "${target:?}/$name"
  echo "$target/$name.tar.gz"
}

release() {
  local platform wanted= choices="choose from ${platforms// /, } or all"
  while (($#)); do
    case $1 in
      --platform=*) platform=${1#*=} ;;
      --platform)
        (($# > 1)) || die "--platform needs a name; $choices"
        platform=$2
        shift
        ;;
      -h | --help)
        echo "Usage: cairn release [--platform NAME]...
  (default)        One archive for all platforms.
  --platform NAME  A smaller archive for one platform; $choices."
        return
        ;;
      *) die "release takes only --platform NAME, but got '$1'" ;;
    esac
    shift
    [[ $platform =~ ^(${platforms// /|}|all)$ ]] || die "unknown platform '$platform'; $choices"
    wanted+=" $platform "
  done
  is_built || build
  [[ -n $wanted ]] || pack_release ''
  for platform in $platforms; do
    if [[ $wanted == *" $platform "* || $wanted == *" all "* ]]; then
      pack_release "$platform"
    fi
  done
}

build_command() {
  local name=$1
  shift
  case $name in
    test) run_tests "$@" ;;
    format) maven -q spotless:apply "$@" ;;
    build) is_built || build ;;
    install) maven install -pl :cairn-client,:cairn-embedded,:cairn-spring-boot-starter -am -Dquick -Pdocs "$@" ;;
    release) release "$@" ;;
  esac
}
