package dev.cairn.it.clients;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.cairn.it.cluster.ExternalProgram;
import dev.cairn.it.cluster.GoExamples;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/// Drives a client in another process, which reads lines `ID NAME VALUE KEY...` and prints lines
/// `result ID RESULT`.
final class ProcessDriver extends ClientDriver {
  private static final Pattern RESULT = Pattern.compile("^result (\\d+) (.*)\n", Pattern.MULTILINE);
  private static final Path PYTHON =
      Path.of(
          System.getProperty(
              "it.tikv-python",
              System.getProperty("user.home") + "/.cache/cairn/tikv-venv/bin/python"));

  private final ExternalProgram program;

  private ProcessDriver(String... line) {
    program = ExternalProgram.start(line);
  }

  /// Builds the driver of client-go in `directory`, or skips the test.
  static void buildGo(Path directory) {
    GoExamples.build(Path.of("src/test/go/driver.go").toAbsolutePath().toString(), directory);
  }

  static ProcessDriver go(Path directory, String pd, boolean isApiV2) {
    return new ProcessDriver(directory.resolve("driver").toString(), pd, isApiV2 ? "V2" : "V1");
  }

  static ProcessDriver python(String pd) {
    return new ProcessDriver(pythonInterpreter(), "src/test/python/driver.py", pd);
  }

  /// A Python that has `tikv-client`, or skips the test.
  static String pythonInterpreter() {
    assumeTrue(
        Files.isExecutable(PYTHON),
        "needs src/test/python/requirements.txt in ~/.cache/cairn/tikv-venv or for -Dit.tikv-python");
    return PYTHON.toString();
  }

  @Override
  void start(int id, Call call) {
    program.send(
        "%d %s %s %s\n".formatted(id, call.name(), call.value(), String.join(" ", call.keys())));
  }

  @Override
  Map<Integer, String> results() {
    if (program.hasExited()) {
      throw program.failureWithLog("has exited");
    }
    return RESULT
        .matcher(program.output())
        .results()
        .collect(Collectors.toMap(it -> Integer.valueOf(it.group(1)), it -> it.group(2).strip()));
  }

  @Override
  public void close() {
    program.kill();
    program.close();
  }
}
