package dev.cairn.store.peer;

import dev.cairn.base.bytes.Key;
import dev.cairn.engine.Engine;
import dev.cairn.engine.Reads;
import dev.cairn.engine.Snapshot;
import dev.cairn.engine.replicated.GcSafePoints;
import dev.cairn.engine.replicated.Peer;
import dev.cairn.engine.replicated.ReadOutcome;
import dev.cairn.engine.replicated.Region;
import dev.cairn.engine.replicated.RegionContext;
import dev.cairn.engine.replicated.RegionError;
import dev.cairn.engine.replicated.RegionView;
import dev.cairn.multiraft.group.Lease;
import dev.cairn.store.load.ReadLoad;
import dev.cairn.store.region.DataReads;
import java.util.List;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The read delegate: a peer's Region and role as published to request threads, which use it to
/// validate requests and serve local reads. It is replaced whenever either changes; the lease is
/// shared.
///
/// Thread-safe.
public final class Serving implements RegionView {

  private final Region region;
  private final Standing standing;
  private final Data data;

  /// A peer's role in its Region.
  ///
  /// @param leader the leader in `term`, if known
  /// @param initialized whether the peer has data; otherwise it waits for a snapshot
  /// @param mergedInto the target of a pending merge, during which nothing is served; 0 for none
  public record Standing(
      Peer self, long term, @Nullable Peer leader, boolean initialized, long mergedInto) {
    public boolean leads() {
      return leader != null && leader.id() == self.id();
    }
  }

  /// Access to the peer's data, valid until the peer is removed, its data is replaced or its range
  /// shrinks.
  public static final class Data {
    private final Engine engine;
    private final Reads reads;
    private final Reads cachedReads;
    private final Lease lease;
    private final LongSupplier applied;
    private final Supplier<GcSafePoints> gcSafePoints;
    private final Past past = new Past();
    private final ReadLoad load = new ReadLoad();
    private volatile boolean gone;

    /// @param applied supplies the Region's applied index
    public Data(
        Engine engine, Lease lease, LongSupplier applied, Supplier<GcSafePoints> gcSafePoints) {
      this.engine = engine;
      this.reads = new DataReads(engine);
      this.cachedReads = new DataReads(engine.cached());
      this.lease = lease;
      this.applied = applied;
      this.gcSafePoints = gcSafePoints;
    }

    /// Must be called before the data is deleted or replaced, so that no later read of it is
    /// returned.
    public void takeAway() {
      gone = true;
    }
  }

  public Serving(Region region, Standing standing, Data data) {
    this.region = region;
    this.standing = standing;
    this.data = data;
  }

  @Override
  public Region region() {
    return region;
  }

  @Override
  public long term() {
    return standing.term();
  }

  public Standing standing() {
    return standing;
  }

  @Override
  public Reads reads() {
    return data.reads;
  }

  @Override
  public Reads cachedReads() {
    return data.cachedReads;
  }

  @Override
  public Snapshot snapshot() {
    return DataReads.snapshot(data.engine.snapshot());
  }

  @Override
  public @Nullable RegionError confirm() {
    return data.gone ? new RegionError.RegionNotFound(region.id()) : null;
  }

  @Override
  public void countRead(byte[] key, long bytes) {
    data.load.count(key, bytes);
  }

  @Override
  public void countRead(Key from, Key to, long bytes) {
    data.load.count(from, to, bytes);
  }

  @Override
  public GcSafePoints gcSafePoints() {
    return data.gcSafePoints.get();
  }

  /// Makes [#confirm] fail from now on.
  public void invalidate() {
    data.takeAway();
  }

  /// The read statistics.
  public ReadLoad load() {
    return data.load;
  }

  /// Whether the leader lease is valid, so that a local read is allowed.
  public boolean leaseHolds(long nowNanos) {
    return data.lease.isValid(nowNanos);
  }

  /// Whether this peer has held the lease since its election, and so has applied all entries of
  /// earlier leaders.
  public boolean hasHeldLease() {
    return data.lease.hasBeenValid();
  }

  /// Records the leader's resolved ts, which holds for that epoch version once `index` is applied.
  public void learnPast(long version, long index, long timestamp) {
    data.past.learn(version, index, timestamp, data.applied.getAsLong());
  }

  /// The highest timestamp at which this replica can serve stale reads, or 0 if it is unknown.
  public long past() {
    return data.past.upTo(region.epoch().version(), data.applied.getAsLong());
  }

  /// Returns DataIsNotReady if `timestamp` is above the safe ts, otherwise null.
  public @Nullable RegionError refusePast(long timestamp) {
    long known = past();
    return Long.compareUnsigned(timestamp, known) <= 0
        ? null
        : new RegionError.DataNotReady(region.id(), standing.self().id(), known);
  }

  /// Returns the first error for the request, or null. Clients rely on the order of the checks.
  public @Nullable RegionError refuse(RegionContext context) {
    if (!standing.leads() && !context.anyReplica()) {
      return new RegionError.NotLeader(region.id(), standing.leader());
    }
    if (context.peer() != 0 && context.peer() != standing.self().id()) {
      return new RegionError.PeerNotMatch(region.id(), context.peer(), standing.self().id());
    }
    if (!standing.initialized()) {
      return new RegionError.NotInitialized(region.id());
    }
    if (context.term() != 0 && context.term() + 1 < standing.term()) {
      return new RegionError.StaleCommand();
    }
    if (context.epoch().version() != region.epoch().version()) {
      return new RegionError.EpochNotMatch(List.of(region));
    }
    var merging = refuseInMerge();
    return merging == null ? refuseInFlashback(context.moment()) : merging;
  }

  /// Reads from before the flashback's start are allowed; the flashback itself needs them.
  private @Nullable RegionError refuseInFlashback(long moment) {
    boolean isServed =
        region.flashback() == 0
            || (moment != 0 && Long.compareUnsigned(moment, region.flashback()) < 0);
    return isServed ? null : new RegionError.FlashbackInProgress(region.id(), region.flashback());
  }

  /// Grants a read that had to wait, after validating it again. The peer may have lost leadership,
  /// and the new leader, unaware of the read, could commit a write that the read should have seen.
  public ReadOutcome grant(RegionContext context) {
    var refusal = refuse(context);
    return refusal == null ? new ReadOutcome.Granted(this) : new ReadOutcome.Refused(refusal);
  }

  /// Returns an error if the Region is a merge source, otherwise null.
  public @Nullable RegionError refuseInMerge() {
    return standing.mergedInto() == 0
        ? null
        : new RegionError.Merging(region.id(), standing.mergedInto());
  }

  /// Returns KeyNotInRegion if `key` is outside the Region, otherwise null.
  public @Nullable RegionError refuseKey(byte[] key) {
    var wanted = Key.of(key);
    return region.range().contains(wanted) ? null : new RegionError.KeyNotInRegion(wanted, region);
  }
}
