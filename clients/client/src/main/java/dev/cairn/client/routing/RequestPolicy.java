package dev.cairn.client.routing;

import dev.cairn.client.policy.BackoffPolicy;
import java.time.Duration;

/// How the requests of a call are retried.
///
/// @param attemptTimeout how long one request waits for its response

public record RequestPolicy(Duration attemptTimeout, BackoffPolicy backoff) {
  /// 3 seconds for each attempt.
  public static final RequestPolicy DEFAULT =
      new RequestPolicy(Duration.ofSeconds(3), BackoffPolicy.DEFAULT);
}
