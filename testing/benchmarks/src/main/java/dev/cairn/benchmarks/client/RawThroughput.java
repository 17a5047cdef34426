package dev.cairn.benchmarks.client;

import dev.cairn.benchmarks.harness.Load;
import dev.cairn.client.CairnClient;
import dev.cairn.client.KeyValue;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Consumer;
import org.tikv.common.TiConfiguration;
import org.tikv.common.TiSession;
import org.tikv.shade.com.google.protobuf.ByteString;

/// Raw puts, then gets, with one client. Arguments: the result file, PD's address, `cairn` or
/// `tikv`, and the seconds to warm up and again to measure.
public final class RawThroughput {
  private static final int CALLERS = 64;
  private static final byte[] VALUE = new byte[256];

  private RawThroughput() {}

  public static void main(String[] args) throws Exception {
    var time = Duration.ofSeconds(Long.parseLong(args[3]));
    ThreadLocalRandom.current().nextBytes(VALUE);
    var lines = args[2].equals("cairn") ? cairn(args[1], time) : tikv(args[1], time);
    Files.write(Path.of(args[0]), lines);
  }

  private static List<String> cairn(String pd, Duration time) throws InterruptedException {
    try (var client = CairnClient.connect(pd)) {
      var raw = client.raw();
      raw.batchPut(Load.keys().stream().map(key -> KeyValue.of(key, VALUE)).toList());
      return List.of(
          "cairn-client      put " + measure(time, key -> raw.put(key, VALUE)),
          "cairn-client      get " + measure(time, key -> Load.expectValue(raw.get(key))));
    }
  }

  @SuppressWarnings({"try", "InterruptedExceptionSwallowed"}) // TiSession.close() throws Exception
  private static List<String> tikv(String pd, Duration time) throws Exception {
    var configuration = TiConfiguration.createRawDefault(pd);
    // The same request timeout as cairn-client; the default of 200 ms would cause retries.
    configuration.setTimeout(3_000);
    try (var session = TiSession.create(configuration);
        var raw = session.createRawClient()) {
      return List.of(
          "tikv-client-java  put "
              + measure(time, key -> raw.put(ByteString.copyFrom(key), ByteString.copyFrom(VALUE))),
          "tikv-client-java  get "
              + measure(time, key -> Load.expectValue(raw.get(ByteString.copyFrom(key)))));
    }
  }

  private static String measure(Duration time, Consumer<byte[]> call) throws InterruptedException {
    try (var load = new Load(CALLERS, Load.keys(), call)) {
      Thread.sleep(time);
      load.report();
      Thread.sleep(time);
      return load.report();
    }
  }
}
