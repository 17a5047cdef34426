package dev.cairn.store.lifecycle;

import dev.cairn.base.env.Loops;
import dev.cairn.engine.replicated.Region;
import dev.cairn.multiraft.group.Group;
import dev.cairn.store.message.LifecycleMessage;
import dev.cairn.store.peer.LocalPeer;
import dev.cairn.store.peer.PeerServices;
import java.util.List;

/// Deletes the data and the Raft log of stopped peers, with one engine flush for all that wait.
/// Thread-safe; never blocks.

public final class PeerDestroyer {
  private final PeerServices services;
  private final PeerRegistry registry;
  private final PendingPeerCreations pendingPeers;
  private final BatchingExecutor<Task> tasks;

  private record Task(PeerRemoval.Target peer, Runnable callback) {}

  public PeerDestroyer(
      PeerServices services,
      PeerRegistry registry,
      PendingPeerCreations pendingPeers,
      Loops.Pool flusher) {
    this.services = services;
    this.registry = registry;
    this.pendingPeers = pendingPeers;
    this.tasks = new BatchingExecutor<>(flusher, BatchingExecutor.FLUSH_BATCH_MAX, this::run);
  }

  /// Writes `tombstone` and deletes the peer's data. Does nothing if that has begun already, or if
  /// a split is about to create the Region; [#destroySplitPeer] follows in that case.
  void destroy(LocalPeer peer, Region tombstone) {
    if (!pendingPeers.beginDestroy(tombstone.id())) {
      return;
    }
    if (peer.isInitialized()) {
      // No snapshot may be installed in the range until the data is gone.
      services.regions().claim(tombstone);
    }
    services.regions().remove(tombstone.id());
    deleteData(peer, tombstone, peer.isInitialized());
  }

  /// Destroys a peer that was removed before a split gave it data, together with that data.
  public void destroySplitPeer(LocalPeer peer, Region tombstone) {
    pendingPeers.cancelCreateAndBeginDestroy(tombstone.id());
    deleteData(peer, tombstone, true);
  }

  private void deleteData(LocalPeer peer, Region tombstone, boolean hasData) {
    var target = new PeerRemoval.Target(tombstone, peer.group().self().id(), hasData);
    Runnable callback =
        () -> {
          if (hasData) {
            services.regions().release(tombstone.id());
          }
          peer.send(new LifecycleMessage.DataReleased());
        };
    // Ordered after everything that the peer has yet to apply.
    peer.group()
        .submitApply(context -> {
          context.writeBatch();
          tasks.add(new Task(target, callback));
        });
  }

  private void run(List<Task> batch) {
    PeerRemoval.remove(services.engine(), batch.stream().map(Task::peer).toList());
    batch.forEach(task -> task.callback().run());
  }

  /// The last step: deletes the Raft log and closes the peer.
  void deleteLog(Group group) {
    group.deleteLog(() -> pendingPeers.finishDestroy(group.id(), () -> registry.close(group.id())));
  }
}
