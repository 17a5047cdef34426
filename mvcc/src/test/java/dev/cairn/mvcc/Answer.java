package dev.cairn.mvcc;

import static org.assertj.core.api.Assertions.assertThat;

import dev.cairn.engine.replicated.RegionError;
import org.jspecify.annotations.Nullable;

/// The pending response to a request.
final class Answer<R> {
  private @Nullable TxnOutcome<R> outcome;

  void come(TxnOutcome<R> result) {
    assertThat(outcome).as("a request is answered once").isNull();
    outcome = result;
  }

  boolean isAwaited() {
    return outcome == null;
  }

  R get() {
    if (outcome instanceof TxnOutcome.Answered<R>(var answer)) {
      return answer;
    }
    throw new AssertionError("not answered, but " + outcome);
  }

  RegionError refusal() {
    if (outcome instanceof TxnOutcome.Refused<R>(var error)) {
      return error;
    }
    throw new AssertionError("not refused, but " + outcome);
  }
}
