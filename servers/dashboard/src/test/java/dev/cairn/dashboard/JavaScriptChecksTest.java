package dev.cairn.dashboard;

import static java.util.concurrent.TimeUnit.MINUTES;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Runs the lint and the type check of `package.json` on a copy of the dashboard's JavaScript.
@Tag("full")
final class JavaScriptChecksTest {
  private static final String SOURCES = "src/main/resources/dev/cairn/dashboard/js";
  private static final String PLANTED = SOURCES + "/pages/planted.js";
  private static final List<String> COPIED =
      List.of(
          SOURCES,
          "src/test/types",
          ".npmrc",
          "eslint.config.js",
          "package.json",
          "package-lock.json",
          "tsconfig.json");

  @TempDir private static Path copy;

  private record Result(int exitCode, String output) {
    void assertSuccess() {
      assertThat(exitCode).as(output).isZero();
    }

    void assertFailure(String... findings) {
      assertThat(output).contains(findings);
      assertThat(exitCode).as(output).isNotZero();
    }
  }

  @BeforeAll
  static void install() throws IOException, InterruptedException {
    assumeTrue(
        Stream.of(System.getenv("PATH").split(File.pathSeparator, -1))
            .anyMatch(directory -> Files.isExecutable(Path.of(directory, "npm"))),
        "npm is not installed");
    for (var name : COPIED) {
      try (var files = Files.walk(Path.of(name))) {
        for (var file : files.filter(Files::isRegularFile).toList()) {
          Files.createDirectories(copy.resolve(file).getParent());
          Files.copy(file, copy.resolve(file));
        }
      }
    }
    run("npm", "ci", "--include=dev").assertSuccess();
  }

  @AfterEach
  void removeThePlantedFile() throws IOException {
    Files.deleteIfExists(copy.resolve(PLANTED));
  }

  @Test
  void theLintFindsNothing() throws IOException, InterruptedException {
    run("npm", "run", "lint").assertSuccess();
  }

  @Test
  void theTypeCheckFindsNothing() throws IOException, InterruptedException {
    run("npm", "run", "types").assertSuccess();
  }

  @Test
  void bothChecksFailOnPlantedErrors() throws IOException, InterruptedException {
    Files.writeString(
        copy.resolve(PLANTED),
        """
        import { duration } from "../format.js";
        const unused = duration("a minute");
        document.querySelector("p").append(undeclared);
        """);

    run("npm", "run", "lint").assertFailure("planted.js", "no-unused-vars");
    run("npm", "run", "types")
        .assertFailure(
            "planted.js",
            "'string' is not assignable to parameter of type 'number'",
            "possibly 'null'",
            "Cannot find name 'undeclared'");
  }

  private static Result run(String... command) throws IOException, InterruptedException {
    var log = copy.resolve("output.log");
    var process =
        new ProcessBuilder(command)
            .directory(copy.toFile())
            .redirectErrorStream(true)
            .redirectOutput(log.toFile())
            .start();
    try {
      assertThat(process.waitFor(10, MINUTES)).as("%s has ended", List.of(command)).isTrue();
      return new Result(process.exitValue(), Files.readString(log));
    } finally {
      process.descendants().forEach(ProcessHandle::destroyForcibly);
      process.destroyForcibly();
    }
  }
}
