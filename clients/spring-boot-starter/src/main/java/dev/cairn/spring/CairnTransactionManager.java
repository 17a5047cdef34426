package dev.cairn.spring;

import dev.cairn.base.error.CairnException;
import dev.cairn.client.CairnClient;
import dev.cairn.client.KvTransaction;
import dev.cairn.client.error.ConflictException;
import dev.cairn.client.error.DeadlockException;
import dev.cairn.client.error.UndeterminedException;
import java.time.Duration;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.springframework.dao.OptimisticLockingFailureException;
import org.springframework.transaction.HeuristicCompletionException;
import org.springframework.transaction.IllegalTransactionStateException;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.TransactionTimedOutException;
import org.springframework.transaction.UnexpectedRollbackException;
import org.springframework.transaction.support.AbstractPlatformTransactionManager;
import org.springframework.transaction.support.DefaultTransactionStatus;
import org.springframework.transaction.support.SmartTransactionObject;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/// Runs Spring's transactions on Cairn. By default they are pessimistic, because only a
/// [RetryOnConflict] method is repeated after a conflict. Read-only ones read a snapshot, without
/// locks.
public final class CairnTransactionManager extends AbstractPlatformTransactionManager {
  private static final int LOCK_WAIT_SECONDS_MAX = 365 * 24 * 3_600;

  private final CairnClient client;
  private final TransactionMode mode;

  /// What Spring calls the transaction object: one method's view of the thread's transaction.
  private static final class Participation implements SmartTransactionObject {
    private @Nullable BoundTransaction bound;

    Participation(@Nullable BoundTransaction bound) {
      this.bound = bound;
    }

    @Override
    public boolean isRollbackOnly() {
      return bound != null && bound.isRollbackOnly();
    }
  }

  public CairnTransactionManager(CairnClient client) {
    this(client, TransactionMode.PESSIMISTIC);
  }

  /// Uses `mode` for writing transactions, unless their isolation level is `SERIALIZABLE`.
  public CairnTransactionManager(CairnClient client, TransactionMode mode) {
    this.client = client;
    this.mode = Objects.requireNonNull(mode, "mode is null");
  }

  @Override
  protected Object doGetTransaction() {
    return new Participation(BoundTransaction.of(client));
  }

  @Override
  protected boolean isExistingTransaction(Object participation) {
    return ((Participation) participation).bound != null;
  }

  @Override
  protected void doBegin(Object participation, TransactionDefinition definition) {
    var bound =
        new BoundTransaction(
            begin(definition),
            definition.isReadOnly(),
            definition.isReadOnly() || modeOf(definition) == TransactionMode.SERIALIZABLE);
    int timeout = determineTimeout(definition);
    if (timeout != TransactionDefinition.TIMEOUT_DEFAULT) {
      bound.setTimeoutInSeconds(timeout);
    }
    // With a timeout of zero, the transaction cannot be used at all.
    if (timeout > 0) {
      bound.transaction.limitLockWaits(
          Duration.ofSeconds(Math.min(timeout, LOCK_WAIT_SECONDS_MAX)));
    }
    ((Participation) participation).bound = bound;
    TransactionSynchronizationManager.bindResource(client, bound);
    MethodAttempt.onBegin(bound);
  }

  private KvTransaction begin(TransactionDefinition definition) {
    if (definition.isReadOnly()) {
      return client.txn().begin();
    }
    return switch (modeOf(definition)) {
      case PESSIMISTIC -> client.txn().beginPessimistic();
      case OPTIMISTIC -> client.txn().begin();
      case SERIALIZABLE -> client.txn().beginSerializable();
    };
  }

  private TransactionMode modeOf(TransactionDefinition definition) {
    return asksForSerializable(definition) ? TransactionMode.SERIALIZABLE : mode;
  }

  private static boolean asksForSerializable(TransactionDefinition definition) {
    return definition.getIsolationLevel() == TransactionDefinition.ISOLATION_SERIALIZABLE;
  }

  /// Refuses a serializable method that would join a transaction with a weaker isolation.
  @Override
  protected void prepareSynchronization(
      DefaultTransactionStatus status, TransactionDefinition definition) {
    if (status.hasTransaction()
        && asksForSerializable(definition)
        && !bound(status).isSerializable) {
      throw new IllegalTransactionStateException(
          "a method with isolation SERIALIZABLE cannot join a transaction that is not serializable; give the outermost method that isolation");
    }
    super.prepareSynchronization(status, definition);
  }

  @Override
  protected Object doSuspend(Object participation) {
    ((Participation) participation).bound = null;
    return TransactionSynchronizationManager.unbindResource(client);
  }

  @Override
  protected void doResume(@Nullable Object participation, Object suspended) {
    TransactionSynchronizationManager.bindResource(client, suspended);
  }

  @Override
  protected void doCommit(DefaultTransactionStatus status) {
    var bound = bound(status);
    bound.isCompleted = true;
    try (var transaction = bound.transaction) {
      var unused = bound.unlessTimedOut();
      transaction.commit();
      bound.mayHaveCommitted = true;
    } catch (UndeterminedException e) {
      bound.mayHaveCommitted = true;
      throw new HeuristicCompletionException(HeuristicCompletionException.STATE_UNKNOWN, e);
    } catch (ConflictException | DeadlockException e) {
      throw new OptimisticLockingFailureException(e.getMessage(), e);
    } catch (CairnException | TransactionTimedOutException | IllegalStateException e) {
      throw new UnexpectedRollbackException(String.valueOf(e.getMessage()), e);
    }
  }

  @Override
  protected void doRollback(DefaultTransactionStatus status) {
    bound(status).isCompleted = true;
    bound(status).transaction.rollback();
  }

  @Override
  protected void doSetRollbackOnly(DefaultTransactionStatus status) {
    bound(status).setRollbackOnly();
  }

  @Override
  protected void doCleanupAfterCompletion(Object participation) {
    ((BoundTransaction) TransactionSynchronizationManager.unbindResource(client)).isReleased = true;
  }

  private static BoundTransaction bound(DefaultTransactionStatus status) {
    return Objects.requireNonNull(((Participation) status.getTransaction()).bound);
  }
}
