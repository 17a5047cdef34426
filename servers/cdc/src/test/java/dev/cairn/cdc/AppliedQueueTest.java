package dev.cairn.cdc;

import static org.assertj.core.api.Assertions.assertThat;

import dev.cairn.base.bytes.Key;
import dev.cairn.base.bytes.KeyRange;
import dev.cairn.engine.ColumnFamily;
import dev.cairn.engine.replicated.Mutation;
import dev.cairn.engine.replicated.RawFormat;
import dev.cairn.mvcc.record.PairClassifier;
import dev.cairn.mvcc.record.StoredKeys;
import dev.cairn.mvcc.record.WriteRecord;
import dev.cairn.store.flow.BufferQuota;
import dev.cairn.store.message.ApplyObserver;
import java.util.List;
import kvproto.cdcpb.ChangeDataRequest;
import org.junit.jupiter.api.Test;

final class AppliedQueueTest {
  private final BufferQuota quota = new BufferQuota(() -> 150);
  private final AppliedQueue queue =
      new AppliedQueue(quota, new PairClassifier(RawFormat.V1), write -> write);

  private ApplyObserver observe(KeyRange range) {
    return queue.observer(
        new TxnSubscription(null, ChangeDataRequest.getDefaultInstance(), range), true);
  }

  @Test
  void anImportThatOverflowsTheQueueIsStillReported() {
    observe(KeyRange.ALL).onEntry(1, List.of(put(4, 5), put(9, 9)), null);
    queue.close();
    assertThat(queue.dropped()).map(Bypass::commitTs).containsExactly(9L);
    assertThat(quota.used()).isZero();
  }

  @Test
  void oneItemStandsForAllWritesThatDoNotFit() {
    observe(KeyRange.ALL).onEntry(1, List.of(put(4, 5), put(6, 7), put(8, 9)), null);
    assertThat(queue.drain()).hasSize(2).endsWith(new AppliedQueue.Overflow(null));
    assertThat(queue.isClosed()).isFalse();
  }

  @Test
  void writesOfOtherKeysTakeNoMemory() {
    observe(new KeyRange(Key.of("a"), Key.of("b"))).onEntry(1, List.of(put(4, 5)), null);
    assertThat(quota.used()).isZero();
    assertThat(queue.drain()).isEmpty();
  }

  private static List<Mutation> put(long startTs, long commitTs) {
    return List.of(
        new Mutation.Put(
            ColumnFamily.WRITE,
            StoredKeys.version(StoredKeys.of(new byte[1]), commitTs),
            WriteRecord.of(WriteRecord.Kind.PUT, startTs, new byte[1]).encode()));
  }
}
