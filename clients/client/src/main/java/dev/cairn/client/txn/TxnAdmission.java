package dev.cairn.client.txn;

import dev.cairn.base.admission.AdmissionQueue.Permit;
import dev.cairn.base.admission.AdmissionQueue.Result;
import dev.cairn.base.admission.Precedence;
import dev.cairn.client.routing.CallDeadline;
import dev.cairn.client.routing.CallLimiter;
import dev.cairn.client.routing.CallLimiter.Destination;
import dev.cairn.client.routing.CallLimiter.Kind;
import dev.cairn.client.routing.RegionLocation;
import dev.cairn.client.routing.Target;
import dev.cairn.client.txn.TxnCluster.Reply;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Applies the [CallLimiter] to blocking requests. Thread-safe.
///
/// A transaction waits once, before it gets its start ts. Its requests then count towards the limit
/// but never wait, so it is not refused halfway. Only a commit of large values waits again.
record TxnAdmission(TxnCluster cluster, CallLimiter limiter, Mode mode) {
  /// What has to wait.
  enum Mode {
    /// The start of each transaction.
    TRANSACTIONS,
    /// Each call.
    SNAPSHOT_READS,
    /// Nothing, because a late renewal loses its lease.
    RENEWALS
  }

  TxnAdmission in(Mode other) {
    return new TxnAdmission(cluster, limiter, mode == Mode.RENEWALS ? mode : other);
  }

  /// Waits until a transaction may begin in its first Region, or throws `UnavailableException`.
  Permit beginTransaction(Supplier<@Nullable RegionLocation> firstRegion, CallDeadline deadline) {
    var destination = Destination.of(Kind.TRANSACTION, firstRegion.get());
    if (mode == Mode.RENEWALS || deadline.isAdmitted()) {
      return limiter.force(destination);
    }
    while (true) {
      var permit = await("the transaction", destination, deadline);
      var current = Destination.of(Kind.TRANSACTION, firstRegion.get());
      if (current.store() == destination.store()) {
        return permit;
      }
      // Its requests would not count here, so this queue would let all its waiters pass at once.
      permit.release(Result.OTHER);
      destination = current;
    }
  }

  /// Waits for the turn of a commit with a large value, or throws `UnavailableException`. Those
  /// that hold locks have a queue of their own, because the others may be waiting for these locks.
  Permit beginLargeCommit(RegionLocation location, boolean hasLocks, CallDeadline deadline) {
    var destination =
        Destination.of(hasLocks ? Kind.LARGE_LOCKED_COMMIT : Kind.LARGE_COMMIT, location);
    limiter.beforeWrite(destination, CallLimiter.LARGE_VALUE_BYTES);
    return mode == Mode.RENEWALS
        ? limiter.force(destination)
        : await("the commit", destination, deadline);
  }

  /// Counts a request. The first of a snapshot's call may wait, or throw `UnavailableException`;
  /// for large values, each may.
  Permit beginRequest(Target target, Rpc<?, ?> rpc, CallDeadline deadline) {
    var destination = destination(target, rpc);
    var permit =
        mode == Mode.SNAPSHOT_READS
                && (!deadline.isAdmitted() || limiter.hasLargeValues(destination))
            ? await("the read", destination, deadline)
            : limiter.force(destination);
    if (mayWaitForLock(rpc)) {
      permit.keepBriefly();
    }
    return permit;
  }

  <R> void endRequest(
      Permit permit, Target target, Rpc<?, R> rpc, Reply<R> reply, CallDeadline deadline) {
    var result =
        reply instanceof Reply.NoResponse<R>
            ? CallLimiter.resultOfNoResponse(deadline)
            : Result.OTHER;
    if (reply instanceof Reply.Response<R> answered) {
      result = CallLimiter.resultOf(rpc.regionError(answered.answer()));
      if (result == Result.SERVED) {
        limiter.onServed(destination(target, rpc), answered.answer());
      }
    }
    if (result == Result.OVERLOADED || result == Result.OTHER) {
      var unused = deadline.exchangeFailedDestination(destination(target, rpc));
    }
    permit.release(result == Result.SERVED && mayWaitForLock(rpc) ? Result.SERVED_UNTIMED : result);
  }

  /// Sleeps before a retry. A request that was not served counts meanwhile, so that transactions do
  /// not pile up during a failover. A wait for a lock does not count.
  void pause(Duration time, CallDeadline deadline) {
    var failedAt = deadline.exchangeFailedDestination(null);
    var permit = failedAt == null ? null : limiter.force(failedAt);
    try {
      cluster.pause(time);
    } finally {
      if (permit != null) {
        permit.release(Result.OTHER);
      }
    }
  }

  private static boolean mayWaitForLock(Rpc<?, ?> rpc) {
    return rpc.equals(Rpc.PESSIMISTIC_LOCK);
  }

  Destination destination(Target target, Rpc<?, ?> rpc) {
    var read = rpc.equals(Rpc.GET) ? Kind.READ : Kind.SCAN;
    return Destination.of(mode == Mode.SNAPSHOT_READS ? read : Kind.TRANSACTION, target);
  }

  private Permit await(String operation, Destination destination, CallDeadline deadline) {
    var permit = limiter.tryAcquire(destination);
    if (permit == null) {
      permit =
          awaitTurn(destination, deadline)
              .orElseThrow(() -> limiter.refusal(operation, destination));
    }
    deadline.markAdmitted();
    return permit;
  }

  private Optional<Permit> awaitTurn(Destination destination, CallDeadline deadline) {
    var turn = new CompletableFuture<Optional<Permit>>();
    limiter.enqueue(
        destination,
        deadline.isAdmitted() ? Precedence.BEGUN : Precedence.NEW,
        deadline,
        permit -> turn.complete(Optional.ofNullable(permit)));
    try {
      return cluster.await(turn);
    } catch (RuntimeException interrupted) {
      var unused = turn.thenAccept(late -> late.ifPresent(permit -> permit.release(Result.OTHER)));
      throw interrupted;
    }
  }
}
