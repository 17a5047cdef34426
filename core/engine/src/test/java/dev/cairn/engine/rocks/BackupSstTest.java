package dev.cairn.engine.rocks;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.cairn.base.env.Disk;
import dev.cairn.base.env.SystemEnv;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.rocksdb.BlockBasedTableConfig;
import org.rocksdb.ChecksumType;
import org.rocksdb.EnvOptions;
import org.rocksdb.Options;
import org.rocksdb.RocksDBException;
import org.rocksdb.SstFileWriter;

final class BackupSstTest {
  private static final Disk DISK = SystemEnv.create().disk();
  private static final int FOOTER_BYTES = 53;

  @TempDir Path directory;

  private Path write(Compression compression) {
    var file = directory.resolve("file.sst");
    try (var writer = new BackupSstWriter(SystemEnv.create().disk(), file, compression, 1)) {
      writer.put(new byte[] {2}, new byte[10_000]);
      writer.put(new byte[] {4}, new byte[0]);
      writer.finish();
    }
    return file;
  }

  @ParameterizedTest
  @EnumSource(names = {"ZSTD", "LZ4", "SNAPPY"})
  void aFileIsCompressedInFormat2WithCrc32c(Compression compression) throws IOException {
    var file = write(compression);

    byte[] bytes = Files.readAllBytes(file);
    assertThat(bytes.length).isLessThan(5000);
    assertThat(bytes[bytes.length - FOOTER_BYTES]).isEqualTo(ChecksumType.kCRC32c.getValue());
    assertThat(bytes[bytes.length - 12]).isEqualTo((byte) 2);
    try (var reader = BackupSstReader.open(DISK, file)) {
      reader.verifyChecksums();
      assertThat(reader.properties())
          .isEqualTo(new BackupSstReader.Properties(2, 10_002, List.of()));
      assertThat(reader.seek(new byte[] {3})).isTrue();
      assertThat(reader.key()).containsExactly(4);
      assertThat(reader.next()).isFalse();
      assertThat(reader.seekForPrev(new byte[] {3})).isTrue();
      assertThat(reader.value()).hasSize(10_000);
    }
  }

  /// Returns how the file reads, or null if it is refused.
  private static @Nullable String read(Path file) {
    try (var reader = BackupSstReader.open(DISK, file)) {
      reader.verifyChecksums();
      var pairs = new StringBuilder();
      while (reader.next()) {
        pairs.append(Arrays.toString(reader.key())).append(Arrays.hashCode(reader.value()));
      }
      return pairs.toString();
    } catch (InvalidSstException _) {
      return null;
    }
  }

  @Test
  void noAlteredByteChangesThePairs() throws IOException {
    var file = write(Compression.ZSTD);
    var expected = read(file);
    byte[] bytes = Files.readAllBytes(file);
    for (int at = 0; at < bytes.length; at++) {
      bytes[at] ^= (byte) 0x81;
      assertThat(read(Files.write(file, bytes))).as("byte %d", at).isIn(expected, null);
      bytes[at] ^= (byte) 0x81;
    }

    // A block of 2^56 bytes, which RocksDB would try to allocate.
    byte[] handle = {0, -128, -128, -128, -128, -128, -128, -128, -128, 1};
    System.arraycopy(handle, 0, bytes, bytes.length - FOOTER_BYTES + 1, handle.length);
    assertThat(read(Files.write(file, bytes))).isNull();
  }

  private Path writeWith(ChecksumType checksum, boolean hasDeletion) throws RocksDBException {
    var file = directory.resolve("other.sst");
    try (var options = new Options();
        var environment = new EnvOptions()) {
      options.setTableFormatConfig(new BlockBasedTableConfig().setChecksumType(checksum));
      try (var writer = new SstFileWriter(environment, options)) {
        writer.open(file.toString());
        writer.put(new byte[] {1}, new byte[0]);
        if (hasDeletion) {
          writer.delete(new byte[] {2});
        }
        writer.finish();
      }
    }
    return file;
  }

  @Test
  void aFileWithoutChecksumsOrWithADeletionIsRefused() throws RocksDBException {
    assertThat(read(writeWith(ChecksumType.kXXH3, false))).isNotNull();
    assertThatThrownBy(() -> BackupSstReader.open(DISK, writeWith(ChecksumType.kNoChecksum, false)))
        .hasMessageContaining("no checksums");
    assertThatThrownBy(() -> BackupSstReader.open(DISK, writeWith(ChecksumType.kCRC32c, true)))
        .hasMessageContaining("deletions");
  }
}
