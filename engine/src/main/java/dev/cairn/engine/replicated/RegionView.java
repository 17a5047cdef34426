package dev.cairn.engine.replicated;

import dev.cairn.base.bytes.Key;
import dev.cairn.engine.Reads;
import dev.cairn.engine.Snapshot;
import org.jspecify.annotations.Nullable;

/// Leave to read a Region's data, as of a moment after the request arrived.
///
/// Use: check keys against [Region#range], read, then ask [#confirm] before answering. A view is
/// for the request that it was given to; it holds nothing and needs no closing. Keys are the
/// client's keys.
public interface RegionView {
  /// The Region as it is here.
  Region region();

  /// The term in which the view was given out.
  long term();

  /// Reads of the engine as it is at each call: for single keys.
  Reads reads();

  /// The same without disk I/O: see [dev.cairn.engine.Engine#cached].
  default Reads cachedReads() {
    return reads();
  }

  /// One consistent view for several reads; to be closed. It loses data when the replica is
  /// removed, so call [#confirm] after the last read.
  Snapshot snapshot();

  /// Null if what was read so far is good; else why the answer must be thrown away: the Region was
  /// changed or removed here meanwhile.
  @Nullable RegionError confirm();

  /// The GC safe points known to this store. They advance before GC deletes anything, so a check
  /// made after reading covers all that was read.
  default GcSafePoints gcSafePoints() {
    return GcSafePoints.NONE;
  }

  /// Counts what a client's request has read, so that a Region that is read too much is noticed:
  /// one key, and how many bytes were found. Cheap.
  default void countRead(byte[] key, long bytes) {}

  /// The same for all keys from `from` (inclusive) to `to` (empty: without end).
  default void countRead(Key from, Key to, long bytes) {}
}
