package dev.cairn.cli.playground;

import com.google.protobuf.ByteString;
import dev.cairn.cli.server.NativeLibraries;
import dev.cairn.client.internal.ClusterConnection;
import dev.cairn.client.internal.raw.RawKvClient;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/// The short workload of `--rehearse`, which loads the classes for an AOT cache without method
/// profiles, as the integration tests use. The launcher's cache comes from `cli.aot`.
final class AotTrainingRun {
  private static final int PAIRS = 300;
  private static final Duration TIMEOUT = Duration.ofSeconds(20);

  private AotTrainingRun() {}

  /// Runs the workload and unpacks the native libraries into `libraries`.
  static void run(String pdAddress, Path libraries) {
    NativeLibraries.unpack(libraries);
    try (var cluster = ClusterConnection.connect(List.of(pdAddress), TIMEOUT, 1)) {
      var client = new RawKvClient(cluster, TIMEOUT);
      for (int i = 0; i < PAIRS; i++) {
        var key = ByteString.copyFromUtf8("key" + i);
        client.put(key, key);
        var _ = client.get(key);
      }
    }
  }
}
