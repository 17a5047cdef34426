package dev.cairn.store.peer;

import dev.cairn.base.bytes.Key;
import dev.cairn.base.bytes.KeyRange;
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
import dev.cairn.store.load.WriteLoad;
import dev.cairn.store.region.DataReads;
import java.util.List;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The read delegate: a peer's Region and role as published to request threads, which use it to
/// validate requests and serve local reads. It is replaced whenever either changes; the lease is
/// shared.
///
/// Thread-safe.
public final class ReadDelegate implements RegionView {

  private final Region region;
  private final PeerRole role;
  private final DataHandle data;

  /// A peer's role in its Region.
  ///
  /// @param leader the leader in `term`, if known
  /// @param initialized whether the peer has data; otherwise it waits for a snapshot
  /// @param mergeTarget the target of a pending merge, during which nothing is served; 0 for none
  public record PeerRole(
      Peer self, long term, @Nullable Peer leader, boolean initialized, long mergeTarget) {
    public boolean isLeader() {
      return leader != null && leader.id() == self.id();
    }
  }

  /// Access to the peer's data, valid until the peer is removed, its data is replaced or its range
  /// shrinks.
  public static final class DataHandle {
    private final Engine engine;
    private final Reads reads;
    private final Reads cachedReads;
    private final Lease lease;
    private final LongSupplier applied;
    private final Supplier<GcSafePoints> gcSafePoints;
    private final RegionReadProgress readProgress = new RegionReadProgress();
    private final ReadLoad load = new ReadLoad();
    private final WriteLoad writeLoad = new WriteLoad();
    private volatile boolean invalidated;
    private volatile long bucketsVersion;
    private volatile Predicate<KeyRange> isTracked = _ -> false;

    /// @param applied supplies the Region's applied index
    public DataHandle(
        Engine engine, Lease lease, LongSupplier applied, Supplier<GcSafePoints> gcSafePoints) {
      this.engine = engine;
      this.reads = new DataReads(engine);
      this.cachedReads = new DataReads(engine.cached());
      this.lease = lease;
      this.applied = applied;
      this.gcSafePoints = gcSafePoints;
    }

    /// See [RegionView#tracksWrites].
    DataHandle trackedIf(Predicate<KeyRange> condition) {
      isTracked = condition;
      return this;
    }

    /// Must be called before the data is deleted or replaced, so that no later read of it is
    /// returned.
    public void invalidate() {
      invalidated = true;
    }
  }

  public ReadDelegate(Region region, PeerRole role, DataHandle data) {
    this.region = region;
    this.role = role;
    this.data = data;
  }

  @Override
  public Region region() {
    return region;
  }

  @Override
  public long term() {
    return role.term();
  }

  public PeerRole role() {
    return role;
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
    return data.invalidated ? new RegionError.RegionNotFound(region.id()) : null;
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

  @Override
  public boolean tracksWrites() {
    return data.isTracked.test(region.range());
  }

  @Override
  public long bucketsVersion() {
    return role.isLeader() ? data.bucketsVersion : 0;
  }

  public void setBucketsVersion(long version) {
    data.bucketsVersion = version;
  }

  boolean hasSameRegionAndData(ReadDelegate other) {
    return region.equals(other.region) && data.equals(other.data);
  }

  /// Makes [#confirm] fail from now on.
  public void invalidate() {
    data.invalidate();
  }

  /// The read statistics.
  public ReadLoad load() {
    return data.load;
  }

  public WriteLoad writeLoad() {
    return data.writeLoad;
  }

  /// Whether the leader lease is valid, so that a local read is allowed.
  public boolean hasValidLease(long nowNanos) {
    return data.lease.isValid(nowNanos);
  }

  /// Whether this peer has held the lease since its election, and so has applied all entries of
  /// earlier leaders.
  public boolean hasHeldLease() {
    return data.lease.hasBeenValid();
  }

  /// Records the leader's resolved ts, which holds for that epoch version once `index` is applied.
  public void updateSafeTs(long version, long index, long resolvedTs) {
    data.readProgress.update(version, index, resolvedTs, data.applied.getAsLong());
  }

  /// The highest timestamp at which this replica can serve stale reads, or 0 if it is unknown.
  public long safeTs() {
    return data.readProgress.safeTs(region.epoch().version(), data.applied.getAsLong());
  }

  /// Returns DataIsNotReady if `timestamp` is above the safe ts, otherwise null.
  public @Nullable RegionError checkStaleRead(long timestamp) {
    long safeTs = safeTs();
    return Long.compareUnsigned(timestamp, safeTs) <= 0
        ? null
        : new RegionError.DataNotReady(region.id(), role.self().id(), safeTs);
  }

  /// Returns the first error for the request, or null. Clients rely on the order of the checks.
  public @Nullable RegionError validate(RegionContext context) {
    if (!role.isLeader() && !context.anyReplica()) {
      return new RegionError.NotLeader(region.id(), role.leader());
    }
    if (context.peer() != 0 && context.peer() != role.self().id()) {
      return new RegionError.PeerNotMatch(region.id(), context.peer(), role.self().id());
    }
    if (!role.initialized()) {
      return new RegionError.NotInitialized(region.id());
    }
    if (context.term() != 0 && context.term() + 1 < role.term()) {
      return new RegionError.StaleCommand();
    }
    if (context.epoch().version() != region.epoch().version()) {
      return new RegionError.EpochNotMatch(List.of(region));
    }
    var merging = checkNotMerging();
    return merging == null ? checkFlashback(context.moment()) : merging;
  }

  /// Reads from before the flashback's start are allowed; the flashback itself needs them.
  private @Nullable RegionError checkFlashback(long readTs) {
    boolean isServed =
        region.flashback() == 0
            || (readTs != 0 && Long.compareUnsigned(readTs, region.flashback()) < 0);
    return isServed ? null : new RegionError.FlashbackInProgress(region.id(), region.flashback());
  }

  /// Grants a read that had to wait, after validating it again. The peer may have lost leadership,
  /// and the new leader, unaware of the read, could commit a write that the read should have seen.
  public ReadOutcome grant(RegionContext context) {
    var error = validate(context);
    return error == null ? new ReadOutcome.Granted(this) : new ReadOutcome.Refused(error);
  }

  /// Returns an error if the Region is a merge source, otherwise null.
  public @Nullable RegionError checkNotMerging() {
    return role.mergeTarget() == 0
        ? null
        : new RegionError.Merging(region.id(), role.mergeTarget());
  }

  /// Returns KeyNotInRegion if `key` is outside the Region, otherwise null.
  public @Nullable RegionError checkKey(byte[] key) {
    var requested = Key.of(key);
    return region.range().contains(requested)
        ? null
        : new RegionError.KeyNotInRegion(requested, region);
  }
}
