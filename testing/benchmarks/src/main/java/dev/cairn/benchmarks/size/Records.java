package dev.cairn.benchmarks.size;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.cairn.base.tso.Timestamps;
import dev.cairn.engine.ColumnFamily;
import dev.cairn.engine.Engine;
import dev.cairn.engine.rocks.RocksEngine;
import dev.cairn.engine.rocks.RocksOptions;
import dev.cairn.mvcc.record.StoredKeys;
import dev.cairn.mvcc.record.WriteRecord;
import dev.cairn.store.region.DataKeys;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.IntStream;

/// The records of [StoreSizeBenchmark]. As a program, it adds them to the engine of a stopped
/// store, which is many times faster than transactions and gives the files a known size.
public final class Records {
  /// With its key, a record takes 256 bytes before compression.
  static final int PER_GIB = 4 << 20;

  /// 20 GiB then have the 8,192 Regions and 65,536 files of 2 TiB in files of 32 MiB.
  static final int PER_REGION = 10_240;

  static final int PER_FILE = 1_280;

  private static final int VALUE_BYTES = 209;
  private static final int FILES_PER_INGEST = 2_048;

  private Records() {}

  static String key(int number) {
    return "r" + (10_000_000_000L + number);
  }

  /// Half of the bytes are random, and the others compress.
  static byte[] value() {
    byte[] random = new byte[VALUE_BYTES / 2];
    ThreadLocalRandom.current().nextBytes(random);
    return Arrays.copyOf(random, VALUE_BYTES);
  }

  /// Arguments: the engine's directory and the number of records.
  public static void main(String[] arguments) {
    int count = Integer.parseInt(arguments[1]);
    long commitTs = Timestamps.ofMillis(System.currentTimeMillis() - Duration.ofDays(1).toMillis());
    try (var engine = RocksEngine.open(Path.of(arguments[0]), RocksOptions.withoutWal())) {
      int files = Math.ceilDiv(count, PER_FILE);
      for (int first = 0; first < files; first += FILES_PER_INGEST) {
        var written =
            IntStream.range(first, Math.min(files, first + FILES_PER_INGEST))
                .parallel()
                .mapToObj(file -> writeFile(engine, file, commitTs))
                .toList();
        engine.ingest(ColumnFamily.WRITE, written);
      }
    }
  }

  private static Path writeFile(Engine engine, int file, long commitTs) {
    var path = Path.of("records-" + file + ".sst");
    try (var writer = engine.sstWriter(path)) {
      for (int i = file * PER_FILE; i < (file + 1) * PER_FILE; i++) {
        var stored = StoredKeys.of(key(i).getBytes(UTF_8));
        long timestamp = commitTs + i;
        writer.put(
            DataKeys.encode(StoredKeys.version(stored, timestamp)),
            WriteRecord.of(WriteRecord.Kind.PUT, timestamp - 1, value()).encode());
      }
      writer.finish();
    }
    return path;
  }
}
