package dev.cairn.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import java.util.zip.ZipOutputStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// The launcher `./cairn`, with a Java and a Maven that print their arguments.
@Tag("full")
final class LauncherTest {
  private static final String LIB = "apps/cli/target/cairn/lib";
  private static final String PRINT_ARGUMENTS = "printf '%s\\n' \"$0\" \"$@\"";

  /// Passes the computation of a store's memory options to the real Java.
  private static final String RUN_STORE_JVM_OPTIONS =
      """
      if [[ $* == *.StoreJvmOptions* ]]; then
        while [[ $1 != *.StoreJvmOptions ]]; do shift; done
        exec '%s/bin/java' -XX:TieredStopAtLevel=1 -Xlog:disable -cp '%s' "$@"
      fi
      """
          .formatted(System.getProperty("java.home"), System.getProperty("java.class.path"));

  private ScriptSandbox box;

  @BeforeEach
  void install(@TempDir Path dir) throws IOException {
    box = new ScriptSandbox(dir);
    box.script(
        "cairn",
        ScriptSandbox.source("cairn")
            .replaceFirst("system_jdks=\\([^)]*\\)", "system_jdks=(/nowhere)"));
    box.write("build/commands.sh", ScriptSandbox.source("build/commands.sh"));
    box.script("tools/mvn", "mkdir -p apps/cli/target/cairn/lib; " + PRINT_ARGUMENTS);
    box.write("testing/runner/target/test-classpath.txt", "junit.jar");
    box.write("pom.xml", "<project>\n  <version>1.2.3</version>\n</project>\n");
  }

  private Path jdk(String version) throws IOException {
    box.script(version + "/bin/java", RUN_STORE_JVM_OPTIONS + PRINT_ARGUMENTS);
    box.script(version + "/bin/javac", "");
    box.write(version + "/release", "JAVA_VERSION=\"" + version + "\"\n");
    return box.path(version);
  }

  private void javaHome(String version) throws IOException {
    box.set("JAVA_HOME", jdk(version).toString());
  }

  @Test
  void itIsValidBash() throws IOException, InterruptedException {
    assertThat(box.succeeds("-n", Path.of("../..", "cairn").toAbsolutePath().toString())).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(strings = {"cairn", "build/commands.sh", "mvnw"})
  void noCommonConstructOfBash4IsUsed(String script) throws IOException {
    assertThat(ScriptSandbox.source(script))
        .doesNotContainPattern("\\$\\{\\w+(\\^|,|@|\\[-)")
        .doesNotContainPattern("(declare|local) -[Aglnu]")
        .doesNotContain("mapfile", "readarray", "coproc", "&>>", "|&", ";&", "[[ -v");
  }

  @Test
  void withoutAJdkItSaysSoInOneLine() throws IOException, InterruptedException {
    assertThat(box.fails("cairn"))
        .hasLineCount(1)
        .startsWith("cairn: needs a JDK 25 or newer and found none in JAVA_HOME");
  }

  @ParameterizedTest
  @ValueSource(strings = {"1.8.0_452", "17.0.1", "24"})
  void anOlderJdkIsRefused(String version) throws IOException, InterruptedException {
    javaHome(version);
    assertThat(box.fails("cairn", "--version")).startsWith("cairn: needs a JDK 25").hasLineCount(1);
  }

  @ParameterizedTest
  @ValueSource(strings = {"25", "25.0.1", "26-ea", "31.0.2"})
  void jdk25OrNewerIsUsed(String version) throws IOException, InterruptedException {
    javaHome(version);
    assertThat(box.succeeds("cairn")).contains(version + "/bin/java\n");
  }

  @Test
  void theJdkOnThePathIsUsedUnlessJavaHomeIsNewEnough() throws IOException, InterruptedException {
    Files.createSymbolicLink(box.path("tools/java"), jdk("26").resolve("bin/java"));
    javaHome("17");
    assertThat(box.succeeds("cairn")).contains("/26/bin/java\n");
    javaHome("25");
    assertThat(box.succeeds("cairn")).contains("/25/bin/java\n");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "usr/lib/jvm/temurin",
        "opt/homebrew/opt/openjdk/libexec/openjdk.jdk/Contents/Home"
      })
  void aJdkInASystemDirectoryIsFound(String directory) throws IOException, InterruptedException {
    box.script(
        "cairn",
        ScriptSandbox.source("cairn").replaceAll("([ ({,])/(usr|opt|Library|home)/", "$1$2/"));
    Files.createDirectories(box.path(directory).getParent());
    Files.move(jdk("25"), box.path(directory));
    assertThat(box.succeeds("cairn")).contains(box.path(directory) + "/bin/java\n");
  }

