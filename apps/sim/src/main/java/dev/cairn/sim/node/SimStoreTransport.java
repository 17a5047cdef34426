package dev.cairn.sim.node;

import dev.cairn.multiraft.transport.GroupMessage;
import dev.cairn.multiraft.transport.OutgoingSnapshot;
import dev.cairn.multiraft.transport.Transport;
import dev.cairn.raft.Message;
import dev.cairn.raft.log.EntryKind;
import dev.cairn.store.region.LocalStateStorage;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;

/// A store's transport that detects removed stores, as the real one does: it asks PD about
/// unreachable stores and sends nothing more to a tombstone. It also reports broken connections.
///
/// Used by the process's fibers.
final class SimStoreTransport implements Transport {
  private static final long CHECK_INTERVAL_NANOS = 1_000_000_000L;

  private final SimulatedCluster cluster;
  private final StoreNode self;
  private final SimPdClient pd;
  private final Transport delegate;
  private final Map<Long, Long> checkedAt = new HashMap<>();
  private final Map<Long, Long> lastConfChange = new HashMap<>();
  private final Set<Long> removed = new HashSet<>();
  private final Set<Long> broken = new HashSet<>();

  SimStoreTransport(SimulatedCluster cluster, StoreNode self, SimPdClient pd, Transport delegate) {
    this.cluster = cluster;
    this.self = self;
    this.pd = pd;
    this.delegate = delegate;
  }

  @Override
  public void send(GroupMessage message) {
    long store = message.to().store();
    if (removed.contains(store)
        || (cluster.mutant() == Mutant.TRANSFER_WAITS_FOR_LEADER && refusesTransfer(message))) {
      return;
    }
    if (!isConnected(store)) {
      checkRemoved(store);
    }
    reportConnection(store);
    delegate.send(message);
  }

  /// A sender notices a dead process or a refused connection. A link that is only cut stays silent.
  private void reportConnection(long id) {
    var node = cluster.nodeOf(id);
    if (node == null || cluster.mutant() == Mutant.NEVER_WAKES) {
      return;
    }
    var link = cluster.network().link(self.machine().number(), node.machine().number());
    if (link.isRefused() || (!link.isCut() && !isConnected(id))) {
      if (broken.add(id)) {
        self.onDisconnected(id);
      }
    } else if (!link.isCut() && broken.remove(id)) {
      self.onConnected(id);
    }
  }

  private boolean refusesTransfer(GroupMessage message) {
    if (!(message instanceof GroupMessage.OfRaft raft)) {
      return false;
    }
    if (raft.message() instanceof Message.Append append) {
      append.entries().stream()
          .filter(entry -> entry.kind() == EntryKind.CHANGE)
          .forEach(entry -> lastConfChange.put(raft.group(), entry.index()));
    }
    return raft.message() instanceof Message.TimeoutNow
        && lastConfChange.getOrDefault(raft.group(), 0L)
            > LocalStateStorage.applied(self.memory(), raft.group()).index();
  }

  /// False where a real connection would break: the store is down or the link is cut.
  private boolean isConnected(long id) {
    var node = cluster.nodeOf(id);
    var store = node == null ? null : node.store();
    return node != null
        && store != null
        && store.id() == id
        && !cluster.network().link(self.machine().number(), node.machine().number()).isCut();
  }

  private void checkRemoved(long store) {
    long now = cluster.world().now();
    var before = checkedAt.get(store);
    if (before != null && now - before < CHECK_INTERVAL_NANOS) {
      return;
    }
    checkedAt.put(store, now);
    pd.checkTombstone(
        store,
        isTombstone -> {
          if (isTombstone && removed.add(store)) {
            self.onStoreRemoved(store);
          }
        });
  }

  @Override
  public void flush() {
    delegate.flush();
  }

  @Override
  public void sendSnapshot(
      GroupMessage.OfRaft message, OutgoingSnapshot snapshot, Consumer<SnapshotResult> done) {
    delegate.sendSnapshot(message, snapshot, done);
  }

  @Override
  public void sendFiles(
      GroupMessage.EntryFiles message, OutgoingSnapshot files, Consumer<SnapshotResult> done) {
    delegate.sendFiles(message, files, done);
  }
}
