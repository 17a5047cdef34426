package dev.cairn.spring;

import dev.cairn.client.CairnClient;
import dev.cairn.client.KvReader;
import dev.cairn.client.KvTransaction;
import org.springframework.transaction.IllegalTransactionStateException;
import org.springframework.transaction.NoTransactionException;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/// The bean through which a `@Transactional` method reaches its transaction. Thread-safe.
public final class CurrentTransaction {
  private final CairnClient client;

  public CurrentTransaction(CairnClient client) {
    this.client = client;
  }

  /// This thread's transaction, which Spring commits. Throws if there is none, or it is read-only.
  public KvTransaction get() {
    var bound = BoundTransaction.of(client);
    if (bound == null || bound.isCompleted) {
      throw noTransaction();
    }
    if (bound.isReadOnly) {
      throw new IllegalTransactionStateException("the transaction is read-only; use reader()");
    }
    return bound.unlessTimedOut();
  }

  /// This thread's transaction for reading, or outside all transactions a new snapshot.
  public KvReader reader() {
    var bound = BoundTransaction.of(client);
    if (bound == null && TransactionSynchronizationManager.isActualTransactionActive()) {
      throw noTransaction();
    }
    return bound == null || bound.isCompleted ? client.txn().snapshot() : bound.unlessTimedOut();
  }

  private static NoTransactionException noTransaction() {
    return new NoTransactionException(
        "this thread has no open Cairn transaction; use @Transactional, or beside another transaction manager @Transactional(\"cairnTransactionManager\")");
  }
}
