package dev.cairn.it.upgrade;

import static org.assertj.core.api.Assertions.assertThat;

import dev.cairn.base.format.FormatLevel;
import dev.cairn.it.cluster.ExternalProgram;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;

/// The jars of a release.
public final class ReleasedBuild {
  private static final Duration BUILD_TIMEOUT = Duration.ofMinutes(30);

  private final String commit;
  private final FormatLevel level;
  private final String property;
  private String classPath = "";

  public ReleasedBuild(String commit, FormatLevel level) {
    this.commit = commit;
    this.level = level;
    this.property = "cairn.released." + commit;
  }

  /// The highest format level that the release supports.
  FormatLevel level() {
    return level;
  }

  /// The class path of the built checkout that `-Dcairn.released.COMMIT` names. Without that
  /// property the release is built from git history, in `target`.
  public synchronized String classPath() {
    try {
      if (classPath.isEmpty()) {
        classPath = locate();
      }
      return classPath;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private String locate() throws IOException {
    var named = System.getProperty(property, "");
    var lib = (named.isEmpty() ? build() : Path.of(named)).resolve("cli/target/cairn/lib");
    assertThat(lib).as("the jars of %s; run ./cairn build in its checkout", commit).isDirectory();
    return lib.toAbsolutePath().resolve("*").toString();
  }

  private Path build() throws IOException {
    var checkout = Files.createDirectories(Path.of("target", "release-" + commit)).toAbsolutePath();
    var archive = checkout + ".tar";
    run(Path.of("../.."), "git", "archive", "--output", archive, commit);
    // The files get the commit's time, so the launcher reuses an earlier build.
    run(checkout, "tar", "-xf", archive);
    run(checkout, checkout.resolve("cairn").toString(), "build");
    return checkout;
  }

  private void run(Path directory, String... command) {
    var builder = new ProcessBuilder(command).directory(directory.toFile());
    builder.environment().put("JAVA_HOME", System.getProperty("java.home"));
    try (var program = ExternalProgram.start(builder)) {
      assertThat(program.awaitExit(BUILD_TIMEOUT))
          .as(
              "%s (needs the full git history and mvn; or name a built checkout with -D%s=DIR):%n%s",
              String.join(" ", command), property, program.output())
          .isZero();
    }
  }
}
