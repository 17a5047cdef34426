package dev.cairn.engine.replicated;

import dev.cairn.base.bytes.Key;
import dev.cairn.engine.Reads;
import dev.cairn.engine.Snapshot;
import org.jspecify.annotations.Nullable;

/// Read access to a Region's data, as of a moment after the request arrived.
///
/// Check keys against [Region#range], read, then call [#confirm] before responding. A view serves
/// one request, holds no resources and needs no closing. Keys are client keys.
public interface RegionView {
  /// The Region as this replica knows it.
  Region region();

  /// The term in which the view was granted.
  long term();

  /// Reads of the engine's latest state, for single keys.
  Reads reads();

  /// The same without disk I/O: see [dev.cairn.engine.Engine#cached].
  default Reads cachedReads() {
    return reads();
  }

  /// A consistent snapshot for several reads; must be closed. It loses data when the replica is
  /// removed, so call [#confirm] after the last read.
  Snapshot snapshot();

  /// Null if the reads so far are valid. Otherwise the Region has changed or was removed from this
  /// store, and the caller must discard the results and return the error.
  @Nullable RegionError confirm();

  /// The GC safe points known to this store. They advance before GC deletes anything, so a check
  /// made after reading covers all that was read.
  default GcSafePoints gcSafePoints() {
    return GcSafePoints.NONE;
  }

  /// Whether the Region's writes are tracked, so that a deletion must also name its missing keys.
  default boolean tracksWrites() {
    return false;
  }

  /// The version of the buckets that this replica has reported to PD, or 0.
  default long bucketsVersion() {
    return 0;
  }

  /// Records a client's read of one key and `bytes` of results, for hot Region detection. Cheap.
  default void countRead(byte[] key, long bytes) {}

  /// The same for the keys from `from` (inclusive) to `to` (empty means unbounded).
  default void countRead(Key from, Key to, long bytes) {}
}
