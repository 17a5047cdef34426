package dev.cairn.runner.worker;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.stream.Stream;

/// Measures the processor time of this process together with the processes that it started.
public final class CpuTime {
  private static final Path STAT = Path.of("/proc/self/stat");

  /// The position of `cutime` after the command's name, in proc_pid_stat(5). `cstime` follows it.
  private static final int CHILDREN_USER_FIELD = 13;

  private static final long MILLIS_PER_TICK = 10;

  private CpuTime() {}

  /// The time so far. Processes that have exited count only on Linux.
  public static Duration total() throws IOException {
    var self = ProcessHandle.current();
    return Stream.concat(Stream.of(self), self.descendants())
        .flatMap(process -> process.info().totalCpuDuration().stream())
        .reduce(ofExitedChildren(), Duration::plus);
  }

  private static Duration ofExitedChildren() throws IOException {
    if (!Files.exists(STAT)) {
      return Duration.ZERO;
    }
    var line = Files.readString(STAT);
    var fields = line.substring(line.lastIndexOf(')') + 2).split(" ", -1);
    long ticks =
        Long.parseLong(fields[CHILDREN_USER_FIELD])
            + Long.parseLong(fields[CHILDREN_USER_FIELD + 1]);
    return Duration.ofMillis(ticks * MILLIS_PER_TICK);
  }
}
