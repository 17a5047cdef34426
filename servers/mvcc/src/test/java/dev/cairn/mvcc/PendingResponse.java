package dev.cairn.mvcc;

import static org.assertj.core.api.Assertions.assertThat;

import dev.cairn.engine.replicated.RegionError;
import org.jspecify.annotations.Nullable;

/// The pending response to a request.
final class PendingResponse<R> {
  private @Nullable TxnOutcome<R> outcome;

  void complete(TxnOutcome<R> result) {
    assertThat(outcome).as("a request is answered once").isNull();
    outcome = result;
  }

  boolean isPending() {
    return outcome == null;
  }

  R get() {
    if (outcome instanceof TxnOutcome.Completed<R>(var response)) {
      return response;
    }
    throw new AssertionError("not answered, but " + outcome);
  }

  RegionError regionError() {
    if (outcome instanceof TxnOutcome.Refused<R>(var error)) {
      return error;
    }
    throw new AssertionError("not refused, but " + outcome);
  }
}
