package dev.cairn.backup.log;

import static org.assertj.core.api.Assertions.assertThat;

import dev.cairn.base.env.SystemEnv;
import dev.cairn.engine.ColumnFamily;
import dev.cairn.engine.ForwardingEngine;
import dev.cairn.engine.memory.MemoryEngine;
import dev.cairn.engine.memory.MemoryOptions;
import dev.cairn.engine.replicated.Mutation;
import dev.cairn.engine.replicated.RawFormat;
import dev.cairn.mvcc.record.StoredKeys;
import dev.cairn.mvcc.record.WriteRecord;
import dev.cairn.store.flow.BufferQuota;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

final class SubscriptionTest {
  private static final int VALUE_BYTES = 100_000;

  private int valuesRead;

  @Test
  void aCommitBeyondTheQuotaIsNotReadAnyFurtherAndKeepsNoQuota() {
    var env = SystemEnv.create();
    var quota = new BufferQuota(() -> 3 * VALUE_BYTES + VALUE_BYTES / 2);
    var reasons = new ArrayList<String>();
    byte[] record = WriteRecord.of(WriteRecord.Kind.PUT, 10, null).encode();
    var commit =
        IntStream.range(0, 100)
            .mapToObj(i -> StoredKeys.version(StoredKeys.of(new byte[] {(byte) i}), 20))
            .<Mutation>map(key -> new Mutation.Put(ColumnFamily.WRITE, key, record))
            .toList();
    try (var loop = env.loops().open("stamps", failure -> reasons.add(failure.toString()));
        var values =
            new ForwardingEngine(new MemoryEngine(env.disk(), MemoryOptions.WITHOUT_WAL)) {
              @Override
              public byte[] get(ColumnFamily family, byte[] key) {
                valuesRead++;
                return new byte[VALUE_BYTES];
              }
            }) {
      // Nothing ticks the clock, so it needs no PD.
      var stamps = new StampClock(loop, null);
      var subscription =
          new Subscription(
              new Subscription.Context(
                  new ChangeDecoder(RawFormat.V1), stamps, quota, reasons::add));

      subscription.onEntry(1, List.of(commit), values);

      assertThat(valuesRead).isEqualTo(4);
      assertThat(quota.used()).isZero();
      assertThat(subscription.isActive()).isFalse();
      assertThat(reasons).singleElement().asString().contains("log-backup.memory-quota");
    }
  }
}
