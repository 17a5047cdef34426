package dev.cairn.testkit.cluster;

import static dev.cairn.testkit.cluster.ClusterSetup.until;
import static org.assertj.core.api.Assertions.assertThat;

import dev.cairn.base.bytes.KeyRange;
import dev.cairn.engine.ColumnFamily;
import dev.cairn.engine.replicated.Epoch;
import dev.cairn.engine.replicated.Region;
import dev.cairn.engine.replicated.WriteOutcome;
import dev.cairn.store.message.SplitOutcome;
import dev.cairn.store.region.DataKeys;
import dev.cairn.store.region.LocalPeerState;
import dev.cairn.store.region.LocalStateStorage;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A split deletes the data of a new Region whose peer was already removed from this store.
final class ReadDuringSplitTest {
  @Test
  void readsInProgressAreInvalidatedBeforeTheDataIsDeleted(@TempDir Path root) throws IOException {
    try (var cluster = new StoreCluster(root)) {
      cluster.start(1);
      until(() -> cluster.leaderStore().isPresent());
      until(() -> cluster.put(1, "a", "1") instanceof WriteOutcome.Applied);
      var engine = cluster.engine(1);
      var removed = new Region(cluster.newId() + 1, KeyRange.ALL, new Epoch(9, 9), List.of());
      try (var batch = engine.batch()) {
        LocalStateStorage.putPeer(
            batch, new LocalPeerState(LocalPeerState.Phase.TOMBSTONE, removed, 1_000));
        engine.write(batch);
      }
      engine.flush();
      var view = cluster.store(1).leaderRegions().getFirst();
      var confirmedWithoutData = new CopyOnWriteArrayList<Boolean>();
      engine.onFlushed(() -> {
        if (engine.getDurable(ColumnFamily.DEFAULT, DataKeys.encode(new byte[] {'a'})) == null) {
          confirmedWithoutData.add(view.confirm() == null);
        }
      });

      assertThat(cluster.split(1, "g", "m")).isInstanceOf(SplitOutcome.Done.class);

      until(() -> !confirmedWithoutData.isEmpty());
      assertThat(confirmedWithoutData).containsOnly(false);
    }
  }
}
