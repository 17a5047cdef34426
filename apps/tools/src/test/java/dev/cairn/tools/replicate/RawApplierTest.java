package dev.cairn.tools.replicate;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.cairn.base.bytes.Key;
import dev.cairn.client.Range;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentSkipListMap;
import kvproto.cairnpb.CallReceipt;
import org.junit.jupiter.api.Test;

final class RawApplierTest {
  private static final Key LAST = key("z");
  private static final RawValue OLD = new RawValue(ByteString.copyFromUtf8("old"), 0);
  private static final RawValue NEW = new RawValue(ByteString.copyFromUtf8("new"), 0);

  private final MemoryStandby standby = new MemoryStandby();
  private final RawApplier applier = new RawApplier(standby, 8 << 20, () -> {});
  private final List<Long> checkpointsWithOldValue = new ArrayList<>();

  /// A standby with API V1, which notes each checkpoint that it has had together with [#OLD].
  private final class MemoryStandby implements RawApplier.Target {
    final Map<Key, RawValue> pairs = new ConcurrentSkipListMap<>();

    @Override
    public boolean sharesKeysWithTransactions() {
      return true;
    }

    @Override
    public Iterator<Map.Entry<Key, RawValue>> scan(Range range) {
      return List.copyOf(pairs.entrySet()).iterator();
    }

    @Override
    public void write(Map<Key, Optional<RawValue>> changes) {
      if (OLD.equals(pairs.get(LAST))) {
        checkpointsWithOldValue.add(applier.checkpoint());
      }
      changes.forEach((key, value) -> pairs.compute(key, (_, _) -> value.orElse(null)));
    }

    @Override
    public void writeReceipts(List<CallReceipt> receipts) {}

    @Override
    public void deleteRange(Range range) {
      throw new AssertionError("this would delete the records of transactions");
    }
  }

  @Test
  void aCheckpointIsNotReportedBeforeAWriteThatALaterRangeDeletionCovers() {
    for (int i = 0; i < RawApplier.BATCH_KEYS; i++) {
      standby.pairs.put(key("a" + i), OLD);
    }
    standby.pairs.put(LAST, OLD);

    try (applier) {
      applier.add(LAST, Optional.of(NEW));
      applier.addCheckpoint(7);
      applier.deleteRange(Range.all());
      applier.flush();
      applier.flush();
    }

    assertThat(checkpointsWithOldValue).containsExactly(0L);
    assertThat(applier.checkpoint()).isEqualTo(7);
    assertThat(standby.pairs).isEmpty();
  }

  private static Key key(String text) {
    return Key.of(text.getBytes(UTF_8));
  }
}
