package dev.cairn.spring;

import dev.cairn.client.CairnClient;
import dev.cairn.client.KvTransaction;
import org.jspecify.annotations.Nullable;
import org.springframework.transaction.support.ResourceHolderSupport;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/// A transaction that Spring has bound to a thread, with its client as the key.
final class BoundTransaction extends ResourceHolderSupport {
  final KvTransaction transaction;
  final boolean isReadOnly;
  final boolean isSerializable;

  /// It stays bound during the callbacks that follow a commit or rollback.
  boolean isCompleted;

  boolean mayHaveCommitted;

  /// Whether those callbacks have ended too.
  boolean isReleased;

  BoundTransaction(KvTransaction transaction, boolean isReadOnly, boolean isSerializable) {
    this.isSerializable = isSerializable;
    this.transaction = transaction;
    this.isReadOnly = isReadOnly;
  }

  static @Nullable BoundTransaction of(CairnClient client) {
    return (BoundTransaction) TransactionSynchronizationManager.getResource(client);
  }

  /// Throws [org.springframework.transaction.TransactionTimedOutException] after the timeout.
  KvTransaction unlessTimedOut() {
    if (hasTimeout()) {
      var unused = getTimeToLiveInMillis();
    }
    return transaction;
  }
}
