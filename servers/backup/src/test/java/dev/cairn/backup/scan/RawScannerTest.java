package dev.cairn.backup.scan;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.cairn.backup.format.BackupRecord;
import dev.cairn.base.bytes.Key;
import dev.cairn.base.bytes.KeyRange;
import dev.cairn.base.env.SystemEnv;
import dev.cairn.engine.ColumnFamily;
import dev.cairn.engine.Engine;
import dev.cairn.engine.memory.MemoryEngine;
import dev.cairn.engine.memory.MemoryOptions;
import dev.cairn.engine.replicated.RawFormat;
import dev.cairn.mvcc.record.Lock;
import dev.cairn.mvcc.record.StoredKeys;
import dev.cairn.mvcc.record.WriteRecord;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

final class RawScannerTest {
  private static final Key TXN_KEY = StoredKeys.of("key".getBytes(UTF_8));

  @AutoClose
  private final Engine engine =
      new MemoryEngine(SystemEnv.create().disk(), MemoryOptions.WITHOUT_WAL);

  @Test
  void inApiV1TheValuesOfCommittedAndLockedTransactionsAreNotRaw() {
    commit(10, 20);
    commit(30, 40);
    commit(45, 45);
    put(ColumnFamily.DEFAULT, StoredKeys.version(TXN_KEY, 50), "locked");
    put(ColumnFamily.LOCK, TXN_KEY.bytes(), Lock.of(Lock.Kind.PUT, TXN_KEY, 50).build().encode());

    assertThat(scan(KeyRange.ALL, RawFormat.V1)).isEmpty();
  }

  @Test
  void inApiV1AKeyThatOnlyLooksLikeATransactionalValueIsRaw() {
    commit(10, 20);
    put(ColumnFamily.LOCK, TXN_KEY.bytes(), Lock.of(Lock.Kind.PUT, TXN_KEY, 50).build().encode());
    put(ColumnFamily.DEFAULT, StoredKeys.version(TXN_KEY, 15), "same key");
    put(
        ColumnFamily.DEFAULT,
        StoredKeys.version(StoredKeys.of("later".getBytes(UTF_8)), 10),
        "same ts");

    assertThat(scan(KeyRange.ALL, RawFormat.V1))
        .containsExactly("default same key", "default same ts");
  }

  @Test
  void theRawPairsOfAllFamiliesInTheRangeAreFound() {
    for (var family :
        List.of(ColumnFamily.DEFAULT, ColumnFamily.LOCK, ColumnFamily.WRITE, ColumnFamily.RAFT)) {
      List.of("a", "b", "c").forEach(key -> put(family, key.getBytes(UTF_8), key));
    }

    assertThat(scan(new KeyRange(Key.of("b"), Key.of("c")), RawFormat.V1))
        .containsExactly("default b", "lock b", "write b");
  }

  @Test
  void inApiV2OnlyThePrefixDecides() {
    put(ColumnFamily.DEFAULT, StoredKeys.version(StoredKeys.of("r001".getBytes(UTF_8)), 1), "raw");
    put(ColumnFamily.DEFAULT, StoredKeys.version(StoredKeys.of("x001".getBytes(UTF_8)), 1), "txn");

    assertThat(scan(KeyRange.ALL, RawFormat.V2)).containsExactly("default raw");
  }

  @Test
  void withTtlInApiV1EverythingIsRaw() {
    put(ColumnFamily.WRITE, StoredKeys.version(TXN_KEY, 20), "raw");

    assertThat(scan(KeyRange.ALL, RawFormat.V1TTL)).containsExactly("write raw");
  }

  private void commit(long startTs, long commitTs) {
    put(ColumnFamily.DEFAULT, StoredKeys.version(TXN_KEY, startTs), "committed");
    put(
        ColumnFamily.WRITE,
        StoredKeys.version(TXN_KEY, commitTs),
        WriteRecord.of(WriteRecord.Kind.PUT, startTs, null).encode());
  }

  private void put(ColumnFamily family, byte[] key, String value) {
    put(family, key, value.getBytes(UTF_8));
  }

  private void put(ColumnFamily family, byte[] key, byte[] value) {
    try (var batch = engine.batch()) {
      batch.put(family, key, value);
      engine.write(batch);
    }
  }

  private List<String> scan(KeyRange range, RawFormat format) {
    var found = new ArrayList<String>();
    RawScanner.scan(
        engine,
        range,
        format,
        record -> {
          var raw = (BackupRecord.Raw) record;
          found.add(
              raw.family().familyName()
                  + " "
                  + new String(Objects.requireNonNull(raw.value()), UTF_8));
        });
    return found;
  }
}
