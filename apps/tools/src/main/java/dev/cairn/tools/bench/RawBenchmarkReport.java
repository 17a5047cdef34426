package dev.cairn.tools.bench;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.ArrayList;
import java.util.List;

/// The results of a raw benchmark.
public record RawBenchmarkReport(
    String target,
    RawWorkloadSpec workload,
    AppliedLoad load,
    int connections,
    MeasuredPeriod period,
    LatencyRecorder puts,
    LatencyRecorder gets) {

  public List<String> lines() {
    var lines = new ArrayList<String>();
    lines.add(
        "%s: %s, %d connections, %d keys of %d bytes, values of %d bytes, %.1f s"
            .formatted(
                target,
                load.describe(),
                connections,
                workload.keys(),
                workload.keySize(),
                workload.valueSize(),
                period.seconds()));
    lines.addAll(OperationStats.table(List.of(stats("put", puts), stats("get", gets))));
    return lines;
  }

  /// Throws if no operation has succeeded.
  public void requireSuccess() {
    OperationStats.requireSuccess(List.of(stats("put", puts), stats("get", gets)));
  }

  private OperationStats stats(String name, LatencyRecorder recorder) {
    return new OperationStats(name, recorder, period.seconds());
  }

  public ObjectNode json() {
    var out = JsonNodeFactory.instance.objectNode();
    out.put("target", target);
    load.addTo(out);
    out.put("connections", connections).put("seconds", period.seconds());
    out.put("keys", workload.keys());
    out.put("key_size", workload.keySize()).put("value_size", workload.valueSize());
    out.put("get_percent", workload.getPercent());
    out.set("put", stats("put", puts).json());
    out.set("get", stats("get", gets).json());
    out.put("start_unix_ms", period.startMillis());
    period.eachSecond().forEach(out.putArray("each_second")::add);
    return out;
  }
}
