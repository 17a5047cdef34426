package dev.cairn.cli.log;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.cairn.net.debug.ProcessLog;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.OffsetDateTime;
import java.time.format.DateTimeParseException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import kvproto.diagnosticspb.LogLevel;
import kvproto.diagnosticspb.LogMessage;

/// Reads a server's log back: from its files, or from the latest entries in memory if it goes to
/// standard error.
final class SearchableLog extends ProcessLog {
  private static final int KEPT_CHARACTERS_MAX = 2 << 20;

  /// What [LineLayout] puts before the thread's name.
  private static final Pattern HEAD = Pattern.compile("\\[([^]]{30})] \\[([A-Z]+)] ");

  private final String filename;
  private final Consumer<String> onLevel;
  private final Deque<String> kept = new ArrayDeque<>();
  private int keptCharacters;

  /// @param filename empty for standard error
  SearchableLog(String filename, Consumer<String> onLevel) {
    this.filename = filename;
    this.onLevel = onLevel;
  }

  synchronized void onWritten(String entry) {
    if (filename.isEmpty()) {
      kept.add(entry);
      keptCharacters += entry.length();
      while (keptCharacters > KEPT_CHARACTERS_MAX) {
        keptCharacters -= kept.remove().length();
      }
    }
  }

  private synchronized List<String> keptEntries() {
    return List.copyOf(kept);
  }

  @Override
  public String level() {
    return LogSetup.level();
  }

  @Override
  public void setLevel(String level) {
    onLevel.accept(level);
  }

  @Override
  public void read(long sinceMillis, Predicate<LogMessage> sink) throws IOException {
    boolean wantsMore = parse(keptEntries().stream().flatMap(String::lines), sink);
    for (var file : filesOldestFirst()) {
      // A file's time may be rounded down.
      if (wantsMore
          && Files.getLastModifiedTime(file).toInstant().plusSeconds(2).toEpochMilli()
              >= sinceMillis) {
        // Unlike Files.lines, this reader accepts a character that a crash has cut.
        try (var reader =
            new BufferedReader(new InputStreamReader(Files.newInputStream(file), UTF_8))) {
          wantsMore = parse(reader.lines(), sink);
        }
      }
    }
  }

  private List<Path> filesOldestFirst() {
    if (filename.isEmpty()) {
      return List.of();
    }
    return IntStream.iterate(0, index -> index + 1)
        .mapToObj(index -> Path.of(filename + (index == 0 ? "" : "." + index)))
        .takeWhile(Files::isRegularFile)
        .toList()
        .reversed();
  }

  /// A line without a head, as in a stack trace, has the time and level of the one before it.
  private static boolean parse(Stream<String> lines, Predicate<LogMessage> sink) {
    var message = LogMessage.newBuilder();
    return lines.allMatch(line -> {
      var head = HEAD.matcher(line);
      long millis = head.lookingAt() ? parseMillis(head.group(1)) : 0;
      if (millis != 0) {
        message.setTime(millis).setLevel(level(head.group(2)));
      }
      return sink.test(message.setMessage(millis == 0 ? line : line.substring(head.end())).build());
    });
  }

  private static long parseMillis(String time) {
    try {
      return OffsetDateTime.parse(time, LineLayout.TIME).toInstant().toEpochMilli();
    } catch (DateTimeParseException _) {
      return 0;
    }
  }

  private static LogLevel level(String name) {
    return switch (name) {
      case "DEBUG" -> LogLevel.Debug;
      case "INFO" -> LogLevel.Info;
      case "WARN" -> LogLevel.Warn;
      case "ERROR" -> LogLevel.Error;
      default -> LogLevel.UNKNOWN;
    };
  }
}
