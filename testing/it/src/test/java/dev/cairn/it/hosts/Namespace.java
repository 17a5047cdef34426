package dev.cairn.it.hosts;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;

/// A network namespace and a mount namespace, without a name.
///
/// A child process holds them until its input ends. So however this JVM exits, the kernel removes
/// them and their links, and there is nothing to clean up after a crash.
final class Namespace implements AutoCloseable {
  private final Process holder;

  Namespace() {
    try {
      holder =
          new ProcessBuilder("unshare", "--net", "--mount", "sh", "-c", "echo ready; exec cat")
              .redirectErrorStream(true)
              .start();
      var firstLine = holder.inputReader().readLine();
      if (!"ready".equals(firstLine)) {
        throw new AssertionError("cannot create a namespace: " + firstLine);
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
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
    var _ = Command.run(enter(line), input).checkedOutput();
  }

  /// Runs `ip` commands, one per line.
  void ip(String commands) {
    run(List.of("ip", "-batch", "-"), commands);
  }

  /// The namespace ends when the last program in it has exited too.
  @Override
  public void close() {
    holder.destroyForcibly().onExit().join();
  }
}
