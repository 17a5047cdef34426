package dev.cairn.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// The launcher `./cairn`, with a Java and a Maven that print their arguments.
@Tag("full")
final class LauncherTest {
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
  void installPassesItsArgumentsToMavenAndAlsoProvidesTheVersionOfTheFirstReleases()
      throws IOException, InterruptedException {
    javaHome("25");
    box.write("target/local-repository", box.path("a b").toString());
    var client = "a b/dev/cairn/cairn-client/";
    box.write(client + "1.2.3/cairn-client-1.2.3.pom", "<version>1.2.3</version> 1-2-3\n");
    box.write(client + "1.2.3/cairn-client-1.2.3.jar", "classes of 1.2.3");
    box.write(client + "0.1.0-SNAPSHOT/outdated.jar", "");

    assertThat(box.succeeds("cairn", "install", "-Dmaven.repo.local=a b"))
        .contains("\ninstall\n-pl\n:cairn-client,:cairn-embedded,:cairn-spring-boot-starter\n")
        .contains("\n-Dmaven.repo.local=a b\n");

    var old = box.path(client + "0.1.0-SNAPSHOT");
    assertThat(old.resolve("cairn-client-0.1.0-SNAPSHOT.pom"))
        .hasContent("<version>0.1.0-SNAPSHOT</version> 1-2-3");
    assertThat(old.resolve("cairn-client-0.1.0-SNAPSHOT.jar")).hasContent("classes of 1.2.3");
    assertThat(old.resolve("outdated.jar")).doesNotExist();
  }

  @Test
  void installFailsIfMavenInstalledNothing() throws IOException, InterruptedException {
    javaHome("25");
    box.write("target/local-repository", box.path("empty").toString());
    assertThat(box.fails("cairn", "install")).contains("Maven installed nothing");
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
  void aStoreKeepsTheProcessIdOfTheLauncher() throws IOException, InterruptedException {
    javaHome("25");
    box.script("25/bin/java", "echo $$");
    box.succeeds("cairn", "build");
    var ids = box.succeeds("-c", "echo $$; exec ./cairn store").lines().toList();
    assertThat(ids).hasSize(2).containsOnly(ids.getFirst());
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

  private void unpackRelease() throws IOException, InterruptedException {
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
}
