package dev.cairn.engine.rocks;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// After a failed fsync, the end of RocksDB's MANIFEST may exist only in the page cache. That is
/// safe as long as RocksDB writes a new one when it opens. Its defaults decide that
/// (`reuse_manifest_on_open`, `optimize_manifest_for_recovery`), and a later version may change
/// them.
final class ManifestTest {
  @TempDir private Path directory;

  private String manifestWhileOpen() throws IOException {
    try (var _ = RocksEngine.open(directory, RocksOptions.withoutWal())) {
      return Files.readString(directory.resolve("CURRENT"));
    }
  }

  @Test
  void everyOpenWritesANewManifest() throws IOException {
    String first = manifestWhileOpen();
    assertThat(manifestWhileOpen()).startsWith("MANIFEST-").isNotEqualTo(first);
  }
}
