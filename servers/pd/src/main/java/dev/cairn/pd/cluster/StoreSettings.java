package dev.cairn.pd.cluster;

import dev.cairn.engine.replicated.RawFormat;
import org.jspecify.annotations.Nullable;

/// The settings of a store that concern the other stores.
///
/// @param rawFormat null if not reported
/// @param messageLimit the size in bytes of the largest gRPC message it accepts; 0 if not reported
public record StoreSettings(@Nullable RawFormat rawFormat, long messageLimit) {
  /// Nothing is reported.
  public static final StoreSettings UNKNOWN = new StoreSettings(null, 0);
}
