package dev.cairn.server.recovery;

import dev.cairn.base.env.Loops;
import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.ErrorCode;
import dev.cairn.rpc.placement.PdClient;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/// Holds up the start of a store with data while PD is empty or being recovered.
///
/// @param pd a client that accepts only the store's cluster id
public record StartupWait(PdClient pd, SurveyReporter reporter, Loops loops) {
  private static final Duration POLL_INTERVAL = Duration.ofSeconds(1);
  private static final Duration RETRY_DELAY = Duration.ofMillis(500);

  /// PD may change its phase between a failed call and the poll that follows.
  private static final int FAILURES_MAX = 3;

  /// Returns once PD serves the store's cluster. Throws [CairnException] if PD is unreachable or
  /// serves another one.
  public void await() {
    int failures = 0;
    boolean sawRecovery = false;
    while (true) {
      var answer = pd.isBootstrapped();
      while (!isDoneWithin(answer, POLL_INTERVAL)) {
        sawRecovery |= mustWait();
      }
      try {
        var _ = PdClient.await(answer);
        return;
      } catch (CairnException e) {
        boolean mustWait = mustWait();
        sawRecovery |= mustWait;
        failures = mustWait ? 0 : failures + 1;
        if (failures == FAILURES_MAX || !(sawRecovery || e.code() == ErrorCode.CLUSTER_MISMATCH)) {
          throw e;
        }
      }
      var _ = isDoneWithin(new CompletableFuture<>(), RETRY_DELAY);
    }
  }

  private boolean mustWait() {
    return reporter.poll() == SurveyReporter.Outcome.AWAITS_RECOVERY;
  }

  private boolean isDoneWithin(CompletableFuture<?> future, Duration timeout) {
    var done = new CompletableFuture<Boolean>();
    var _ = future.whenComplete((_, _) -> done.complete(true));
    try (var loop = loops.open("await-pd", done::completeExceptionally)) {
      loop.schedule(timeout, () -> done.complete(false));
      return PdClient.await(done);
    }
  }
}
