package dev.cairn.store.transfer;

import dev.cairn.engine.replicated.Peer;
import dev.cairn.engine.replicated.RegionError;
import dev.cairn.multiraft.MultiRaft;
import dev.cairn.raft.Message;
import dev.cairn.store.health.DiskState;
import dev.cairn.store.health.StoreHealth;
import dev.cairn.store.message.ApplyResult;
import dev.cairn.store.message.PeerMessage;
import dev.cairn.store.message.TransferMessage;
import dev.cairn.store.peer.ReadDelegate;
import dev.cairn.store.peer.RegionMap;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/// Moves leaders off this store while its disk is degraded, and redirects clients.
///
/// In-memory pessimistic locks are not written out first, since that would wait for the disk.
///
/// Thread: the health loop; [#redirect] and [#onHeartbeat] from any.
public final class LeaderEvictor {
  private static final int SAMPLES_PER_ATTEMPT = 5;
  private static final int HANDOVER_SAMPLES = 10;

  private final StoreHealth health;
  private final RegionMap regions;
  private final MultiRaft<PeerMessage, ApplyResult> multiRaft;

  /// The age of each eviction in samples, by Region.
  private final Map<Long, Long> evictions = new ConcurrentHashMap<>();

  /// The newest heartbeat of each Region, for when the poller is blocked and publishes no leader.
  private final Map<Long, Message.Heartbeat> heartbeats = new ConcurrentHashMap<>();

  public LeaderEvictor(
      StoreHealth health, RegionMap regions, MultiRaft<PeerMessage, ApplyResult> multiRaft) {
    this.health = health;
    this.regions = regions;
    this.multiRaft = multiRaft;
  }

  public void onSample(DiskState disk) {
    if (!disk.isDegraded()) {
      evictions.clear();
      heartbeats.clear();
      return;
    }
    for (var delegate : regions.all()) {
      long region = delegate.region().id();
      if (otherLeader(delegate) != null) {
        evictions.remove(region);
      } else if (health.shouldEvictLeader(delegate.region())) {
        long age = evictions.merge(region, 1L, Long::sum);
        if (delegate.role().isLeader() && age % SAMPLES_PER_ATTEMPT == 1) {
          multiRaft.trySend(region, new TransferMessage.EvictLeader());
        }
      }
    }
  }

  /// The error that sends a client elsewhere, or null if the request is to be served here.
  ///
  /// During the handover it is StaleCommand, which the Java and Go clients retry in place.
  /// NotLeader without a leader would make them ask PD, which may be down.
  public @Nullable RegionError redirect(ReadDelegate delegate) {
    var region = delegate.region();
    if (!health.shouldEvictLeader(region)) {
      return null;
    }
    var leader = otherLeader(delegate);
    if (leader != null) {
      return new RegionError.NotLeader(region.id(), leader);
    }
    if (evictions.getOrDefault(region.id(), 0L) <= HANDOVER_SAMPLES) {
      return new RegionError.StaleCommand();
    }
    return health.state().hung() ? new RegionError.NotLeader(region.id(), null) : null;
  }

  public void onHeartbeat(long region, Message.Heartbeat heartbeat) {
    if (health.state().hung()) {
      heartbeats.merge(region, heartbeat, (old, next) -> next.term() > old.term() ? next : old);
    }
  }

  private @Nullable Peer otherLeader(ReadDelegate delegate) {
    var heartbeat = heartbeats.get(delegate.region().id());
    if (heartbeat != null && heartbeat.term() >= delegate.term()) {
      return delegate.region().peer(heartbeat.from());
    }
    return delegate.role().isLeader() ? null : delegate.role().leader();
  }
}
