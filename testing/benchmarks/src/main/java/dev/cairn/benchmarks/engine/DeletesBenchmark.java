package dev.cairn.benchmarks.engine;

import static dev.cairn.benchmarks.harness.Commands.jvm;

import dev.cairn.benchmarks.harness.Workspace;
import dev.cairn.benchmarks.harness.WorkspaceBenchmark;
import java.io.IOException;
import java.util.List;
import java.util.regex.Pattern;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/// Runs [DeletePatterns] in a JVM of its own.
@Command(name = "deletes", description = "Reads of one engine during and after deletes.")
public final class DeletesBenchmark extends WorkspaceBenchmark {
  @Option(
      names = "--patterns",
      description = "A regular expression for the names of the patterns to run.")
  private Pattern patterns = Pattern.compile(".*");

  @Override
  protected void measure(Workspace workspace) throws IOException {
    var command = jvm(DeletePatterns.class, "");
    command.addAll(List.of(workspace.directory().toString(), patterns.pattern()));
    var output = workspace.run(command);
    if (output.isEmpty()) {
      throw new IOException("--patterns " + patterns + " matches the name of no pattern");
    }
    System.out.print(output);
  }
}
