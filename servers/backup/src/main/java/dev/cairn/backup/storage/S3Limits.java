package dev.cairn.backup.storage;

import java.time.Duration;

/// The limits of S3 requests.
///
/// @param attempts how often a request is sent if it fails with a transient error
/// @param idleTimeout how long an attempt waits for a connection or for the next bytes
/// @param requestTimeout how long a request may take with all its attempts
/// @param pageSize the names in one page of a listing
record S3Limits(int attempts, Duration idleTimeout, Duration requestTimeout, int pageSize) {
  static final S3Limits DEFAULT =
      new S3Limits(4, Duration.ofSeconds(20), Duration.ofMinutes(2), 1000);
}