  @Test
  void aShimOnThePathIsAskedForItsJdk() throws IOException, InterruptedException {
    box.script("tools/java", "echo '    java.home = " + jdk("25") + "' >&2");
    assertThat(box.succeeds("cairn")).contains("/25/bin/java\n");
  }

  @Test
  void itWorksThroughASymbolicLink() throws IOException, InterruptedException {
    javaHome("25");
    Files.createSymbolicLink(box.path("tools/link"), Path.of("../cairn"));
    assertThat(box.succeeds("tools/link"))
        .contains(box.path("apps/cli/target/cairn/lib").toString());
  }

  @Test
  void withoutMavenTheWrapperRuns() throws IOException, InterruptedException {
    javaHome("25");
    Files.move(box.path("tools/mvn"), box.path("mvnw"));
    assertThat(box.succeeds("cairn", "test")).startsWith(box.path("mvnw") + "\n");
  }

  @Test
  void aTierSelectsItsProfileAndOtherArgumentsGoToMaven() throws IOException, InterruptedException {
    javaHome("25");
    assertThat(box.succeeds("cairn", "test"))
        .contains("package\n-DskipTests\n")
        .matches("(?s).*TestRun\n.*\ndefault\n\\d+\n");
    assertThat(box.succeeds("cairn", "test", "--soak")).contains("package\n-Psoak\n", "\nsoak\n");
    assertThat(box.succeeds("cairn", "test", "--full", "-Dtest=A, B*"))
        .contains("package\n-Pfull\n-Dtest=A, B*\n-DskipTests\n", "\nfull\n")
        .endsWith("\n-Dtest=A, B*\n");
    assertThat(box.fails("cairn", "test", "--full", "--soak")).contains("takes one tier");
  }

  @Test
  void theRunnerIsAddedOnlyToAListThatSelectsModules() throws IOException, InterruptedException {
    javaHome("25");
    assertThat(box.succeeds("cairn", "test", "-pl", "!:a,:b")).contains("\n:cairn-runner\n");
    assertThat(box.succeeds("cairn", "test", "--projects=:b")).contains("\n:cairn-runner\n");
    assertThat(box.succeeds("cairn", "test", "-pl", "!:a,-:b", "-Dc=d,e"))
        .doesNotContain(":cairn-runner");
  }

  /// The benchmarks are built like this.
  @Test
  void aQuickBuildStartsNoRunner() throws IOException, InterruptedException {
    javaHome("25");
    assertThat(box.succeeds("cairn", "test", "-Dquick")).endsWith("package\n-Dquick\n");
  }

  @Test
  void theTidbTierNeedsAnExecutableAndPassesItsPathToMaven()
      throws IOException, InterruptedException {
    javaHome("25");
    var executable = box.path("tools/mvn").toString();
    assertThat(box.succeeds("cairn", "test", "--tidb", executable, "-q"))
        .contains("package\n-Ptidb\n-Dit.tidb=" + executable + "\n-pl\n:cairn-it\n-am\n-q\n")
        .contains("\n-pl\n:cairn-runner\n");
    assertThat(box.fails("cairn", "test", "--tidb")).contains("needs the path of a tidb-server");
    assertThat(box.fails("cairn", "test", "--tidb=missing"))
        .contains("--tidb missing is not an executable file");
    assertThat(box.fails("cairn", "test", "--full", "--tidb", executable))
        .contains("takes one tier");
  }

