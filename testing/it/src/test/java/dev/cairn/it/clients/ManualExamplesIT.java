package dev.cairn.it.clients;

import static dev.cairn.it.cluster.RealCluster.DEADLINE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.cairn.it.cluster.ClusterExtension;
import dev.cairn.it.cluster.ExternalProgram;
import dev.cairn.it.cluster.GoExamples;
import dev.cairn.it.cluster.RealCluster;
import java.io.File;
import java.io.IOException;
import java.net.URISyntaxException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Predicate;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.Logger;
import org.tikv.common.TiSession;

/// Runs the manual's programs for TiKV's clients as a user who copies them would.
final class ManualExamplesIT {
  private static final Path README = Path.of("../../README.md");
  private static final Path PAGE = Path.of("../../docs/develop/tikv-clients.md");

  @RegisterExtension static final ClusterExtension V1 = ClusterExtension.inProcess(1);

  @RegisterExtension
  static final ClusterExtension V2 =
      new ClusterExtension(RealCluster.withStores(1).apiV2().inProcess());

  @TempDir Path directory;

  /// The page's first code block in this language.
  private static String block(Path page, String language) throws IOException {
    var text = Files.readString(page);
    var fence = "```" + language + "\n";
    assertThat(text).contains(fence);
    int start = text.indexOf(fence) + fence.length();
    return text.substring(start, text.indexOf("```", start));
  }

  private Path copy(Path page, String language, String file, ClusterExtension cluster)
      throws IOException {
    var source = block(page, language).replace("127.0.0.1:2379", cluster.cluster().pdAddresses());
    return Files.writeString(directory.resolve(file), source);
  }

  /// Runs some of the README's Go commands, and returns the output of the last.
  private String runGoCommands(Predicate<String> isIncluded) throws IOException {
    var commands = block(README, "sh").lines().filter(isIncluded).toList();
    String output = "";
    for (var command : commands) {
      output = GoExamples.run(directory, List.of(command.split(" ")));
    }
    return output;
  }

  private static String get(ClusterExtension cluster, String api, String key) {
    return cluster.cluster().cairn(api, "get", key).checkedOutput().strip();
  }

  @Test
  void theReadmesGoProgramRunsOnApiV1AndFailsOnApiV2() throws IOException {
    copy(README, "go", "main.go", V1);
    assertThat(runGoCommands(_ -> true).lines()).contains("hello");
    assertThat(get(V1, "txn", "message")).isEqualTo("hello");

    var _ = GoExamples.run(directory, List.of("go", "build"));
    var program = directory.resolve("example").toString();
    try (var onV2 = ExternalProgram.start(program, V2.cluster().pdAddresses())) {
      assertThat(onV2.awaitExit(DEADLINE)).isEqualTo(1);
      assertThat(onV2.output()).contains("configure the client for API V2").doesNotContain("hello");
    }
  }

  /// Not in the full tier, because the result depends on the latest release of client-go.
  @Test
  @Tag("soak")
  void theReadmesGoProgramAlsoRunsWithTheVersionThatGoSelects() throws IOException {
    copy(README, "go", "main.go", V1);
    assertThat(runGoCommands(command -> !command.startsWith("go get")).lines()).contains("hello");
  }

  @Test
  void theReadmeHasTheShippedGoProgramAndItsVersion() throws IOException {
    assertThat(GoExamples.SOURCES.resolve("quickstart/main.go"))
        .content(UTF_8)
        .endsWith(block(README, "go"));
    var get = block(README, "sh").lines().filter(line -> line.startsWith("go get")).findAny();
    assertThat(GoExamples.SOURCES.resolve("go.mod"))
        .content(UTF_8)
        .contains(get.orElseThrow().replace("go get", "require").replace('@', ' '));
  }

  @Test
  void theGoProgramWritesToTheDefaultKeyspace() throws IOException {
    copy(PAGE, "go", "main.go", V2);
    var _ = runGoCommands(_ -> true);
    assertThat(get(V2, "txn", "language")).isEqualTo("Go");
  }

  @Test
  void theJavaProgramWritesToTheDefaultKeyspace() throws IOException, URISyntaxException {
    run(
        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
        "-XX:TieredStopAtLevel=1",
        "-cp",
        jarOf(TiSession.class) + File.pathSeparator + jarOf(Logger.class),
        copy(PAGE, "java", "Example.java", V2).toString());
    assertThat(get(V2, "raw", "language")).isEqualTo("Java");
  }

  private static Path jarOf(Class<?> type) throws URISyntaxException {
    return Path.of(type.getProtectionDomain().getCodeSource().getLocation().toURI());
  }

  @Test
  void thePythonProgramCommits() throws IOException {
    run(ProcessDriver.pythonInterpreter(), copy(PAGE, "python", "example.py", V1).toString());
    assertThat(get(V1, "txn", "language")).isEqualTo("Python");
  }

  private static void run(String... line) {
    try (var program = ExternalProgram.start(line)) {
      var _ = program.awaitSuccess(DEADLINE);
    }
  }
}
