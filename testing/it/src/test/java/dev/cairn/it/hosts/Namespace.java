package dev.cairn.it.hosts;

import dev.cairn.it.cluster.Command;
import dev.cairn.it.cluster.ExternalProgram;
import java.util.ArrayList;
import java.util.List;

/// A network namespace and a mount namespace, without a name.
///
/// A child process holds them until its input ends. So however this JVM exits, the kernel removes
/// them and their links, and there is nothing to clean up after a crash.
final class Namespace implements AutoCloseable {
  private final ExternalProgram holder;

  Namespace() {
    holder =
        ExternalProgram.start("unshare", "--net", "--mount", "sh", "-c", "echo ready; exec cat");
    holder.awaitOutput("ready\n");
  }

  /// The process id by which `ip` finds the namespace.
  long pid() {
    return holder.pid();
  }

  /// The command line that runs `line` in the namespace, in the same process.
  List<String> enter(List<String> line) {
    var all = new ArrayList<>(List.of("nsenter", "--target=" + pid(), "--net", "--mount", "--wd"));
    all.addAll(line);
    return all;
  }

  /// Runs a command, which must succeed, with this standard input.
  void run(List<String> line, String input) {
    Command.run(enter(line), input).assertSuccess();
  }

  /// Runs `ip` commands, one per line.
  void ip(String commands) {
    run(List.of("ip", "-batch", "-"), commands);
  }

  /// The namespace ends when the last program in it has exited too.
  @Override
  public void close() {
    holder.close();
  }
}