  @Test
  void installPassesItsArgumentsToMaven() throws IOException, InterruptedException {
    javaHome("25");
    assertThat(box.succeeds("cairn", "install", "-Dmaven.repo.local=a b"))
        .contains("\ninstall\n-pl\n:cairn-client,:cairn-embedded,:cairn-spring-boot-starter\n")
        .contains("\n-Dmaven.repo.local=a b\n");
  }

  @Test
  void itBuildsOnlyAfterAChange() throws IOException, InterruptedException {
    javaHome("25");
    assertThat(box.succeeds("cairn", "build")).contains("built in");
    assertThat(box.succeeds("cairn", "build")).isEmpty();
    Files.setLastModifiedTime(box.path("apps/cli/target/cairn/built"), FileTime.fromMillis(0));
    assertThat(box.succeeds("cairn", "build")).contains("built in");
  }

  @Test
  void aFailureOfMavenFailsTheCommand() throws IOException, InterruptedException {
    javaHome("25");
    box.script("tools/mvn", "echo '[ERROR] the cause'; exit 1");
    assertThat(box.fails("cairn", "test")).contains("the cause");
    assertThat(box.fails("cairn", "playground")).contains("the cause", "the build failed");
  }

  @Test
  void onlyAStoreThatReadsItsConfigurationNeedsASecondJvm()
      throws IOException, InterruptedException {
    javaHome("25");
    box.script("25/bin/java", "[[ $* != *StoreJvmOptions* ]]");
    box.succeeds("-c", "./cairn raw && ./cairn pd && ./cairn store --help && ./cairn store -V");
    assertThat(box.fails("cairn", "store")).contains("could not compute the store's memory");
  }

  @Test
  void theJvmGetsAUtf8Locale() throws IOException, InterruptedException {
    javaHome("25");
    box.script("25/bin/java", "echo $LC_ALL");
    box.succeeds("cairn", "build");
    box.set("LC_ALL", "C");
    assertThat(box.succeeds("cairn", "raw").lines()).containsExactly("C.UTF-8");
  }

  @Test
  void aStoreKeepsTheProcessIdOfTheLauncher() throws IOException, InterruptedException {
    javaHome("25");
    box.script("25/bin/java", "echo $$");
    box.succeeds("cairn", "build");
    var ids = box.succeeds("-c", "echo $$; exec ./cairn store").lines().toList();
    assertThat(ids).hasSize(2).containsOnly(ids.getFirst());
  }

  @ParameterizedTest
  @ValueSource(strings = {"store", "pd", "sim", "cluster", "restore"})
  void theDebugFlagChangesNoJvmOption(String command) throws IOException, InterruptedException {
    javaHome("25");
    box.set("CAIRN_AOT", "off");
    box.succeeds("cairn", "build");
    var plain = box.succeeds("cairn", command);
    for (var flag : List.of("--debug", "--debug=true")) {
      assertThat(box.succeeds("cairn", flag, command))
          .isEqualTo(plain.replace(".Main\n", ".Main\n" + flag + "\n"));
    }
  }

  @Test
  void serversInlineLessOnlyOnFewCores() throws IOException, InterruptedException {
    javaHome("25");
    box.script("tools/nproc", "echo 4");
    assertThat(box.succeeds("cairn", "store")).contains("\n-XX:MaxInlineLevel=6\n");
    assertThat(box.succeeds("cairn", "bench")).doesNotContain("Inline");
    box.script("tools/nproc", "echo 8");
    assertThat(box.succeeds("cairn", "store")).doesNotContain("Inline");
  }

