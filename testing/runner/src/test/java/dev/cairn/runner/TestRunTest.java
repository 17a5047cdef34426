package dev.cairn.runner;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.stream.IntStream;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Runs the runner on a checkout with one small module.
@Tag("full")
final class TestRunTest {
  private static final String CLASS_PATH = System.getProperty("java.class.path");

  @TempDir private Path checkout;
  private final ByteArrayOutputStream output = new ByteArrayOutputStream();

  @BeforeEach
  void createModule() throws IOException {
    write("pom.xml", "<module>a/b</module>\n<module>a/unbuilt</module>");
    write("build/errorprone.options", Files.readString(Path.of("../../build/errorprone.options")));
    write("a/b/target/test-classpath.txt", CLASS_PATH);
    write(
        "a/b/target/test.properties",
        """
        seed=1
        runner.jvm-options=-XX:TieredStopAtLevel=1 -XX:+UseSerialGC
        runner.unit-tags=!full
        runner.it-tags=smoke
        runner.release=25
        runner.test-release=25
        runner.errorprone-options=
        """);
  }

  private Path write(String name, String text) throws IOException {
    var file = checkout.resolve(name);
    Files.createDirectories(file.getParent());
    return Files.writeString(file, text);
  }

  private void compileTest(String name, String body) throws IOException {
    var text = "package p; import org.junit.jupiter.api.*; class " + name + " {" + body + "}";
    var source = write("sources/" + name + ".java", text).toString();
    var classes = checkout.resolve("a/b/target/test-classes").toString();
    var javac = ToolProvider.getSystemJavaCompiler();
    assertThat(javac.run(null, null, null, "-cp", CLASS_PATH, "-d", classes, source)).isZero();
  }

  private Tier tier = Tier.DEFAULT;

  private boolean run(Duration buildTime, String... arguments)
      throws ExecutionException, IOException, InterruptedException {
    var options = RunOptions.parse(List.of(arguments));
    var out = new PrintStream(output, true, UTF_8);
    return new TestRun(checkout, tier, options, out).run(buildTime);
  }

  private boolean run(String... arguments)
      throws ExecutionException, IOException, InterruptedException {
    return run(Duration.ZERO, arguments);
  }

  private String output() {
    return output.toString(UTF_8);
  }

  @Test
  void theTagsSelectTheTestsAndAnOverlongRunOnlyWarns()
      throws ExecutionException, IOException, InterruptedException {
    compileTest(
        "UnitTest",
        """
        @Test void reports(TestReporter r) { r.publishEntry("seed", System.getProperty("seed")); }
        @Test void skips() { Assumptions.abort("no etcd"); }
        @Test @Tag("full") void slow() { Assertions.fail(); }
        """);
    compileTest(
        "SomeIT", "@Test @Tag(\"smoke\") void a() {} @Test void b() { Assertions.fail(); }");

    assertThat(run(Duration.ofMinutes(13), "-Dseed=7", "-Dtest.jobs=1")).as(output()).isTrue();

    assertThat(output())
        .containsSubsequence("seed: 7", "Slowest classes", "p.UnitTest", "Phases", "integration")
        .contains("over this tier's budget of 12 minutes")
        .endsWith("2 passed, 0 failed, 1 skipped\n");
    assertThat(checkout.resolve("target/test-run/skipped.txt"))
        .hasContent("p.UnitTest skips(): no etcd");
  }

  @Test
  void everyKindOfFailureFailsTheRunAndTheOtherClassesStillRun()
      throws ExecutionException, IOException, InterruptedException {
    compileTest("ACrashTest", "@Test void a() { System.err.println(\"bye\"); System.exit(0); }");
    compileTest("BAssertTest", "@Test void b() { System.err.println(\"hint\"); assert false; }");
    compileTest(
        "CSetUpTest", "@BeforeAll static void s() { Assertions.fail(); } @Test void c() {}");
    compileTest("DInvalidTest", "@Test private void d() {}");
    compileTest("EGoodTest", "@Test void e() {}");

    assertThat(run("-Dtest.jobs=1")).isFalse();

    assertThat(output())
        .containsSubsequence("p.ACrashTest", "the test JVM exited", "bye")
        .containsSubsequence("p.BAssertTest", "AssertionError", "hint")
        .contains("FAILED p.CSetUpTest", "FAILED p.DInvalidTest")
        .doesNotContain("budget")
        .endsWith("1 passed, 4 failed, 0 skipped\n");
  }

