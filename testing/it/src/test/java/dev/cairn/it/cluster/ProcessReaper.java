package dev.cairn.it.cluster;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.lang.ProcessBuilder.Redirect;
import java.util.Set;
import java.util.TreeSet;

/// Kills child processes when this JVM exits, even if the JVM is killed.
///
/// A shell reads the current list of live process ids, one list per line. However the JVM dies, the
/// shell's input reaches end of file, and it kills the processes in the last list.
final class ProcessReaper {
  private static final ProcessReaper INSTANCE = new ProcessReaper();
  private static final String SCRIPT =
      "trap '' INT TERM HUP; while read -r line; do pids=$line; done; "
          + "[ -z \"$pids\" ] || kill -9 $pids 2>/dev/null";

  private final Set<Long> alive = new TreeSet<>();
  private final OutputStream shellInput;

  private ProcessReaper() {
    try {
      var shell =
          new ProcessBuilder("/bin/sh", "-c", SCRIPT)
              .redirectOutput(Redirect.DISCARD)
              .redirectError(Redirect.DISCARD)
              .start();
      shellInput = shell.getOutputStream();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /// Watches a process until it exits. Its id must then leave the list: the system reuses it, also
  /// for threads, and killing a thread kills its process.
  static void watch(Process process) {
    INSTANCE.update(process, true);
    var _ = process.onExit().thenRun(() -> INSTANCE.update(process, false));
  }

  static boolean isWatching(Process process) {
    synchronized (INSTANCE) {
      return INSTANCE.alive.contains(process.pid());
    }
  }

  private synchronized void update(Process process, boolean running) {
    boolean changed = running ? alive.add(process.pid()) : alive.remove(process.pid());
    if (!changed) {
      return;
    }
    var line = new StringBuilder();
    alive.forEach(pid -> line.append(pid).append(' '));
    try {
      shellInput.write(line.append('\n').toString().getBytes(US_ASCII));
      shellInput.flush();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