  @Test
  void optionsAndArgumentsReachJavaOneByOne() throws IOException, InterruptedException {
    javaHome("25");
    box.set("CAIRN_JAVA_OPTS", "-Da=1 -Db=2");
    box.set("CAIRN_CLASS_PATH", "my checks.jar");
    assertThat(box.succeeds("cairn", "raw", "put", "a *", ""))
        .contains("\n-Da=1\n-Db=2\n")
        .endsWith(":my checks.jar\ndev.cairn.cli.Main\nraw\nput\na *\n\n");
  }

  private void useTheRealStore() throws IOException, InterruptedException {
    box.set("JAVA_HOME", System.getProperty("java.home"));
    box.set("CAIRN_CLASS_PATH", System.getProperty("java.class.path"));
    box.set("CAIRN_JAVA_OPTS", "-XX:TieredStopAtLevel=1 -XX:+PrintCommandLineFlags");
    box.succeeds("cairn", "build");
  }

  @Test
  void aMemoryLimitInSingleQuotesSizesTheStore() throws IOException, InterruptedException {
    useTheRealStore();
    // This prints to standard output, where it must not be taken for a memory option.
    box.set("JDK_JAVA_OPTIONS", "--show-version");
    box.write("store.toml", "memory-usage-limit = '2GiB'\n");
    assertThat(box.succeeds("cairn", "store", "-C", "store.toml", "--config-check"))
        .contains("-XX:MaxHeapSize=" + (768 << 20), "config check successful");
  }

  @Test
  void theStoreItselfReportsAnInvalidMemoryLimit() throws IOException, InterruptedException {
    useTheRealStore();
    box.write("store.toml", "memory-usage-limit = 'much'\n");
    assertThat(box.succeeds("-c", "./cairn store -C store.toml --config-check; echo exit $?"))
        .containsOnlyOnce("store.toml:1: 'memory-usage-limit' expects a size")
        .endsWith("exit 1\n");
  }

  private void writeReleaseFiles() throws IOException {
    javaHome("25");
    for (var file :
        List.of(
            "LICENSE",
            "README.md",
            "ARCHITECTURE.md",
            "CONTRIBUTING.md",
            "CHANGELOG.md",
            "THIRD-PARTY.md",
            "docs/page",
            "deploy/unit")) {
      box.write(file, "");
    }
  }

  private void unpackRelease() throws IOException, InterruptedException {
    writeReleaseFiles();
    box.succeeds("-c", "tar -xzf \"$(./cairn release)\"");
  }

  @Test
  void aReleaseHasUpstreamsEntryPoints() throws IOException, InterruptedException {
    unpackRelease();
    assertThat(box.succeeds("-c", "cairn-1.2.3/pd-server --name 'a b' ''"))
        .endsWith("Main\npd\n--name\na b\n\n");
    assertThat(box.succeeds("cairn-1.2.3/tikv-server")).endsWith("Main\nstore\n");
    Files.createSymbolicLink(box.path("tools/kv"), Path.of("../cairn-1.2.3/tikv-server"));
    Files.createSymbolicLink(box.path("link"), box.path("tools/kv"));
    box.write("store.toml", "memory-usage-limit = \"2GiB\"\n");
    assertThat(box.succeeds("link", "--config", "store.toml"))
        .contains("/cairn-1.2.3/lib/", "\n-Xmx768m\n")
        .endsWith("Main\nstore\n--config\nstore.toml\n");
  }

