package dev.cairn.pd.schedule.driver;

import static org.assertj.core.api.Assertions.assertThat;

import dev.cairn.base.bytes.Key;
import dev.cairn.base.bytes.KeyRange;
import dev.cairn.pd.metadata.kv.MapMetaStore;
import dev.cairn.pd.metadata.kv.MetaBatch;
import dev.cairn.pd.metadata.kv.MetaStore;
import java.util.ArrayDeque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

final class AsyncMetaStoreTest {
  /// A fake whose writes become durable only when the test completes them.
  private static final class ManualMetaStore implements MetaStore {
    private final MapMetaStore map = new MapMetaStore();
    private final ArrayDeque<CompletableFuture<Void>> underWay = new ArrayDeque<>();

    @Override
    public byte @Nullable [] get(Key key) {
      return map.get(key);
    }

    @Override
    public List<Entry> range(KeyRange range, int limit) {
      return map.range(range, limit);
    }

    @Override
    public void apply(MetaBatch batch) {
      map.apply(batch);
    }

    @Override
    public CompletionStage<Void> submit(MetaBatch batch) {
      var done = new CompletableFuture<Void>();
      if (batch.isEmpty()) {
        done.complete(null);
      } else {
        apply(batch);
        underWay.add(done);
      }
      return done;
    }
  }

  @Test
  void anEmptyBatchStillWaitsForEarlierWrites() {
    var slow = new ManualMetaStore();
    var journal = new AsyncMetaStore(slow);
    journal.apply(new MetaBatch().put(Key.of("a"), new byte[] {1}));
    var later = journal.submit(new MetaBatch()).toCompletableFuture();
    assertThat(later).isNotDone();
    slow.underWay.remove().complete(null);
    assertThat(later).isCompleted();
  }
}
