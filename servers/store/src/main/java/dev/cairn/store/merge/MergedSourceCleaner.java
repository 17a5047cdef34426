package dev.cairn.store.merge;

import dev.cairn.base.env.Loops;
import dev.cairn.store.lifecycle.BatchingExecutor;
import dev.cairn.store.message.LifecycleMessage;
import dev.cairn.store.peer.PeerServices;
import java.util.List;

/// Destroys the stopped source peers of committed merges once the merge is durable. Thread-safe.

public final class MergedSourceCleaner {
  private final PeerServices services;
  private final BatchingExecutor<Long> sources;

  public MergedSourceCleaner(PeerServices services, Loops.Pool flusher) {
    this.services = services;
    this.sources =
        new BatchingExecutor<>(flusher, BatchingExecutor.FLUSH_BATCH_MAX, this::flushAndRelease);
  }

  void onMerged(long source) {
    services.regions().remove(source);
    sources.add(source);
  }

  private void flushAndRelease(List<Long> batch) {
    services.engine().flush();
    batch.forEach(source -> services.multiRaft().send(source, new LifecycleMessage.DataReleased()));
  }
}
