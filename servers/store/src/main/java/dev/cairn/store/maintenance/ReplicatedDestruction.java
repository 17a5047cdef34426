package dev.cairn.store.maintenance;

import dev.cairn.base.bytes.KeyRange;
import dev.cairn.base.env.Loop;
import dev.cairn.base.format.FormatLevel;
import dev.cairn.engine.CorruptDataException;
import dev.cairn.engine.replicated.ReadOutcome;
import dev.cairn.engine.replicated.RegionError;
import dev.cairn.multiraft.transport.GroupMessage;
import dev.cairn.multiraft.transport.MessageEpoch;
import dev.cairn.multiraft.transport.PeerRef;
import dev.cairn.store.message.ReadMessage;
import dev.cairn.store.message.WriteMessage;
import dev.cairn.store.peer.PeerServices;
import dev.cairn.store.peer.ReadDelegate;
import dev.cairn.store.region.LocalStateStorage;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Serves one UnsafeDestroyRange on this store. It repeats these steps for each replica in the
/// range, until all are done:
///
/// 1. The replica applies its log up to a read index.
/// 2. If it has no data in the range, it is done.
/// 3. Otherwise it asks its leader to propose the deletion.
///
/// Only log entries delete, so the replicas stay equal whichever stores are called, and whatever
/// snapshots are under way. Below format level 4 there is no such entry: a replica is done after
/// step 1, and the store then runs a [RangeDestruction].
///
/// Threads: the read pool, and `timer` between two rounds.
public final class ReplicatedDestruction {
  private static final Duration PAUSE = Duration.ofMillis(10);

  /// The call fails once no replica was done for so long.
  private static final Duration STALL_TIMEOUT = Duration.ofSeconds(20);

  private static final int REGIONS_PER_ROUND = 128;

  private final PeerServices services;
  private final EngineMaintenance maintenance;
  private final Loop timer;
  private final KeyRange range;
  private final Consumer<@Nullable RegionError> callback;
  private final boolean usesLog;

  /// The epoch version at which each Region was done.
  private final Map<Long, Long> done = new ConcurrentHashMap<>();

  private volatile long progressNanos;
  private volatile boolean hasRequested;

  /// @param range must have an end
  public ReplicatedDestruction(
      PeerServices services,
      EngineMaintenance maintenance,
      Loop timer,
      KeyRange range,
      Consumer<@Nullable RegionError> callback) {
    this.services = services;
    this.maintenance = maintenance;
    this.timer = timer;
    this.range = range;
    this.callback = callback;
    this.usesLog = services.pd().formatLevel().includes(FormatLevel.LEVEL_4);
    this.progressNanos = services.clock().monotonicNanos();
  }

  /// Starts the next round. Never blocks.
  public void run() {
    if (!services.readPool().tryExecute(this::runRound)) {
      fail("the read pool is full");
    }
  }

  private void runRound() {
    List<Long> pending =
        services.regions().overlapping(range).stream()
            .filter(region -> !isDone(region))
            .limit(REGIONS_PER_ROUND)
            .toList();
    if (pending.isEmpty()) {
      finish();
    } else if (services.clock().monotonicNanos() - progressNanos > STALL_TIMEOUT.toNanos()) {
      fail("its replica of Region " + pending.getFirst() + " lags or has no leader");
    } else {
      var unanswered = new AtomicInteger(pending.size());
      Runnable next =
          () -> {
            if (unanswered.decrementAndGet() == 0) {
              timer.schedule(PAUSE, this::run);
            }
          };
      pending.forEach(region -> catchUp(region, next));
    }
  }

  private boolean isDone(long region) {
    var replica = services.regions().get(region);
    return replica != null && done.getOrDefault(region, -1L) == replica.region().epoch().version();
  }

  private void catchUp(long region, Runnable next) {
    var replica = services.regions().get(region);
    Consumer<ReadOutcome> onRead =
        outcome -> {
          if (outcome instanceof ReadOutcome.Granted(ReadDelegate current)) {
            onCaughtUp(current);
          }
          next.run();
        };
    if (replica == null
        || !replica.role().initialized()
        || !services
            .multiRaft()
            .trySend(
                region,
                new ReadMessage.ReadIndex(replica.region().epoch().version(), null, onRead))) {
      next.run();
    }
  }

  private void onCaughtUp(ReadDelegate replica) {
    var region = replica.region();
    long applied = LocalStateStorage.applied(services.engine(), region.id()).index();
    if (usesLog && hasData(replica)) {
      request(replica, applied);
    } else if (replica.confirm() == null) {
      done.put(region.id(), region.epoch().version());
      progressNanos = services.clock().monotonicNanos();
    }
  }

  private boolean hasData(ReadDelegate replica) {
    var own = replica.region().range();
    if (!own.overlaps(range)) {
      return false;
    }
    try (var snapshot = replica.snapshot()) {
      for (var family : RangeDestruction.FAMILIES) {
        try (var cursor = snapshot.cursor(family, own.intersection(range))) {
          if (cursor.seekToFirst()) {
            return true;
          }
        }
      }
      return false;
    } catch (CorruptDataException _) {
      return true;
    }
  }

  private void request(ReadDelegate replica, long applied) {
    var self = replica.role().self();
    var leader = replica.role().leader();
    if (leader == null) {
      return;
    }
    var epoch = replica.region().epoch();
    var request =
        new GroupMessage.DestroyRange(
            replica.region().id(),
            new PeerRef(self.id(), self.store(), false),
            new PeerRef(leader.id(), leader.store(), false),
            new MessageEpoch(epoch.confVer(), epoch.version(), services.disk().localUsage()),
            replica.term(),
            applied,
            range);
    hasRequested = true;
    if (replica.role().isLeader()) {
      services.multiRaft().trySend(request.group(), new WriteMessage.DestroyRange(request));
    } else {
      services.transport().send(request);
      services.transport().flush();
    }
  }

  private void finish() {
    if (usesLog) {
      maintenance.compactDestroyed(range);
      callback.accept(null);
    } else if (!maintenance.destroyRange(range, () -> callback.accept(null))) {
      fail("the background queue is full");
    }
  }

  private void fail(String cause) {
    var text =
        "store %d has not destroyed the range, because %s; send the request again"
            .formatted(services.store(), cause);
    callback.accept(
        hasRequested
            ? new RegionError.Undetermined(text)
            : new RegionError.ServerBusy(text, PeerServices.BUSY_BACKOFF_MILLIS));
  }
}