  @ParameterizedTest
  @CsvSource({
    "512MiB, CAIRN_JAVA_OPTS, '', Serial",
    "2GiB, CAIRN_JAVA_OPTS, '', Serial",
    "1TiB, CAIRN_JAVA_OPTS, -Dkey=value, Shenandoah|The Z",
    "3GiB, CAIRN_JAVA_OPTS, -Xmx500m -Xmn100m, Shenandoah|The Z",
    "6GiB, CAIRN_JAVA_OPTS, @options.txt, Serial",
    "2GiB, CAIRN_JAVA_OPTS, @options.txt, Serial",
    "2GiB, CAIRN_JAVA_OPTS, -Xmx100m, Serial",
    "2GiB, _JAVA_OPTIONS, -XX:MaxHeapSize=100m, Serial",
    "2GiB, CAIRN_JAVA_OPTS, -XX:+UseParallelGC -Xmx100m, Parallel",
    "6GiB, JAVA_TOOL_OPTIONS, -XX:+UseG1GC, G1"
  })
  void aStoresCollectorOptionsNeverConflictWithTheUsers(
      String limit, String variable, String options, String collector)
      throws IOException, InterruptedException {
    javaHome("25");
    // The real Java takes the options up to the class path, and reports its collector.
    box.script(
        "25/bin/java",
        RUN_STORE_JVM_OPTIONS
            + """
            options=()
            while [[ $1 != -cp && $1 != -version ]]; do options+=("$1"); shift; done
            exec '%s/bin/java' "${options[@]}" -Xlog:gc --version 2>&1
            """
                .formatted(System.getProperty("java.home")));
    box.write("options.txt", "-XX:+UseSerialGC -Xmx100m");
    box.set("CAIRN_AOT", "off");
    box.set(variable, options);
    assertThat(box.succeeds("cairn", "store", "--set", "memory-usage-limit=" + limit))
        .containsPattern("Using (" + collector + ")")
        .doesNotContainPattern("\\[warning\\]\\[gc");
  }

  @ParameterizedTest
  @CsvSource({"Epsilon, Shenandoah", "Shenandoah, Z", "Shenandoah|Z, Serial"})
  void serversGetTheBestCollectorThatTheJdkHas(String missing, String chosen)
      throws IOException, InterruptedException {
    javaHome("25");
    box.set("CAIRN_AOT", "off");
    box.script(
        "25/bin/java",
        RUN_STORE_JVM_OPTIONS
            + "[[ ! $* =~ Use(%s)GC ]] || exit 1\n".formatted(missing)
            + PRINT_ARGUMENTS);
    for (var command : List.of("./cairn pd", "./cairn store --set memory-usage-limit=8GiB")) {
      var options = box.succeeds("-c", command).lines().toList();
      assertThat(options)
          .contains("-XX:+PerfDisableSharedMem")
          .filteredOn(option -> option.matches("-XX:.Use\\w+GC"))
          .containsExactly("-XX:+Use" + chosen + "GC");
    }
  }

  @ParameterizedTest
  @CsvSource({"32, 1GiB, 2", "32, 64GiB, 32", "4, 64GiB, 4"})
  void mallocArenasGrowWithCoresAndMemory(int cores, String limit, int arenas)
      throws IOException, InterruptedException {
    javaHome("25");
    box.set("CAIRN_AOT", "off");
    box.script("machine/nproc", "echo " + cores);
    box.script("25/bin/java", RUN_STORE_JVM_OPTIONS + "echo arenas=$MALLOC_ARENA_MAX.");
    var command =
        "MALLOC_ARENA_MAX= PATH=$PWD/machine:$PATH ./cairn store --set memory-usage-limit=";
    assertThat(box.succeeds("-c", command + limit)).contains("arenas=" + arenas + ".");
  }

  @Test
  void aReleaseRunsWithoutACompiler() throws IOException, InterruptedException {
    unpackRelease();
    Files.delete(box.path("25/bin/javac"));
    assertThat(box.succeeds("cairn-1.2.3/cairn", "pd")).contains("/cairn-1.2.3/lib/");
    assertThat(box.fails("cairn-1.2.3/cairn", "test")).contains("needs the source code");
  }

