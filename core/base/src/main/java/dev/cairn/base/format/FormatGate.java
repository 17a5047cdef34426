package dev.cairn.base.format;

/// Reports which format level may be written and sent now. Thread-safe; that level never decreases.
///
/// Check it before producing a new format, never before decoding or applying one: another member
/// may learn of a new level first.
@FunctionalInterface
public interface FormatGate {
  /// The cluster's active level, as far as this process knows. Every member supports it and has
  /// marked its data directory with it.
  FormatLevel active();

  /// Whether the formats of `level` may be used.
  default boolean allows(FormatLevel level) {
    return active().includes(level);
  }

  /// The level that the cluster is rising to, and at least [#active]. It can fall again, so it only
  /// decides whether a request that needs it is told to retry or is rejected.
  default FormatLevel target() {
    return active();
  }
}
