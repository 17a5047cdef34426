package dev.cairn.base.env;

import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A thread of this process and the processor time that it has used.
///
/// @param id the JVM's id of a Java thread, or the system's id of a native one
public record SystemThread(String name, long id, Duration cpuTime) {
  private static final Path TASKS = Path.of("/proc/self/task");

  /// Linux counts these times in hundredths of a second.
  private static final Duration TICK = Duration.ofMillis(10);

  /// Positions among the fields that follow the name in a `stat` file.
  private static final int USER_TIME_FIELD = 11;

  private static final int SYSTEM_TIME_FIELD = 12;

  /// The platform threads of the JVM.
  public static List<SystemThread> ofJvm() {
    var bean = ManagementFactory.getThreadMXBean();
    var threads = new ArrayList<SystemThread>();
    for (var info : bean.getThreadInfo(bean.getAllThreadIds())) {
      long nanos = info == null ? -1 : bean.getThreadCpuTime(info.getThreadId());
      if (info != null && nanos >= 0) {
        threads.add(
            new SystemThread(info.getThreadName(), info.getThreadId(), Duration.ofNanos(nanos)));
      }
    }
    return threads;
  }

  /// All threads as Linux knows them, with names cut to 15 bytes. Empty on other systems.
  public static List<SystemThread> ofSystem() {
    var threads = new ArrayList<SystemThread>();
    try (var tasks = Files.newDirectoryStream(TASKS)) {
      for (var task : tasks) {
        var thread = read(task);
        if (thread != null) {
          threads.add(thread);
        }
      }
    } catch (IOException | DirectoryIteratorException unavailable) {
      return List.of();
    }
    return threads;
  }

  /// Returns null if the thread has ended.
  private static @Nullable SystemThread read(Path task) {
    try {
      var stat = Files.readString(task.resolve("stat"), StandardCharsets.ISO_8859_1);
      return stat.isEmpty() ? null : parse(stat);
    } catch (IOException ended) {
      return null;
    }
  }

  /// Parses `ID (NAME) FIELDS`. The name may contain blanks and parentheses.
  static SystemThread parse(String stat) {
    int open = stat.indexOf('(');
    int close = stat.lastIndexOf(')');
    var fields = stat.substring(close + 2).split(" ", -1);
    long ticks =
        Long.parseLong(fields[USER_TIME_FIELD]) + Long.parseLong(fields[SYSTEM_TIME_FIELD]);
    return new SystemThread(
        stat.substring(open + 1, close),
        Long.parseLong(stat.substring(0, open - 1)),
        TICK.multipliedBy(ticks));
  }
}
