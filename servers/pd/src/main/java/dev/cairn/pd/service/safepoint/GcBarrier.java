package dev.cairn.pd.service.safepoint;

/// Keeps the txn safe point from passing a timestamp. Older clients call it a service safe point.
///
/// @param ttlSeconds the time left, or [#FOREVER]
/// @param timestamp the oldest timestamp that it keeps readable
public record GcBarrier(String id, long ttlSeconds, long timestamp) {
  /// The TTL of a barrier that does not expire.
  public static final long FOREVER = Long.MAX_VALUE;

  /// The id prefix of global barriers, which are stored with the cluster scope's.
  static final String GLOBAL_PREFIX = "global:";

  boolean isGlobal() {
    return id.startsWith(GLOBAL_PREFIX);
  }

  GcBarrier withoutGlobalPrefix() {
    return new GcBarrier(id.substring(GLOBAL_PREFIX.length()), ttlSeconds, timestamp);
  }
}
