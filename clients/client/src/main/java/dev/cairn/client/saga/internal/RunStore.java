package dev.cairn.client.saga.internal;

import java.time.Duration;
import java.util.List;
import java.util.Optional;

/// Durable runs and their leases. Thread-safe, and every change is atomic. A method that changes a
/// run returns only if it knows the outcome; otherwise it throws `UndeterminedException`.
public interface RunStore {
  /// The run with this id.
  Optional<RunRecord> read(String id);

  /// Stores `run` with a lease unless its id exists. Returns the run that now has the id.
  RunRecord create(RunRecord run, Duration lease);

  /// Gives the run the fencing token `timestamp` and a new lease, if it is unfinished, has a lower
  /// token and a lease that has expired at `timestamp`. Returns the run as it is afterwards; empty
  /// if it has been deleted.
  Optional<RunRecord> takeOver(RunRecord run, long timestamp, Duration lease);

  /// Replaces the run if it still has the token of `next`, and returns whether it has. A finished
  /// run loses its lease.
  boolean update(RunRecord next);

  /// Extends the lease if it still has the token of `run`, and returns whether it has.
  boolean renew(RunRecord run, long expiresMillis);

  /// Ends the lease if it still has the token of `run`.
  void release(RunRecord run);

  /// The ids of the unfinished runs whose lease has expired or is unreadable.
  List<String> expired(long nowMillis);
}
