package dev.cairn.cdc;

import static org.assertj.core.api.Assertions.assertThat;

import dev.cairn.engine.ColumnFamily;
import dev.cairn.engine.replicated.Mutation;
import dev.cairn.engine.replicated.RawFormat;
import dev.cairn.mvcc.record.PairClassifier;
import dev.cairn.mvcc.record.StoredKeys;
import dev.cairn.mvcc.record.WriteRecord;
import dev.cairn.store.flow.BufferQuota;
import java.util.List;
import org.junit.jupiter.api.Test;

final class AppliedQueueTest {
  @Test
  void anImportThatOverflowsTheQueueIsStillReported() {
    var quota = new BufferQuota(() -> 150);
    var queue = new AppliedQueue(quota, new PairClassifier(RawFormat.V1), write -> write);
    queue.observer(null, true).onEntry(1, List.of(put(4, 5), put(9, 9)), null);
    assertThat(queue.state()).isEqualTo(AppliedQueue.State.OVERFLOWED);
    assertThat(queue.dropped()).map(Bypass::commitTs).containsExactly(9L);
    assertThat(quota.used()).isZero();
  }

  private static List<Mutation> put(long startTs, long commitTs) {
    return List.of(
        new Mutation.Put(
            ColumnFamily.WRITE,
            StoredKeys.version(StoredKeys.of(new byte[1]), commitTs),
            WriteRecord.of(WriteRecord.Kind.PUT, startTs, new byte[1]).encode()));
  }
}
