package dev.cairn.client.saga.internal;

/// The lease of an unfinished run.
///
/// @param token the owner's fencing token
record RunLease(long token, long expiresMillis) {
  /// A lease that its owner has given up.
  static final RunLease RELEASED = new RunLease(0, 0);

  boolean isExpired(long nowMillis) {
    return nowMillis >= expiresMillis;
  }
}
