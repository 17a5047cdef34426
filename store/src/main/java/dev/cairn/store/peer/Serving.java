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

/// What a peer tells the threads on which requests arrive: which Region it serves, and in which
/// capacity. Replaced as a whole whenever one of these changes, except for the lease.
///
/// Thread-safe.
public final class Serving implements RegionView {

  private final Region region;
  private final Standing standing;
  private final Data data;

  /// What a peer is at the moment.
  ///
  /// @param self this peer
  /// @param term its term
  /// @param leader who leads in that term, if it knows
  /// @param initialized whether it has data; otherwise it waits for a snapshot
  /// @param mergedInto the Region that is about to take this one's place, and until then nobody
  ///   serves it; 0 if none is
  public record Standing(
      Peer self, long term, @Nullable Peer leader, boolean initialized, long mergedInto) {
    /// Whether this peer leads.
    public boolean leads() {
      return leader != null && leader.id() == self.id();
    }
  }

  /// The data that answers come from, until it is taken away (the peer removed, its data replaced,
  /// its range cut).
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

    /// Data in `engine`, read under `lease`; `applied` tells how far the Region's log is in it.
    public Data(
        Engine engine, Lease lease, LongSupplier applied, Supplier<GcSafePoints> gcSafePoints) {
      this.engine = engine;
      this.reads = new DataReads(engine);
      this.cachedReads = new DataReads(engine.cached());
      this.lease = lease;
      this.applied = applied;
      this.gcSafePoints = gcSafePoints;
    }

    /// Called before anything happens to the data, so that no answer made from it afterwards gets
    /// out.
    public void takeAway() {
      gone = true;
    }
  }

  /// Serves `region` from `data`.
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

  /// What the peer is.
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

  /// How much the data is read.
  public ReadLoad load() {
    return data.load;
  }

  /// Whether the lease holds, so that this view may be read at once.
  public boolean leaseHolds(long nowNanos) {
    return data.lease.holds(nowNanos);
  }

  /// Whether this peer has held the lease since it began to lead: then it has applied all that
  /// others proposed before.
  public boolean hasHeldLease() {
    return data.lease.hasHeld();
  }

  /// The leader's store says: a Region of that version which has applied `index` has all that will
  /// ever be committed up to `timestamp`.
  public void learnPast(long version, long index, long timestamp) {
    data.past.learn(version, index, timestamp, data.applied.getAsLong());
  }

  /// Up to which timestamp all that will ever be committed is here, as far as is known; 0: nothing
  /// is.
  public long past() {
    return data.past.upTo(region.epoch().version(), data.applied.getAsLong());
  }

  /// Why nobody can read here as of `timestamp` without asking the leader, or null.
  public @Nullable RegionError refusePast(long timestamp) {
    long known = past();
    return Long.compareUnsigned(timestamp, known) <= 0
        ? null
        : new RegionError.DataNotReady(region.id(), standing.self().id(), known);
  }

  /// The first reason not to serve the request here, or null; in the order that clients rely on.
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

  /// What was there before the flashback can still be read; it is what the flashback itself reads.
  private @Nullable RegionError refuseInFlashback(long moment) {
    boolean isServed =
        region.flashback() == 0
            || (moment != 0 && Long.compareUnsigned(moment, region.flashback()) < 0);
    return isServed ? null : new RegionError.FlashbackInProgress(region.id(), region.flashback());
  }

  /// Leave to read, for a request that was let in some time ago. Who led then may follow now, and
  /// whoever leads instead knows nothing of the read: it could commit what ought to have been seen.
  public ReadOutcome grant(RegionContext context) {
    var refusal = refuse(context);
    return refusal == null ? new ReadOutcome.Granted(this) : new ReadOutcome.Refused(refusal);
  }

  /// Why nothing is served just now, or null.
  public @Nullable RegionError refuseInMerge() {
    return standing.mergedInto() == 0
        ? null
        : new RegionError.Merging(region.id(), standing.mergedInto());
  }

  /// Why `key` is not served here, or null.
  public @Nullable RegionError refuseKey(byte[] key) {
    var wanted = Key.of(key);
    return region.range().contains(wanted) ? null : new RegionError.KeyNotInRegion(wanted, region);
  }
}
