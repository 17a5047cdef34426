package dev.cairn.fuzz;

import dev.cairn.base.bytes.Key;
import dev.cairn.base.bytes.MemComparable;
import dev.cairn.engine.replicated.RawFormat;
import dev.cairn.mvcc.record.LastChange;
import dev.cairn.mvcc.record.Lock;
import dev.cairn.mvcc.record.SharedLock;
import dev.cairn.mvcc.record.StoredKeys;
import dev.cairn.mvcc.record.WriteRecord;
import java.util.List;

/// MVCC records and keys, and raw values.
final class ValueDecoders {
  private static final Key KEY = StoredKeys.of(Samples.bytes("a longer key"));
  private static final LastChange CHANGE = new LastChange(90, 3);

  private ValueDecoders() {}

  static List<Decoder> all() {
    byte[] version = StoredKeys.version(KEY, 100);
    return List.of(
        new Decoder("lock", locks(), input -> Lock.decode(KEY, input)),
        new Decoder("write-record", writeRecords(), input -> WriteRecord.decode(version, input)),
        new Decoder("mvcc-key", List.of(version), ValueDecoders::decodeVersion),
        raw("raw-v1ttl", RawFormat.V1TTL),
        raw("raw-v2", RawFormat.V2));
  }

  private static List<byte[]> locks() {
    var put =
        Lock.of(Lock.Kind.PUT, KEY, 100)
            .ttlMillis(3_000)
            .shortValue(Samples.bytes("value"))
            .forUpdateTs(101)
            .txnSize(2)
            .minCommitTs(102)
            .secondaries(List.of(KEY))
            .rollbacks(List.of(99L))
            .lastChange(CHANGE)
            .source(1)
            .lockedWithConflict(true)
            .generation(4)
            .build();
    var pessimistic = Lock.of(Lock.Kind.PESSIMISTIC, KEY, 100).forUpdateTs(101).build();
    return List.of(put.encode(), SharedLock.EMPTY.with(pessimistic).toLock().encode());
  }

  private static List<byte[]> writeRecords() {
    var put = WriteRecord.of(WriteRecord.Kind.PUT, 100, Samples.bytes("value"));
    return List.of(
        put.withOverlappedRollback(120L).withLastChange(CHANGE).withSource(1).encode(),
        WriteRecord.rollback(100, true).encode());
  }

  private static void decodeVersion(byte[] input) {
    var _ = MemComparable.withoutWhatFollows(input);
    var _ = MemComparable.firstKeyFrom(input);
    var _ = StoredKeys.timestamp(input);
    var key = StoredKeys.key(input);
    if (!StoredKeys.of(StoredKeys.clientKey(key)).equals(key)) {
      throw new AssertionError("two stored keys decode to one client key");
    }
  }

  private static Decoder raw(String name, RawFormat format) {
    byte[] value = Samples.bytes("value");
    return new Decoder(
        name,
        List.of(format.encode(value, RawFormat.NEVER), format.encode(value, 2_000)),
        input -> {
          var _ = format.isLive(input, 1_000);
          var _ = format.value(input);
        });
  }
}
