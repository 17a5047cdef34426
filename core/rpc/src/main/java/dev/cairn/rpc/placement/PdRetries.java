package dev.cairn.rpc.placement;

import io.grpc.Status.Code;
import java.time.Duration;
import java.util.Set;

/// How one call to PD is retried.
///
/// @param timeout the total time, including retries
/// @param attemptTimeout how long one attempt may take
/// @param extraCodes the statuses to retry besides those of a leader change or a rate limit
public record PdRetries(Duration timeout, Duration attemptTimeout, Set<Code> extraCodes) {
  public PdRetries {
    extraCodes = Set.copyOf(extraCodes);
  }

  /// For a call whose failure would end a long job, such as a backup. It is retried after every
  /// status that an overloaded or stopping member may cause.
  public static PdRetries forJob(Duration timeout, Duration attemptTimeout) {
    return new PdRetries(
        timeout,
        attemptTimeout,
        Set.of(Code.CANCELLED, Code.ABORTED, Code.RESOURCE_EXHAUSTED, Code.UNKNOWN, Code.INTERNAL));
  }
}
