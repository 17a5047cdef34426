package dev.cairn.store.fsm;

import dev.cairn.base.env.Loops;
import dev.cairn.engine.replicated.DiskUsage;
import dev.cairn.multiraft.MultiRaft;
import dev.cairn.multiraft.group.GroupEvent;
import dev.cairn.multiraft.transport.GroupMessage;
import dev.cairn.multiraft.transport.TransportListener;
import dev.cairn.raft.Message;
import dev.cairn.store.corruption.DamagedRegions;
import dev.cairn.store.liveness.StoreLiveness;
import dev.cairn.store.message.ApplyResult;
import dev.cairn.store.message.LifecycleMessage;
import dev.cairn.store.message.MergeMessage;
import dev.cairn.store.message.PeerMessage;
import dev.cairn.store.message.ReadMessage;
import dev.cairn.store.message.WriteMessage;
import dev.cairn.store.peer.PeerServices;
import dev.cairn.store.read.ReplicaReads;
import dev.cairn.store.transfer.LeaderEvictor;
import java.io.IOException;
import java.nio.file.Path;

/// Routes the messages of other stores to the peers here. Thread-safe; never blocks, since it is
/// called on event loops. A message for an absent peer needs the engine, so it goes to a pool.

public final class RaftMessageRouter implements TransportListener {
  private final PeerServices services;
  private final MultiRaft<PeerMessage, ApplyResult> multiRaft;
  private final StoreOperations operations;
  private final StoreLiveness liveness;
  private final ReplicaReads replicaReads;
  private final LeaderEvictor evictor;
  private final DamagedRegions damaged;
  private final Loops.Pool absentPeerPool;
  private final long backlogBytesMax;

  /// @param absentPeerPool has one thread, so that messages stay in order
  /// @param backlogBytesMax entries are dropped while more than this waits to be persisted or
  ///   applied
  public RaftMessageRouter(
      StoreOperations operations,
      StoreLiveness liveness,
      ReplicaReads replicaReads,
      LeaderEvictor evictor,
      DamagedRegions damaged,
      Loops.Pool absentPeerPool,
      long backlogBytesMax) {
    this.services = operations.services;
    this.multiRaft = services.multiRaft();
    this.operations = operations;
    this.liveness = liveness;
    this.replicaReads = replicaReads;
    this.evictor = evictor;
    this.damaged = damaged;
    this.absentPeerPool = absentPeerPool;
    this.backlogBytesMax = backlogBytesMax;
  }

  @Override
  public void deliver(GroupMessage message) {
    long sender = message.from().store();
    if (message.to().store() != services.store() || liveness.isFailed(sender)) {
      discard(message);
      return;
    }
    if (!liveness.onMessage(sender) && isFromLeader(message)) {
      // It could not be answered, and would keep this peer from electing a leader that can be.
      return;
    }
    if (message.group() != 0
        || (message instanceof GroupMessage.StoreAlive alive && alive.status().isKnown())) {
      services.disk().updateRemoteUsage(sender, message.epoch().disk());
    }
    switch (message) {
      case GroupMessage.OfRaft raft -> onRaftMessage(raft);
      case GroupMessage.Hibernate hibernation -> onHibernationMessage(hibernation);
      case GroupMessage.StoreAlive alive -> liveness.onStatus(sender, alive.status());
      case GroupMessage.ResolvedTs resolved -> replicaReads.onResolvedTs(resolved);
      case GroupMessage.ReadIndexRejected held ->
          multiRaft.trySend(held.group(), new ReadMessage.Blocked(held.requestId(), held.reason()));
      case GroupMessage.EntryFiles request -> operations.ingestion.transfers().onRequest(request);
      case GroupMessage.DestroyRange request ->
          sendToRecipient(request, new WriteMessage.DestroyRange(request));
      case GroupMessage.Removed removed ->
          sendToRecipient(removed, new LifecycleMessage.Removed(removed.epoch()));
      case GroupMessage.Merged merged ->
          sendToRecipient(
              merged, new MergeMessage.MergedElsewhere(merged.target(), merged.epoch()));
    }
  }

  private static boolean isFromLeader(GroupMessage message) {
    return message instanceof GroupMessage.OfRaft raft
        && (raft.message() instanceof Message.Heartbeat
            || raft.message() instanceof Message.Append);
  }

  private void onRaftMessage(GroupMessage.OfRaft message) {
    if (message.message() instanceof Message.Heartbeat heartbeat) {
      evictor.onHeartbeat(message.group(), heartbeat);
      liveness.onLeaseAnnounced(message.from().store(), message.leaseMillis());
    }
    if (hasEntries(message) && !acceptsEntries()) {
      // To Raft this is a lost message.
      discard(message);
    } else if (!replicaReads.interceptReadIndex(message) && !multiRaft.deliver(message)) {
      boolean queued =
          absentPeerPool.tryExecute(() -> {
            if (!operations.absentPeers.onRaftMessage(message)) {
              discard(message);
            }
          });
      if (!queued) {
        discard(message);
      }
    }
  }

  private void onHibernationMessage(GroupMessage.Hibernate message) {
    boolean seeksLeader =
        message.kind() == GroupMessage.Hibernate.Kind.WAKE_UP
            || message.kind() == GroupMessage.Hibernate.Kind.CHECK_STALE_PEER;
    if (!multiRaft.deliver(message) && seeksLeader) {
      // If the queue is full, the sender asks again.
      var _ = absentPeerPool.tryExecute(() -> operations.absentPeers.onHibernationMessage(message));
    }
  }

  private void sendToRecipient(GroupMessage message, PeerMessage converted) {
    if (multiRaft.peerOf(message.group()) == message.to().id()) {
      multiRaft.trySend(message.group(), converted);
    }
  }

  private boolean acceptsEntries() {
    return services.disk().acceptsEntries() && multiRaft.backlogBytes() <= backlogBytesMax;
  }

  private static boolean hasEntries(GroupMessage.OfRaft message) {
    return message.message() instanceof Message.Append append && !append.entries().isEmpty();
  }

  private void discard(GroupMessage message) {
    if (message instanceof GroupMessage.OfRaft raft && raft.snapshot() != null) {
      operations.snapshots.discard(raft.snapshot().directory());
    }
  }

  @Override
  public boolean acceptsSnapshots() {
    // Ingesting a snapshot reads the engine's files, and fails the engine if one is corrupt.
    return services.disk().localUsage() == DiskUsage.NORMAL && damaged.fileCount() == 0;
  }

  /// An almost full store needs them too, or it could not reach the deletions that follow.
  @Override
  public boolean acceptsFiles(long group) {
    var delegate = services.regions().get(group);
    return services.disk().acceptsEntries()
        && (delegate == null || !damaged.isDamaged(delegate.region()));
  }

  @Override
  public void onFiles(GroupMessage.EntryFiles message, Path directory) throws IOException {
    operations.ingestion.transfers().receive(message, directory);
  }

  @Override
  public void onUnreachable(long group, long peer) {
    multiRaft.post(group, new GroupEvent.Unreachable(peer));
  }

  @Override
  public void onDisconnected(long store) {
    liveness.onDisconnected(store);
  }

  @Override
  public void onConnected(long store) {
    liveness.onConnected(store);
  }

  @Override
  public void onStoreRemoved(long store) {
    liveness.onStoreRemoved(store);
  }
}
