package dev.cairn.client.saga;

import dev.cairn.base.tso.Timestamps;
import dev.cairn.client.saga.internal.RunRecord;
import java.time.Instant;
import java.util.Optional;

/// The stored status of a run at one moment. Immutable.
public final class RunStatus {
  private final RunRecord run;

  RunStatus(RunRecord run) {
    this.run = run;
  }

  /// The id that the caller gave.
  public String id() {
    return run.id();
  }

  /// The name of its saga or TCC transaction.
  public String name() {
    return run.signature().name();
  }

  /// Its state.
  public RunState state() {
    return switch (run.progress().phase()) {
      case RUNNING -> RunState.RUNNING;
      case CONFIRMING -> RunState.CONFIRMING;
      case COMPENSATING -> RunState.COMPENSATING;
      case COMPLETED -> RunState.COMPLETED;
      case COMPENSATED -> RunState.COMPENSATED;
    };
  }

  /// Whether it is completed or compensated.
  public boolean isFinished() {
    return run.progress().phase().isFinished();
  }

  /// The name of the step that it is at; empty once it is finished.
  public Optional<String> step() {
    return isFinished()
        ? Optional.empty()
        : Optional.of(run.signature().steps().get(run.progress().step()));
  }

  /// Why it is being or has been compensated.
  public Optional<String> failure() {
    return Optional.of(run.progress().failure()).filter(text -> !text.isEmpty());
  }

  /// Why the last call of [#step] failed.
  public Optional<String> lastError() {
    return Optional.of(run.progress().lastError()).filter(text -> !text.isEmpty());
  }

  /// When it started, by PD's clock.
  public Instant startedAt() {
    return Instant.ofEpochMilli(Timestamps.physicalMillis(run.startTs()));
  }

  /// When its progress last changed, by PD's clock.
  public Instant updatedAt() {
    return Instant.ofEpochMilli(run.updatedMillis());
  }

  @Override
  public String toString() {
    return "%s '%s': %s".formatted(name(), id(), state())
        + step().map(step -> " at step '" + step + "'").orElse("")
        + failure().map(failure -> "; " + failure).orElse("")
        + lastError().map(error -> "; last error: " + error).orElse("");
  }
}
