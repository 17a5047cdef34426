package dev.cairn.it.upgrade;

import static java.nio.file.StandardCopyOption.ATOMIC_MOVE;
import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.WRITE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.cairn.base.format.FormatLevel;
import dev.cairn.it.cluster.Command;
import dev.cairn.it.cluster.ExternalProgram;
import dev.cairn.it.cluster.Member;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;

/// The jars of a release. They are built from git history once per machine, and kept in
/// `cairn/releases/COMMIT` under `$XDG_CACHE_HOME` or `~/.cache`. `-Dcairn.released.COMMIT=DIR`
/// names a built checkout to use instead.
public enum ReleasedBuild {
  /// Only its operator runs, to create volumes and Pods without records.
  RELEASE_0_3("a6ffdb3b", FormatLevel.LEVEL_3),
  /// The oldest release that may run beside this one.
  PREVIOUS("f074bc1ef", FormatLevel.LEVEL_3);

  private static final Duration BUILD_TIMEOUT = Duration.ofMinutes(30);
  private static final String LIB = "apps/cli/target/cairn/lib";
  private static final Path REPOSITORY = Path.of("../..");

  private final String commit;
  private final int level;

  ReleasedBuild(String commit, FormatLevel level) {
    this.commit = commit;
    this.level = level.number();
  }

  /// The highest format level that the release supports.
  FormatLevel level() {
    return new FormatLevel(level);
  }

  /// The class path of its servers. Skips the test if the release must be built, and git or the
  /// history is missing.
  public synchronized String classPath() {
    var checkout = System.getProperty(property(), "");
    try {
      var jars = checkout.isEmpty() ? cachedJars() : Path.of(checkout, LIB);
      assertThat(jars)
          .as("the jars of %s; run ./cairn build in its checkout", commit)
          .isDirectory();
      return jars.toAbsolutePath().resolve("*").toString();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /// The directory appears only when it is complete. Other test JVMs wait for the lock.
  private Path cachedJars() throws IOException {
    var cache = Files.createDirectories(userCache().resolve("cairn/releases")).toAbsolutePath();
    var jars = cache.resolve(commit);
    try (var lockFile = FileChannel.open(cache.resolve(commit + ".lock"), CREATE, WRITE);
        var _ = lockFile.lock()) {
      if (!Files.isDirectory(jars)) {
        var checkout = cache.resolve(commit + ".build");
        build(checkout);
        Files.move(checkout.resolve(LIB), jars, ATOMIC_MOVE);
        Member.deleteTree(checkout);
      }
    }
    return jars;
  }

  private static Path userCache() {
    var named = System.getenv().getOrDefault("XDG_CACHE_HOME", "");
    return named.isEmpty() ? Path.of(System.getProperty("user.home"), ".cache") : Path.of(named);
  }

  private void build(Path checkout) throws IOException {
    assumeTrue(ExternalProgram.isInstalled("git"), "git is not installed");
    assumeTrue(
        Command.run("git cat-file -e " + commit).code() == 0,
        "the git history lacks %s; fetch it, or name a built checkout with -D%s=DIR"
            .formatted(commit, property()));
    // An interrupted build may have left files.
    Member.deleteTree(checkout);
    var archive = Files.createDirectory(checkout).resolve("source.tar").toString();
    run(REPOSITORY, "git", "archive", "--output", archive, commit);
    run(checkout, "tar", "-xf", archive);
    run(checkout, checkout.resolve("cairn").toString(), "build");
  }

  private String property() {
    return "cairn.released." + commit;
  }

  private static void run(Path directory, String... command) {
    var builder = new ProcessBuilder(command).directory(directory.toFile());
    builder.environment().put("JAVA_HOME", System.getProperty("java.home"));
    try (var program = ExternalProgram.start(builder)) {
      program.awaitSuccess(BUILD_TIMEOUT);
    }
  }
}
