package dev.cairn.tools.tidb;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/// Finds the reason for an exit in TiDB's log.
final class TidbLog {
  private static final int TAIL_BYTES = 64 << 10;
  private static final int CAUSE_CHARS_MAX = 400;
  private static final String FATAL = "[FATAL] ";

  private TidbLog() {}

  /// The last fatal error or panic after offset `start`. If there is none and the program did not
  /// write TiDB's log format, its first line, which is usually a usage error. Otherwise empty.
  static String exitCause(Path log, long start) {
    var lines = tail(log, start);
    for (var line : lines.reversed()) {
      if (line.contains(FATAL)) {
        return shorten(line.substring(line.indexOf(FATAL) + FATAL.length()));
      }
      if (line.startsWith("panic: ")) {
        return shorten(line);
      }
    }
    boolean hasLogLines = lines.stream().anyMatch(line -> line.startsWith("["));
    return lines.isEmpty() || hasLogLines ? "" : shorten(lines.getFirst());
  }

  private static List<String> tail(Path log, long start) {
    try (var in = Files.newInputStream(log)) {
      in.skipNBytes(Math.max(start, Files.size(log) - TAIL_BYTES));
      return new String(in.readNBytes(TAIL_BYTES), StandardCharsets.UTF_8).lines().toList();
    } catch (IOException _) {
      return List.of();
    }
  }

  private static String shorten(String line) {
    int stack = line.indexOf(" [stack=");
    var text = (stack < 0 ? line : line.substring(0, stack)).replaceAll("\\p{Cntrl}", " ");
    return text.length() > CAUSE_CHARS_MAX ? text.substring(0, CAUSE_CHARS_MAX) + "..." : text;
  }
}
