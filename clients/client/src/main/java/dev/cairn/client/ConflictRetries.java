package dev.cairn.client;

import dev.cairn.client.internal.TxnContext;
import dev.cairn.client.routing.CallDeadline;
import dev.cairn.client.routing.ClientMetrics;
import dev.cairn.client.txn.LockEscalation;
import dev.cairn.rpc.channel.Backoff;

/// Paces the attempts at one transaction, until the timeout of the client has passed. Not
/// thread-safe.
public final class ConflictRetries {
  private final TxnContext context;
  private final CallDeadline deadline;
  private final Backoff backoff;
  private final LockEscalation escalation;

  ConflictRetries(TxnContext context, Object caller) {
    this.context = context;
    this.deadline = context.router().deadlineIn(context.timeout());
    this.backoff = context.router().backoff();
    this.escalation = context.client().newEscalation(caller, deadline);
  }

  /// Call it with each attempt's transaction, before its first read. After repeated write conflicts
  /// the transaction then locks their keys, as in [Transactions#transact].
  public void attach(KvTransaction transaction) {
    transaction.join(escalation);
  }

  /// Call it after a conflict. Sleeps until the next attempt is due, or returns false if there is
  /// no time for one.
  public boolean awaitNextAttempt() {
    var delay = backoff.next();
    boolean isLate = escalation.hasTimedOut() || deadline.remaining().compareTo(delay) <= 0;
    if (!escalation.takeExtraAttempt() && isLate) {
      return false;
    }
    context.router().metrics().onRetry(ClientMetrics.RetryLevel.TRANSACTION);
    context.cluster().pause(delay);
    return true;
  }
}