  @Test
  void aReleaseHasWhatItsPagesLinkTo() throws IOException, InterruptedException {
    box.write("docs/a.md", "[a](../examples/go), [b](#here), [c](https://example.org/c)");
    box.write("examples/go/README.md", "[d](../../notes.md#part) [e](../../pom.xml)");
    box.write("examples/go/target/output", "");
    box.write("notes.md", "");
    unpackRelease();
    for (var file :
        List.of("CHANGELOG.md", "THIRD-PARTY.md", "examples/go/README.md", "notes.md")) {
      assertThat(box.path("cairn-1.2.3/" + file)).exists();
    }
    assertThat(box.path("cairn-1.2.3/examples/go/target")).doesNotExist();
    assertThat(box.succeeds("cairn-1.2.3/cairn")).contains("/cairn-1.2.3/lib/");

    box.write("notes.md", "[f](missing.md)");
    assertThat(box.fails("cairn", "release")).contains("links to ./missing.md, which does not");
  }

  private static boolean isNative(String entry) {
    return entry.matches(".*\\.(so|dll|dylib|jnilib)");
  }

  /// The files of a jar, except its module descriptor, of which the jar tool rejects an empty copy.
  private static List<String> entries(Path jar) throws IOException {
    try (var zip = new ZipFile(jar.toFile())) {

      return zip.stream()
          .map(ZipEntry::getName)
          .filter(name -> !name.endsWith("/") && !name.endsWith("module-info.class"))
          .toList();
    }
  }

  /// Builds with a copy of each jar on the class path that has native libraries. A copy has the
  /// entries that `isKept` accepts, without their contents.
  private void buildWithNativeLibraries(Predicate<String> isKept)
      throws IOException, InterruptedException {
    writeReleaseFiles();
    box.script("25/bin/jar", "exec '%s/bin/jar' \"$@\"".formatted(System.getProperty("java.home")));
    box.succeeds("cairn", "build");
    for (var element : System.getProperty("java.class.path").split(":", -1)) {
      var jar = Path.of(element);
      if (element.endsWith(".jar") && entries(jar).stream().anyMatch(LauncherTest::isNative)) {
        var copy = box.path(LIB).resolve(jar.getFileName());
        try (var zip = new ZipOutputStream(Files.newOutputStream(copy))) {
          for (var entry : entries(jar).stream().filter(isKept).toList()) {
            zip.putNextEntry(new ZipEntry(entry));
          }
        }
      }
    }
  }

  private List<String> entriesOfJarsIn(String directory) throws IOException {
    var all = new ArrayList<String>();
    try (var jars = Files.newDirectoryStream(box.path(directory))) {
      for (var jar : jars) {
        all.addAll(entries(jar));
      }
    }
    return all;
  }

  @ParameterizedTest
  @CsvSource({
    "linux-x86_64, so, linux64|amd64|x64|x86_64",
    "macos-aarch64, dylib|jnilib, aarch_?64|arm64"
  })
  void aPlatformsReleaseHasAllClassesAndOnlyItsNativeLibraries(
      String platform, String suffix, String processor) throws IOException, InterruptedException {
    buildWithNativeLibraries(_ -> true);
    box.succeeds("-c", "tar -xzf \"$(./cairn release --platform %s)\"".formatted(platform));

    var kept = entriesOfJarsIn("cairn-1.2.3-" + platform + "/lib");
    var own = ".*(%s).*\\.(%s)|macos/libasyncProfiler.so".formatted(processor, suffix);
    assertThat(kept).filteredOn(LauncherTest::isNative).allMatch(entry -> entry.matches(own));
    for (var library : List.of("rocksdbjni", "zstd-jni", "asyncProfiler", "netty_tcnative")) {
      assertThat(kept).filteredOn(entry -> isNative(entry) && entry.contains(library)).hasSize(1);
    }
    // Brotli's jar for one platform also has a class, which loads its library.
    var classes =
        entriesOfJarsIn(LIB).stream()
            .filter(entry -> entry.endsWith(".class") && !entry.contains("brotli4j"));
    assertThat(kept).containsAll(classes.toList());
  }

