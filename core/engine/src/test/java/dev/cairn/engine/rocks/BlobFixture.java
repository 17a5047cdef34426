package dev.cairn.engine.rocks;

import static dev.cairn.engine.ColumnFamily.DEFAULT;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.cairn.base.bytes.Key;
import dev.cairn.base.bytes.KeyRange;
import dev.cairn.base.env.Disk;
import dev.cairn.base.env.SystemEnv;
import dev.cairn.engine.Compaction;
import dev.cairn.engine.CorruptDataException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Random;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.io.TempDir;

/// An engine that writes blob files, with groups of keys that share a one-letter prefix.
abstract class BlobFixture {
  static final int KEYS = 256;
  static final int VALUE_BYTES = 32 << 10;
  static final long GROUP_BYTES = (long) KEYS * VALUE_BYTES;

  @TempDir Path directory;
  RepairableEngine opened;
  RocksEngine engine;

  Disk disk() {
    return SystemEnv.create().disk();
  }

  @BeforeEach
  void create() {
    open(true);
  }

  @AfterEach
  void close() {
    opened.close();
  }

  void open(boolean inUse) {
    opened = RepairableEngine.open(disk(), directory, RocksOptions.withoutWal(), (_, _) -> inUse);
    engine = opened.engine();
    update();
  }

  void reopen(boolean inUse) {
    close();
    open(inUse);
  }

  void update() {
    engine.updateBlobFiles(4096);
  }

  static byte[] key(char group, int i) {
    return "%c%06d".formatted(group, i).getBytes(UTF_8);
  }

  static KeyRange range(char group) {
    return new KeyRange(Key.of(Character.toString(group)), Key.of(Character.toString(group + 1)));
  }

  static byte[] value(int i) {
    var value = new byte[VALUE_BYTES];
    new Random(i).nextBytes(value);
    return value;
  }

  /// Writes the groups into one blob file.
  DataFile write(char... groups) {
    try (var batch = engine.batch()) {
      for (char group : groups) {
        for (int i = 0; i < KEYS; i++) {
          batch.put(DEFAULT, key(group, i), value(i));
        }
      }
      engine.write(batch);
    }
    engine.flush();
    return opened.files().all().stream().filter(DataFile::isBlob).toList().getLast();
  }

  void delete(char group) {
    engine.deleteFilesIn(DEFAULT, range(group));
    try (var batch = engine.batch()) {
      batch.deleteRange(DEFAULT, range(group));
      engine.write(batch);
    }
  }

  void compact() {
    assertThat(engine.compaction(DEFAULT, KeyRange.ALL, Compaction.Options.DEFAULT).run()).isTrue();
  }

  /// Asserts that each read is right or fails, and returns the number of failures.
  int failedReads(char group) {
    int failed = 0;
    for (int i = 0; i < KEYS; i++) {
      try {
        assertThat(Arrays.equals(engine.get(DEFAULT, key(group, i)), value(i))).isTrue();
      } catch (CorruptDataException _) {
        failed++;
      }
    }
    return failed;
  }
}
