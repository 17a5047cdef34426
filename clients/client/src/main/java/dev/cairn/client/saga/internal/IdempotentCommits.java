package dev.cairn.client.saga.internal;

import dev.cairn.client.KvTransaction;
import dev.cairn.client.Transactions;
import dev.cairn.client.error.ConflictException;
import dev.cairn.client.error.DeadlockException;
import dev.cairn.client.error.InterruptedCallException;
import dev.cairn.client.error.RejectedException;
import dev.cairn.client.error.UnavailableException;
import dev.cairn.client.error.UndeterminedException;
import dev.cairn.client.internal.TaskThreads;
import java.util.function.Function;

/// Resolves the undetermined commits of transactions that can read whether they have committed.
///
/// A read alone is not enough, because a delayed commit may still arrive after it. So the whole
/// transaction runs again: it either finds its own write, or writes the same key, and then at most
/// one of the two commits.
public final class IdempotentCommits {
  private static final int RESOLVE_ATTEMPTS_MAX = 3;

  private IdempotentCommits() {}

  /// Like [Transactions#transact]. `body` must read a key, and write it unless it shows that the
  /// work is done. Throws [UndeterminedException] only if the cluster stays unavailable.
  ///
  /// Its locks are removed promptly, because these transactions write leases.
  public static <T> T transact(Transactions txn, Function<KvTransaction, T> body) {
    return TaskThreads.withPromptCleanup(() -> transactUntilDetermined(txn, body));
  }

  private static <T> T transactUntilDetermined(Transactions txn, Function<KvTransaction, T> body) {
    try {
      return txn.transact(body);
    } catch (UndeterminedException undetermined) {
      for (int attempt = 0; attempt < RESOLVE_ATTEMPTS_MAX; attempt++) {
        try {
          return txn.transact(body);
        } catch (UndeterminedException
            | UnavailableException
            | ConflictException
            | DeadlockException
            | RejectedException
            | InterruptedCallException e) {
          undetermined.addSuppressed(e);
        }
      }
      throw undetermined;
    }
  }
}