  @Tag("soak")
  @ParameterizedTest
  @CsvSource({"linux-aarch64, so, aarch_?64|arm64", "macos-x86_64, dylib|jnilib, x86_64"})
  void theOtherPlatformsAlsoGetOnlyTheirNativeLibraries(
      String platform, String suffix, String processor) throws IOException, InterruptedException {
    aPlatformsReleaseHasAllClassesAndOnlyItsNativeLibraries(platform, suffix, processor);
  }

  /// The Dockerfile adds every archive of a directory.
  @Test
  void eachArchiveIsAloneInItsDirectory() throws IOException, InterruptedException {
    buildWithNativeLibraries(LauncherTest::isNative);
    var portable = box.path("apps/cli/target/cairn-1.2.3.tar.gz");
    assertThat(box.succeeds("cairn", "release")).isEqualTo(portable + "\n");

    var archives =
        box.succeeds("cairn", "release", "--platform=linux-x86_64", "--platform", "all").lines();

    assertThat(archives)
        .containsExactlyElementsOf(
            Stream.of("linux-x86_64", "linux-aarch64", "macos-x86_64", "macos-aarch64")
                .map(name ->
                    box.path("apps/cli/target/" + name + "/cairn-1.2.3-" + name + ".tar.gz")
                        .toString())
                .toList());
    assertThat(box.succeeds("-c", "echo apps/cli/target/cairn-*"))
        .isEqualTo("apps/cli/target/cairn-1.2.3.tar.gz\n");
  }

  @Test
  void anUnknownPlatformIsRefusedBeforeTheBuild() throws IOException, InterruptedException {
    javaHome("25");
    assertThat(box.fails("cairn", "release", "--platform", "all", "--platform", "windows"))
        .isEqualTo(
            "cairn: unknown platform 'windows'; choose from linux-x86_64, linux-aarch64, macos-x86_64, macos-aarch64 or all\n");
    assertThat(box.fails("cairn", "release", "--platform=")).contains("unknown platform ''");
    assertThat(box.fails("cairn", "release", "--platform")).contains("needs a name");
    assertThat(box.fails("cairn", "release", "linux-x86_64")).contains("takes only --platform");
  }

  @Test
  void aPlatformWithoutRocksDbsLibraryGetsNoArchive() throws IOException, InterruptedException {
    buildWithNativeLibraries(entry -> !entry.equals("librocksdbjni-linux64.so"));
    assertThat(box.fails("cairn", "release", "--platform", "linux-x86_64"))
        .contains("does not contain librocksdbjni-linux64.so");
    assertThat(box.path("apps/cli/target/linux-x86_64")).isDirectoryNotContaining("glob:**.tar.gz");
  }

  @Test
  void aPlatformsReleaseStartsOnlyWithAJavaForThatPlatform()
      throws IOException, InterruptedException {
    buildWithNativeLibraries(LauncherTest::isNative);
    box.succeeds("-c", "tar -xzf \"$(./cairn release --platform linux-aarch64)\"");
    var launcher = "cairn-1.2.3-linux-aarch64/pd-server";
    var release = "JAVA_VERSION=\"25\"\nLIBC=\"%s\"\nOS_ARCH=\"%s\"\nOS_NAME=\"%s\"\n";

    box.write("25/release", release.formatted("gnu", "aarch64", "Linux"));
    assertThat(box.succeeds(launcher)).endsWith("Main\npd\n").doesNotContain("uname");
    box.write("25/release", release.formatted("gnu", "x86_64", "Linux"));
    assertThat(box.fails(launcher))
        .hasLineCount(1)
        .contains("release is for linux-aarch64,", "is for linux-x86_64;");
    box.write("25/release", release.formatted("musl", "aarch64", "Linux"));
    assertThat(box.fails(launcher)).contains("is for linux-aarch64-musl;");

    box.write("25/release", "JAVA_VERSION=\"25\"\n");
    box.script("tools/uname", "[[ $1 == -s ]] && echo Darwin || echo arm64");
    assertThat(box.fails(launcher)).contains("is for macos-aarch64;");
  }
}
