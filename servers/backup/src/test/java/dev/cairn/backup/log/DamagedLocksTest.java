package dev.cairn.backup.log;

import static org.assertj.core.api.Assertions.assertThat;

import dev.cairn.backup.format.BackupRecord;
import dev.cairn.backup.format.DamagedKeys;
import dev.cairn.base.bytes.Key;
import dev.cairn.base.bytes.KeyRange;
import dev.cairn.base.env.SystemEnv;
import dev.cairn.engine.ColumnFamily;
import dev.cairn.engine.memory.MemoryEngine;
import dev.cairn.engine.memory.MemoryOptions;
import dev.cairn.mvcc.record.Lock;
import dev.cairn.mvcc.record.StoredKeys;
import java.util.Set;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

final class DamagedLocksTest {
  @AutoClose
  private final MemoryEngine engine =
      new MemoryEngine(SystemEnv.create().disk(), MemoryOptions.WITHOUT_WAL);

  private Key lock(String key, Lock.Kind kind, long startTs, long forUpdateTs) {
    var stored = StoredKeys.of(Key.of(key).bytes());
    var lock = Lock.of(kind, Key.of("primary"), startTs).forUpdateTs(forUpdateTs).build();
    try (var batch = engine.batch()) {
      batch.put(ColumnFamily.LOCK, stored.bytes(), lock.encode());
      engine.write(batch);
    }
    return stored;
  }

  @Test
  void onlyTransactionsWithLocksArePassedAndOnlyTheirChangesAreLost() {
    var changed = lock("a", Lock.Kind.DELETE, 10, 15);
    lock("b", Lock.Kind.LOCK, 20, 0);
    lock("c", Lock.Kind.DELETE, 30, 0);

    var found = DamagedLocks.scan(engine, KeyRange.ALL, Set.of(10L, 20L, 40L));

    assertThat(found.txns()).containsExactlyInAnyOrder(10L, 20L);
    assertThat(found.lostVersions())
        .containsExactly(new BackupRecord.Version(changed, 16, null, false, true));
  }

  @Test
  void aLargeTransactionHasABoundedNumberOfLostVersions() {
    for (int i = 0; i < 1_000; i++) {
      lock("key-" + i, Lock.Kind.DELETE, 10, 0);
    }

    assertThat(DamagedLocks.scan(engine, KeyRange.ALL, Set.of(10L)).lostVersions())
        .hasSize(DamagedKeys.NAMED_MAX);
  }
}
