package dev.cairn.cli.playground;

import dev.cairn.cli.server.NativeLibraries;
import dev.cairn.client.CairnClient;
import java.nio.file.Path;
import java.time.Duration;

/// The short workload of `--rehearse`, which loads the classes for an AOT cache without method
/// profiles, as the integration tests use. The launcher's cache comes from `cli.aot`.
final class AotTrainingRun {
  private static final int PAIRS = 300;
  private static final Duration TIMEOUT = Duration.ofSeconds(20);

  private AotTrainingRun() {}

  /// Runs the workload and unpacks the native libraries into `libraries`.
  static void run(String pdAddress, Path libraries) {
    NativeLibraries.unpack(libraries);
    try (var client = CairnClient.builder(pdAddress).connectTimeout(TIMEOUT).connect()) {
      for (int i = 0; i < PAIRS; i++) {
        var key = "key" + i;
        client.raw().put(key, key);
        var _ = client.raw().get(key);
      }
    }
  }
}
