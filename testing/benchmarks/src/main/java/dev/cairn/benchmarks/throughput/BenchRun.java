package dev.cairn.benchmarks.compare;

import static dev.cairn.benchmarks.compare.Processes.command;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;

/// One run of `cairn bench raw` with only puts or only gets.
record BenchRun(JsonNode report, Usage usage) {
  static final int KEY_BYTES = 16;

  static BenchRun of(
      Settings settings, Processes processes, int warmUpSeconds, int seconds, String flags)
      throws IOException, InterruptedException {
    var arguments =
        "bench raw --json --quiet --no-load --key-size %d --warm-up %ds --duration %ds %s"
            .formatted(KEY_BYTES, warmUpSeconds, seconds, flags);
    var usage = new Usage();
    var output = processes.measure(command(settings.cairn(), arguments), usage);
    int start = output.indexOf("{\"");
    if (start < 0) {
      throw new IOException("cairn " + arguments + " printed no result:\n" + output);
    }
    return new BenchRun(new ObjectMapper().readTree(output.substring(start)), usage);
  }

  private JsonNode figures() {
    return report.required(report.required("get_percent").asInt() == 100 ? "get" : "put");
  }

  /// Successful operations only.
  double perSecond() {
    return figures().required("per_second").asDouble();
  }

  double offeredPerSecond() {
    return report.required("offered_per_second").asDouble();
  }

  /// A latency, such as `p999` or `max`.
  double millis(String name) {
    return figures().required(name + "_us").asDouble() / 1000;
  }

  /// The counts by kind.
  JsonNode errors() {
    return figures().required("errors");
  }

  long[] eachSecond() {
    return report.required("each_second").valueStream().mapToLong(JsonNode::asLong).toArray();
  }

  long startMillis() {
    return report.required("start_unix_ms").asLong();
  }

  double seconds() {
    return report.required("seconds").asDouble();
  }

  double serverCores() {
    return usage.cores(startMillis(), seconds());
  }

  Results.Sample sample() {
    long errors = errors().valueStream().mapToLong(JsonNode::asLong).sum();
    return new Results.Sample(perSecond(), serverCores() * 1e6 / perSecond(), errors);
  }
}
