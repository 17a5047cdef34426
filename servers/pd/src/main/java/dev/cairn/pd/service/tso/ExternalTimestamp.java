package dev.cairn.pd.service.tso;

import dev.cairn.pd.metadata.kv.MetaBatch;
import dev.cairn.pd.metadata.kv.MetaKeys;
import dev.cairn.pd.metadata.kv.MetaNumberCodec;
import dev.cairn.pd.metadata.kv.MetaStore;

/// A timestamp that clients share through PD. A tool that replicates another cluster into this one
/// sets it to the point up to which the copy is consistent, and readers read at it. It only
/// increases. Thread-safe.
///
/// The error messages are upstream's, because tools match them.
public final class ExternalTimestamp {
  private final MetaStore meta;

  /// Uses the value stored in `meta`.
  public ExternalTimestamp(MetaStore meta) {
    this.meta = meta;
  }

  /// The current value, or 0 if it was never set.
  public long get() {
    return MetaNumberCodec.read(meta, MetaKeys.TSO_EXTERNAL, 0);
  }

  /// Advances the value to `timestamp`, which must not be in the future. Blocks until it is
  /// durable.
  ///
  /// @param now a freshly allocated timestamp
  /// @throws IllegalArgumentException if `timestamp` is in the future or not above the current
  ///   value
  public synchronized void advance(long timestamp, long now) {
    if (Long.compareUnsigned(timestamp, now) > 0) {
      throw new IllegalArgumentException(
          "the external timestamp should not be larger than global ts");
    }
    if (Long.compareUnsigned(timestamp, get()) <= 0) {
      throw new IllegalArgumentException(
          "the external timestamp should be larger than current external timestamp");
    }
    meta.apply(new MetaBatch().put(MetaKeys.TSO_EXTERNAL, timestamp));
  }
}
