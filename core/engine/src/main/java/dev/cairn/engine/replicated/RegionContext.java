package dev.cairn.engine.replicated;

import org.jspecify.annotations.Nullable;

/// The target and options of a request to a Region, as the client sees the cluster.
///
/// @param region the Region's id
/// @param store the store id that the client expects, 0 if unspecified
/// @param peer the peer id that the client expects, 0 if unspecified
/// @param epoch the Region epoch that the client knows
/// @param term the leader's term that the client knows, 0 if unspecified
/// @param from which replicas may serve a read
/// @param diskAtMost the highest disk usage at which a write is attempted; writes that only delete
///   may be allowed beyond it
/// @param readTerm the term of the read that a write depends on, 0 if none. The write is rejected
///   in any other term, because another leader may have written in between
/// @param moment the read timestamp, 0 for the latest data. A Region in a flashback serves only
///   reads from before the flashback
/// @param stages records the request's timing, or null
public record RegionContext(
    long region,
    long store,
    long peer,
    Epoch epoch,
    long term,
    ReadFrom from,
    DiskUsage diskAtMost,
    long readTerm,
    long moment,
    @Nullable TimeDetails stages) {
  /// For requests that do not depend on an earlier read.
  public RegionContext(
      long region,
      long store,
      long peer,
      Epoch epoch,
      long term,
      ReadFrom from,
      DiskUsage diskAtMost) {
    this(region, store, peer, epoch, term, from, diskAtMost, 0, 0, TimeDetails.current());
  }

  /// For requests that are rejected when a disk is almost full. `anyReplica` allows a follower
  /// read.
  public RegionContext(
      long region, long store, long peer, Epoch epoch, long term, boolean anyReplica) {
    this(
        region,
        store,
        peer,
        epoch,
        term,
        anyReplica ? new ReadFrom.AnyReplica(null) : ReadFrom.Leader.INSTANCE,
        DiskUsage.NORMAL);
  }

  /// Whether a replica other than the leader may serve the read.
  public boolean anyReplica() {
    return !(from instanceof ReadFrom.Leader);
  }

  /// A copy for a write that depends on data read from `view`.
  public RegionContext fencedBy(RegionView view) {
    return new RegionContext(
        region, store, peer, epoch, term, from, diskAtMost, view.term(), moment, stages);
  }

  /// A copy for a write that is attempted at least up to disk usage `usage`.
  public RegionContext allowing(DiskUsage usage) {
    return new RegionContext(
        region, store, peer, epoch, term, from, diskAtMost.max(usage), readTerm, moment, stages);
  }

  /// A copy without timing, for a write that continues after the response is sent.
  public RegionContext unobserved() {
    return new RegionContext(
        region, store, peer, epoch, term, from, diskAtMost, readTerm, moment, null);
  }

  /// A copy for a read at `timestamp`.
  public RegionContext at(long timestamp) {
    return new RegionContext(
        region, store, peer, epoch, term, from, diskAtMost, readTerm, timestamp, stages);
  }
}
