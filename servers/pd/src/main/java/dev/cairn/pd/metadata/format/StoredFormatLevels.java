package dev.cairn.pd.metadata.format;

import dev.cairn.base.bytes.Key;
import dev.cairn.base.format.ClusterFormat;
import dev.cairn.base.format.FormatGate;
import dev.cairn.base.format.FormatLevel;
import dev.cairn.pd.metadata.kv.MetaBatch;
import dev.cairn.pd.metadata.kv.MetaNumberCodec;
import dev.cairn.pd.metadata.kv.MetaView;
import org.jspecify.annotations.Nullable;

/// The cluster's format levels in PD's metadata. Thread-safe.
///
/// ```
/// format/required   number   members must support it and mark their directories; absent: 1
/// format/active     number   may be used; never above the required level; absent: 1
/// format/hold       number   an administrator's upper limit for both; absent: none
/// ```
///
/// @param meta read on every call
public record StoredFormatLevels(MetaView meta) implements FormatGate {
  static final Key REQUIRED = Key.of("format/required");
  static final Key ACTIVE = Key.of("format/active");
  static final Key HOLD = Key.of("format/hold");

  @Override
  public FormatLevel active() {
    return read(ACTIVE);
  }

  /// The level that a member must support to register or join.
  public FormatLevel required() {
    return read(REQUIRED);
  }

  /// The level at which an administrator holds the cluster, or null.
  public @Nullable FormatLevel hold() {
    return meta.get(HOLD) == null ? null : read(HOLD);
  }

  /// Adds recovered levels to `batch`. A null `hold` leaves the hold as it is.
  public static void put(MetaBatch batch, ClusterFormat levels, @Nullable FormatLevel hold) {
    batch.put(REQUIRED, levels.required().number()).put(ACTIVE, levels.active().number());
    if (hold != null) {
      batch.put(HOLD, hold.number());
    }
  }

  private FormatLevel read(Key key) {
    return new FormatLevel(Math.toIntExact(MetaNumberCodec.read(meta, key, 1)));
  }
}
