package dev.cairn.benchmarks.throughput;

import static dev.cairn.benchmarks.harness.Commands.cairn;

import com.fasterxml.jackson.databind.JsonNode;
import dev.cairn.benchmarks.harness.BenchKeys;
import dev.cairn.benchmarks.harness.Usage;
import dev.cairn.benchmarks.harness.Workspace;
import dev.cairn.net.json.Json;
import java.io.IOException;
import java.util.HashMap;
import java.util.Map;

/// One run of `cairn bench raw` with only puts or only gets.
record BenchRun(JsonNode report, Usage usage) {
  static BenchRun of(Workspace workspace, int warmUpSeconds, int seconds, String flags)
      throws IOException {
    var arguments =
        "bench raw --json --quiet --no-load --key-size %d --warm-up %ds --duration %ds %s"
            .formatted(BenchKeys.KEY_BYTES, warmUpSeconds, seconds, flags);
    var usage = new Usage();
    var load = workspace.start(cairn(arguments));
    // The exit code is ignored, since a run without any success is a result too.
    workspace.await(load, usage);
    var output = load.output();
    int start = output.indexOf("{\"");
    if (start < 0) {
      throw new IOException("cairn " + arguments + " printed no result:\n" + output);
    }
    return new BenchRun(Json.MAPPER.readTree(output.substring(start)), usage);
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

  /// The counts by cause.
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
    var errors = new HashMap<String, Long>();
    errors().forEachEntry((cause, count) -> errors.put(cause, count.asLong()));
    return new Results.Sample(perSecond(), serverCores() * 1e6 / perSecond(), errors, Map.of());
  }
}
