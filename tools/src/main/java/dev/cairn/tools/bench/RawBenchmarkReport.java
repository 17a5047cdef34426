package dev.cairn.tools.bench;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.ArrayList;
import java.util.List;

/// The results of a raw benchmark.
///
/// @param callers the number of concurrent clients
/// @param seconds the measurement time, without the warm-up
public record RawBenchmarkReport(
    String target,
    RawWorkloadSpec workload,
    int callers,
    int connections,
    double seconds,
    LatencyRecorder puts,
    LatencyRecorder gets) {

  public List<String> lines() {
    var lines = new ArrayList<String>();
    lines.add(
        "%s: %d callers, %d connections, %d keys of %d bytes, values of %d bytes, %.1f s"
            .formatted(
                target,
                callers,
                connections,
                workload.keys(),
                workload.keySize(),
                workload.valueSize(),
                seconds));
    lines.addAll(OperationStats.table(List.of(stats("put", puts), stats("get", gets))));
    return lines;
  }

  private OperationStats stats(String name, LatencyRecorder recorder) {
    return new OperationStats(name, recorder, seconds);
  }

  public ObjectNode json() {
    var out = JsonNodeFactory.instance.objectNode();
    out.put("target", target);
    out.put("callers", callers).put("connections", connections).put("seconds", seconds);
    out.put("keys", workload.keys());
    out.put("key_size", workload.keySize()).put("value_size", workload.valueSize());
    out.put("get_percent", workload.getPercent());
    out.set("put", stats("put", puts).json());
    out.set("get", stats("get", gets).json());
    return out;
  }
}
