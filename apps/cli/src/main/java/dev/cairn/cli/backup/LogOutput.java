package dev.cairn.cli.backup;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.cairn.base.config.DurationText;
import dev.cairn.base.tso.Timestamps;
import dev.cairn.cli.terminal.Console;
import dev.cairn.cli.terminal.Exit;
import dev.cairn.cli.terminal.TimeArgument;
import dev.cairn.rpc.placement.LogTaskState;
import dev.cairn.tools.io.PdHttpClient;
import java.time.Duration;
import java.time.ZoneId;
import java.util.List;
import java.util.Locale;
import kvproto.cairnpb.LogTaskInfo;
import picocli.CommandLine.Option;

/// The `--json` option of the `cairn log` commands, and what their outputs share.
final class LogOutput {

  @Option(names = "--json", description = "Print the result as JSON.")
  private boolean json;

  /// Prints `result` or `lines`, and returns the exit code for success.
  int show(Console console, ObjectNode result, List<String> lines) {
    if (json) {
      console.say(PdHttpClient.pretty(result));
    } else {
      lines.forEach(console::say);
    }
    return Exit.OK;
  }

  /// Prints the same, then `problem` unless it is empty, and returns the exit code.
  int show(Console console, ObjectNode result, List<String> lines, String problem) {
    show(console, result, lines);
    if (problem.isEmpty()) {
      return Exit.OK;
    }
    console.note("cairn: " + problem);
    return Exit.FAILED;
  }

  /// Prints warnings, and adds them to `result`.
  static void warn(Console console, ObjectNode result, List<String> warnings) {
    warnings.forEach(result.putArray("warnings")::add);
    warnings.forEach(warning -> console.note("warning: " + warning));
  }

  static ObjectNode object() {
    return JsonNodeFactory.instance.objectNode();
  }

  static ObjectNode toJson(LogTaskInfo task) {
    var result =
        object()
            .put("state", state(task))
            .put("name", task.getName())
            .put("storage", task.getStorageUrl())
            .put("encrypted", !task.getKeyFile().isEmpty())
            .put("flush_interval_seconds", task.getFlushIntervalMs() / 1000.0)
            .put("error", task.getError());
    putTime(result, "start", task.getStartTs());
    putTime(result, "checkpoint", task.getCheckpoint());
    return result;
  }

  static String state(LogTaskInfo task) {
    return LogTaskState.of(task, List.of());
  }

  /// Adds `name_ts` and `name_time`.
  static void putTime(ObjectNode result, String name, long tso) {
    result.put(name + "_ts", tso).put(name + "_time", Timestamps.toInstant(tso).toString());
  }

  static String time(long tso) {
    return new TimeArgument(tso, ZoneId.systemDefault()).describe();
  }

  /// The time from one timestamp to another, at least 0.
  static long millisBetween(long earlierTs, long laterTs) {
    return Math.max(0, Timestamps.physicalMillis(laterTs) - Timestamps.physicalMillis(earlierTs));
  }

  /// A duration to a tenth of a second, or to a second from one minute on.
  static String duration(long millis) {
    return millis < 60_000
        ? String.format(Locale.ROOT, "%.1fs", millis / 1000.0)
        : DurationText.of(Duration.ofSeconds(millis / 1000));
  }
}