  @Test
  void aNamedTestRunsWhateverItsTier()
      throws ExecutionException, IOException, InterruptedException {
    compileTest(
        "SlowTest", "@Test @Tag(\"full\") void first() {} @Test void other() { assert false; }");
    compileTest("NotSoSlowTest", "@Test void first() { assert false; }");

    assertThat(run("-Dtest=None, Slow*#fir*+second")).as(output()).isTrue();
    assertThat(output()).endsWith("1 passed, 0 failed, 0 skipped\n");
  }

  @Test
  void aRunWithoutAnyTestFails() throws ExecutionException, IOException, InterruptedException {
    assertThat(run("-Dit.test=Missing")).isFalse();
    assertThat(output()).contains("no test matches");
  }

  @Test
  void aJvmThatCannotStartFailsItsClass()
      throws ExecutionException, IOException, InterruptedException {
    compileTest("GoodTest", "@Test void a() {}");
    var settings = checkout.resolve("a/b/target/test.properties");
    Files.writeString(settings, Files.readString(settings).replace("+UseSerialGC", "+NoSuchGC"));

    assertThat(run()).isFalse();
    assertThat(output()).contains("did not start", "NoSuchGC");
  }

  @Test
  void theLintReportsJavacErrorProneAndOutsideTestsNullAway()
      throws ExecutionException, IOException, InterruptedException {
    var header = "package p; @org.jspecify.annotations.NullMarked final class ";
    var nullDereference =
        " { int f(java.util.Map<String, String> m) { return m.get(\"\").length(); } }";
    write("a/b/src/test/java/p/Fake.java", header + "Fake" + nullDereference);
    assertThat(run("-DskipTests")).as(output()).isTrue();

    write("a/b/src/main/java/p/Null.java", header + "Null" + nullDereference);
    write("a/b/src/main/java/p/Raw.java", header + "Raw { void f(java.util.List list) {} }");
    write("a/b/src/test/java/p/Out.java", header + "Out { void f() { System.out.println(); } }");

    assertThat(run("-DskipTests")).isFalse();
    assertThat(output()).contains("[NullAway]", "[rawtypes]", "[SystemOut]");

    output.reset();
    assertThat(run()).isFalse();
    assertThat(output()).contains("[NullAway]").doesNotContain("[SystemOut]");
    tier = Tier.FULL;
    assertThat(run()).isFalse();
    assertThat(output()).contains("[SystemOut]");
  }

  @Test
  void theLintEnforcesTheSizeLimitsAndForbiddenImports()
      throws ExecutionException, IOException, InterruptedException {
    write("a/b/src/test/java/p/Big.java", sourceOfSize(700, 70, 7));
    assertThat(run("-DskipTests")).as(output()).isTrue();

    write("a/b/src/test/java/p/Big.java", sourceOfSize(701, 71, 8));
    write(
        "a/b/src/test/java/p/Imports.java",
        "package p; import java.util.*; import org.junit.jupiter.api.TestMethodOrder;");

    assertThat(run("-DskipTests")).isFalse();
    assertThat(output())
        .contains("701 lines in the file", "Big.java:2: error: 71 lines of code", "8 parameters")
        .contains("instead of java.util.*", "the order of methods");
  }

  private static String sourceOfSize(int fileLines, int methodLines, int parameters) {
    var list = IntStream.range(0, parameters).mapToObj(i -> "int p" + i).collect(joining(", "));
    var code =
        "package p; abstract class Big { int n; abstract void f(%s);\nvoid g() {\n// x\n\n%s}}\n"
            .formatted(list, "n++;\n".repeat(methodLines - 2));
    return code + "\n".repeat(fileLines - (int) code.lines().count());
  }

  @Test
  void invalidAndUnsupportedArgumentsAreRefused() {
    assertThatIllegalArgumentException()
        .isThrownBy(() -> run("-Dtest=*Test,!SlowTest"))
        .withMessageContaining("!SlowTest");
    assertThatIllegalArgumentException()
        .isThrownBy(() -> run("-Dgroups=full"))
        .withMessageContaining("-Dgroups is not supported");
    assertThatIllegalArgumentException()
        .isThrownBy(() -> run("-Dtest.jobs=0"))
        .withMessageContaining("-Dtest.jobs must be");
  }
}
