package dev.cairn.client.policy;

import java.time.Duration;
import java.util.Objects;

/// How often a whole user operation is retried, such as a call to `CairnClient.retry` or a step of
/// a saga.
///
/// @param maxRetries the number of retries after the first attempt
/// @param backoff the waits between attempts

public record RetryPolicy(int maxRetries, BackoffPolicy backoff) {
  /// 3 retries, with delays of 500 ms, 1 s and 2 s.
  public static final RetryPolicy DEFAULT =
      new RetryPolicy(3, new BackoffPolicy(Duration.ofMillis(500), Duration.ofSeconds(10)));

  /// Validates the settings.
  public RetryPolicy {
    if (maxRetries < 0) {
      throw new IllegalArgumentException("maxRetries must not be negative, but is " + maxRetries);
    }
    Objects.requireNonNull(backoff, "backoff is null");
  }
}
