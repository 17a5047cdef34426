package dev.cairn.store.liveness;

import dev.cairn.base.env.Loop;
import dev.cairn.engine.replicated.Region;
import dev.cairn.engine.replicated.RegionError;
import dev.cairn.multiraft.MultiRaftConfig;
import dev.cairn.multiraft.group.GroupEvent;
import dev.cairn.multiraft.transport.StoreStatus;
import dev.cairn.store.message.LifecycleMessage;
import dev.cairn.store.message.PeerMessage;
import dev.cairn.store.peer.PeerServices;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;
import java.util.function.IntSupplier;
import org.jspecify.annotations.Nullable;

/// Tracks the other stores and tells the affected peers when one fails. Thread-safe.

public final class StoreLiveness implements AutoCloseable {
  static final int PING_TICKS = 2;
  private static final int TIMEOUT_TICKS_MIN = 12;

  private final PeerServices services;
  private final Runnable requestFlush;
  private final IntSupplier debtPercent;
  private final Duration timeout;
  private final QuorumLossTracker quorumLoss;
  private final StoreLivenessMonitor monitor;
  private final RemovedStoreTracker removedStores;
  private final SilenceMonitor silence;

  /// The stores that were given up, each with whether it has been silent since.
  private final Map<Long, BooleanSupplier> silentStores = new ConcurrentHashMap<>();

  /// @param loop runs the timers; nothing slow may share it
  /// @param requestFlush is called every `flushInterval`
  /// @param debtPercent the compaction debt to report to other stores
  public StoreLiveness(
      PeerServices services,
      MultiRaftConfig config,
      Loop loop,
      Duration flushInterval,
      Runnable requestFlush,
      IntSupplier debtPercent) {
    this.services = services;
    this.requestFlush = requestFlush;
    this.debtPercent = debtPercent;
    this.timeout = timeout(config);
    this.quorumLoss = new QuorumLossTracker(services.store());
    var intervals =
        new StoreLivenessMonitor.Intervals(
            config.tick().multipliedBy(PING_TICKS),
            timeout,
            services.raftstore().pdHeartbeatTickInterval(),
            flushInterval);
    this.monitor =
        new StoreLivenessMonitor(
            services.store(),
            services.clock(),
            loop,
            services.regions(),
            services.transport(),
            intervals,
            new Listener());
    var timers =
        new SilenceMonitor.Timers(
            config.tick(),
            config.raft().electionTicks(),
            services.raftstore().raftStoreMaxLeaderLease(),
            timeout);
    this.silence =
        new SilenceMonitor(
            loop, services.clock(), timers, monitor::lastMessageNanos, this::onStoreSilent);
    this.removedStores = new RemovedStoreTracker(services.regions(), services.multiRaft(), monitor);
    services.regions().onPublish(removedStores::onPublish);
  }

  /// How long a store may send nothing before it counts as down.
  public static Duration timeout(MultiRaftConfig config) {
    return config
        .tick()
        .multipliedBy(Math.max(TIMEOUT_TICKS_MIN, config.raft().electionTicks() + 2));
  }

  public void start() {
    monitor.start();
    services.health().onSample(monitor::onSample);
  }

  /// Sends this store's status to the others ahead of the next round.
  public void announceStatus() {
    monitor.sendStatusSoon();
  }

  /// Records that a message has arrived from `store`. Returns false if the connection to that store
  /// is broken. It then counts as silent, and the caller must not pass on its Raft heartbeats.
  public boolean onMessage(long store) {
    if (silence.isDisconnected(store)) {
      // A link reconnects only when it has something to send.
      monitor.sendStatusSoon(store);
      return false;
    }
    monitor.onMessage(store);
    return true;
  }

  /// Records the disk health and zone that `store` has sent. A hung store may be unable to transfer
  /// its leaders, and hibernated followers would never notice, so they are woken up.
  public void onStatus(long store, StoreStatus status) {
    if (!services.health().remotes().update(store, status).diskHung() && status.diskHung()) {
      wakeRegionsOn(store);
    }
  }

  /// Records the lease that a leader on `store` has announced in a heartbeat; 0 for none.
  public void onLeaseAnnounced(long store, int leaseMillis) {
    silence.onLeaseAnnounced(store, leaseMillis);
  }

  /// Records that the connection to `store` is broken.
  public void onDisconnected(long store) {
    silence.onDisconnected(store);
  }

  /// Records that a connection to `store` was made.
  public void onConnected(long store) {
    silence.onConnected(store);
  }

  /// Records that `store` is a tombstone.
  public void onStoreRemoved(long store) {
    removedStores.add(store);
  }

  /// Records that unsafe recovery has declared `store` failed; its messages are dropped from now
  /// on.
  public void onStoreFailed(long store) {
    removedStores.addFailed(store);
  }

  public boolean isFailed(long store) {
    return removedStores.isFailed(store);
  }

  /// An error that names the missing replicas if the Region has no live quorum, otherwise null.
  public @Nullable RegionError checkQuorum(Region region) {
    return quorumLoss.checkQuorum(region);
  }

  private void wakeRegionsOn(long store) {
    var event = new GroupEvent.StoreUnresponsive(store, () -> monitor.isTimedOut(store));
    for (var delegate : services.regions().all()) {
      if (delegate.region().peerOn(store) != null) {
        services.multiRaft().post(delegate.region().id(), event);
      }
    }
  }

  private void onStoreSilent(GroupEvent.StoreSilent event) {
    silentStores.put(event.store(), event.isStillSilent());
    var quorumSilent = new GroupEvent.QuorumSilent(this::isSilent);
    for (var delegate : services.regions().all()) {
      var region = delegate.region();
      var leader = delegate.role().leader();
      // A peer knows no leader during its pre-vote, which it may have to repeat.
      if (leader == null || leader.store() == event.store()) {
        services.multiRaft().post(region.id(), event);
      } else if (delegate.role().isLeader() && !region.hasQuorumWithout(this::isSilent)) {
        services.multiRaft().post(region.id(), quorumSilent);
      }
    }
  }

  private boolean isSilent(long store) {
    var isStillSilent = silentStores.get(store);
    return isStillSilent != null && isStillSilent.getAsBoolean();
  }

  @Override
  public void close() {
    monitor.close();
  }

  private final class Listener implements StoreLivenessMonitor.Callbacks {
    @Override
    public StoreStatus ownStatus() {
      var disk = services.health().state();
      return new StoreStatus(
          disk.latencyMillis(),
          disk.hung(),
          services.semiSync().zone(services.store()),
          services.disk().localUsage(),
          services.health().pdConnection(),
          debtPercent.getAsInt(),
          services.health().phase());
    }

    @Override
    public void onStoreDown(long store) {
      wakeRegionsOn(store);
      quorumLoss.onStoreDown(
          store, Instant.ofEpochMilli(services.clock().wallMillis()).minus(timeout));
      services.transport().locate(store, address -> quorumLoss.setAddress(store, address));
      quorumLoss.logChanges(services.regions().all());
    }

    @Override
    public void onMonitored(long store) {
      silence.watch(store);
    }

    @Override
    public void onStoreUp(long store) {
      quorumLoss.onStoreUp(store);
      quorumLoss.logChanges(services.regions().all());
    }

    @Override
    public void sendRegionHeartbeat(long region) {
      services.multiRaft().trySend(region, new PeerMessage.SendHeartbeat());
    }

    @Override
    public void checkStalePeer(long region) {
      services.multiRaft().trySend(region, new LifecycleMessage.CheckStale());
    }

    @Override
    public void flush() {
      requestFlush.run();
    }
  }
}
