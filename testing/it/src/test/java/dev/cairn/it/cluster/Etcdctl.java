package dev.cairn.it.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;

/// Runs the installed `etcdctl` against one address.
///
/// @param address `host:port`
public record Etcdctl(String address) {
  /// Runs a command that must succeed and returns its output.
  public String run(String... arguments) {
    return runWithInput("", arguments);
  }

  /// Like [#run], with standard input.
  public String runWithInput(String input, String... arguments) {
    return Command.run(builder(arguments), input).checkedOutput();
  }

  /// Runs a command that must fail and returns its output.
  public String fail(String... arguments) {
    var command = Command.run(builder(arguments), "");
    assertThat(command.code()).as("%s", command).isNotZero();
    return command.output();
  }

  /// Starts a command that runs until it is closed.
  public ExternalProgram start(String... arguments) {
    return ExternalProgram.start(builder(arguments));
  }

  private ProcessBuilder builder(String... arguments) {
    var line = new ArrayList<>(List.of("etcdctl", "--endpoints=" + address));
    // A busy machine can exceed the defaults, 2 s and 5 s.
    line.addAll(List.of("--dial-timeout=25s", "--command-timeout=25s"));
    line.addAll(List.of(arguments));
    var builder = new ProcessBuilder(line);
    builder.environment().put("ETCDCTL_API", "3");
    return builder;
  }
}
