package dev.cairn.tools.bench;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.cairn.client.CairnClientBuilder;
import dev.cairn.client.KeyValue;
import dev.cairn.client.RawKv;
import dev.cairn.tools.check.ParallelRunner;
import dev.cairn.tools.io.WriteRetries;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Locale;
import java.util.concurrent.ThreadLocalRandom;

/// Writes every key of a workload once, by batch puts, with incompressible values.
public final class BatchPutFill {
  /// Long enough for a write stall to pass.
  private static final Duration BATCH_TIMEOUT = Duration.ofMinutes(2);

  private BatchPutFill() {}

  /// What was written.
  ///
  /// @param bytes the size of the keys and values
  public record Result(int keys, long bytes, double seconds) {
    public String line() {
      double mib = bytes / (double) (1 << 20);
      return String.format(
          Locale.ROOT,
          "wrote %,d keys (%,.1f MiB) in %.1f s: %.1f MiB/s",
          keys,
          mib,
          seconds,
          mib / seconds);
    }

    public ObjectNode json() {
      var out = JsonNodeFactory.instance.objectNode();
      return out.put("keys", keys).put("bytes", bytes).put("seconds", seconds);
    }
  }

  /// Each caller writes its own range of the keys, in order.
  public static Result run(
      CairnClientBuilder builder, RawWorkloadSpec workload, int batchPairs, int callers) {
    try (var client = builder.timeout(BATCH_TIMEOUT).connect()) {
      var tasks = new ArrayList<Runnable>();
      for (long caller = 0; caller < callers; caller++) {
        int first = (int) (workload.keys() * caller / callers);
        int end = (int) (workload.keys() * (caller + 1) / callers);
        tasks.add(() -> write(client.raw(), workload, first, end, batchPairs));
      }
      long startNanos = System.nanoTime();
      ParallelRunner.run(tasks, callers);
      long bytes = workload.keys() * ((long) workload.keySize() + workload.valueSize());
      return new Result(workload.keys(), bytes, (System.nanoTime() - startNanos) / 1e9);
    }
  }

  private static void write(
      RawKv client, RawWorkloadSpec workload, int first, int end, int batchPairs) {
    var value = new byte[workload.valueSize()];
    var batch = new ArrayList<KeyValue>();
    for (int number = first; number < end; number++) {
      ThreadLocalRandom.current().nextBytes(value);
      batch.add(KeyValue.of(workload.key(number), value));
      if (batch.size() == batchPairs || number == end - 1) {
        WriteRetries.run(BATCH_TIMEOUT, () -> client.batchPut(batch));
        batch.clear();
      }
    }
  }
}
