package dev.cairn.coprocessor.mvcc;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.cairn.base.bytes.Key;
import dev.cairn.base.bytes.KeyRange;
import dev.cairn.base.env.SystemEnv;
import dev.cairn.coprocessor.codec.Pairs;
import dev.cairn.coprocessor.storage.KvSource;
import dev.cairn.engine.ColumnFamily;
import dev.cairn.engine.WriteBatch;
import dev.cairn.engine.memory.MemoryEngine;
import dev.cairn.engine.memory.MemoryOptions;
import dev.cairn.mvcc.read.LatestWriteCache;
import dev.cairn.mvcc.read.MvccReadOptions;
import dev.cairn.mvcc.record.LastChange;
import dev.cairn.mvcc.record.Lock;
import dev.cairn.mvcc.record.StoredKeys;
import dev.cairn.mvcc.record.WriteRecord;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/// Compares scans in batches with scans by row, on random histories.
final class BatchScanTest {
  private static final KeyspacePrefix KEYSPACE = new KeyspacePrefix(Key.of("x001"), Key.of("x002"));

  private int batchedRows;
  private int blockedScans;

  @Test
  void batchesGiveTheRowsAndErrorsOfSingleSteps() {
    for (int seed = 0; seed < 300; seed++) {
      var random = new Random(seed);
      var memoryLocks = new TreeMap<Key, Lock>();
      try (var engine = new MemoryEngine(SystemEnv.create().disk(), MemoryOptions.WITHOUT_WAL);
          var batch = engine.batch()) {
        for (int i = 0; i < 150; i++) {
          var key = StoredKeys.of(("x001" + i + "-".repeat(random.nextInt(20))).getBytes(UTF_8));
          addVersions(batch, key, random);
          addLockOrRawPair(batch, memoryLocks, key, random);
        }
        engine.write(batch);
        var isolation = mostlyFirst(MvccReadOptions.Isolation.values(), random);
        var options =
            new MvccReadOptions(random.nextLong(5, 90), isolation, Set.of(10L), Set.of(20L));
        boolean keysOnly = random.nextInt(4) == 0;
        try (var snapshot = engine.snapshot();
            var source =
                new MvccSource(
                    snapshot, memoryLocks, new LatestWriteCache(0, 0), options, KEYSPACE)) {
          assertThat(scan(source, keysOnly, random.nextInt(16, 80)))
              .as("seed %d", seed)
              .isEqualTo(scan(source, keysOnly, 1));
        }
      }
    }
    assertThat(batchedRows).isGreaterThan(5_000);
    assertThat(blockedScans).isGreaterThan(50);
  }

  private static <T> T mostlyFirst(T[] choices, Random random) {
    return choices[random.nextBoolean() ? 0 : random.nextInt(choices.length)];
  }

  private static void addVersions(WriteBatch batch, Key key, Random random) {
    int versions = random.nextInt(60) == 0 ? 40 : random.nextInt(4);
    for (int i = 0; i < versions; i++) {
      long commitTs = random.nextLong(2, 100);
      var kind = mostlyFirst(WriteRecord.Kind.values(), random);
      byte[] value = new byte[random.nextInt(300)];
      random.nextBytes(value);
      boolean isShort = kind == WriteRecord.Kind.PUT && value.length <= WriteRecord.SHORT_VALUE_MAX;
      var plain = WriteRecord.of(kind, commitTs - 1, isShort ? value : null);
      var record =
          switch (random.nextInt(12)) {
            case 0 -> plain.withOverlappedRollback(random.nextLong(100));
            case 1 -> plain.withSource(1);
            case 2 -> plain.withLastChange(LastChange.NONE);
            default -> plain;
          };
      batch.put(ColumnFamily.DEFAULT, StoredKeys.version(key, commitTs - 1), value);
      batch.put(ColumnFamily.WRITE, StoredKeys.version(key, commitTs), record.encode());
    }
  }

  private static void addLockOrRawPair(
      WriteBatch batch, Map<Key, Lock> memoryLocks, Key key, Random random) {
    var lock = Lock.of(Lock.Kind.DELETE, key, 10L * random.nextInt(1, 10)).build();
    switch (random.nextInt(100)) {
      case 0 -> memoryLocks.put(key, lock);
      case 1 -> batch.put(ColumnFamily.LOCK, key.bytes(), lock.encode());
      case 2, 3, 4 ->
          batch.put(
              ColumnFamily.WRITE, Key.of(StoredKeys.version(key, 50)).next().bytes(), new byte[3]);
      default -> {}
    }
  }

  private List<String> scan(MvccSource source, boolean keysOnly, int step) {
    var pairs = new Pairs();
    var lines = new ArrayList<String>();
    long bytesBefore = source.bytesRead();
    try (var cursor = source.open(KeyRange.ALL, KvSource.Order.ASCENDING, keysOnly)) {
      while (true) {
        int before = pairs.size();
        if (step > 1 && cursor.tryReadInto(pairs, before + step, (int) pairs.bytes() + 2000)) {
          assertThat(pairs.size() - before).isLessThanOrEqualTo(step);
          batchedRows += pairs.size() - before;
        } else if (cursor.next(step)) {
          pairs.add(cursor.key(), cursor.value(), cursor.commitTs());
        } else {
          break;
        }
      }
    } catch (KeyErrorException blocked) {
      blockedScans++;
      lines.add("blocked at " + blocked.key());
    }
    assertThat(source.bytesRead() - bytesBefore).isEqualTo(pairs.bytes());
    for (int row = 0; row < pairs.size(); row++) {
      lines.add(
          Key.of(pairs.key(row))
              + "@"
              + pairs.commitTs(row)
              + "="
              + Arrays.hashCode(pairs.value(row)));
    }
    return lines;
  }
}
