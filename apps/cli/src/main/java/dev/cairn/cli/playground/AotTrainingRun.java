package dev.cairn.cli.playground;

import com.google.protobuf.ByteString;
import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.ErrorCode;
import dev.cairn.client.internal.ClusterConnection;
import dev.cairn.client.internal.raw.RawKvClient;
import dev.cairn.engine.rocks.RocksLibrary;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.List;

/// The training workload from which `cairn optimize` records the JVM's AOT cache (JEP 483, 514 and
/// 515).
final class AotTrainingRun {
  private static final int PAIRS = 3_000;
  private static final Duration TIMEOUT = Duration.ofSeconds(20);

  private AotTrainingRun() {}

  /// Runs the workload and unpacks the native libraries into `libraries`.
  static void run(String pdAddress, Path libraries) {
    try (var packed = RocksLibrary.open()) {
      if (packed != null) {
        Files.createDirectories(libraries);
        var file = libraries.resolve(RocksLibrary.fileName());
        Files.copy(packed, file, StandardCopyOption.REPLACE_EXISTING);
      }
    } catch (IOException e) {
      throw new CairnException(
          ErrorCode.REQUEST_FAILED, "cannot write into " + libraries + ": " + e, e);
    }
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
