package dev.cairn.it.combined;

import dev.cairn.client.KvTransaction;
import dev.cairn.client.Transactions;
import dev.cairn.client.error.UndeterminedException;
import dev.cairn.it.combined.InterceptedClient.Protocol;
import dev.cairn.it.load.Progress;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/// A transaction, optimistic, serializable or pessimistic at random, that adds its snapshot reads
/// and its commit to the history. It throws as [KvTransaction] does.
final class RecordedTransaction implements AutoCloseable {
  /// Short, so that abandoned locks expire soon, and those of a slow client sometimes do.
  static final Duration LOCK_TTL = Duration.ofSeconds(1);

  private static final String VALIDATED = "commits: with validated reads";

  private final User user;
  private final InterceptedClient client;
  private final Transactions transactions;
  private final boolean isPessimistic;
  private final boolean isSerializable;
  private final KvTransaction transaction;
  private final Map<String, String> onlyRead = new TreeMap<>();
  private final Map<String, Optional<String>> writes = new TreeMap<>();

  /// A transaction with any protocol, whose client does not crash.
  RecordedTransaction(User user) {
    this(user, user.pick(List.of(Protocol.values())), InterceptedClient.NO_CRASH);
  }

  RecordedTransaction(User user, Protocol fastest, int writesBeforeCrash) {
    this.user = user;
    this.client = new InterceptedClient(user.client(), writesBeforeCrash);
    this.transactions = client.transactions(fastest, AllFeaturesLoad.CALL_TIMEOUT, LOCK_TTL);
    this.isPessimistic = user.random().nextInt(5) < 2;
    this.isSerializable = !isPessimistic && user.random().nextBoolean();
    this.transaction =
        isPessimistic
            ? transactions.beginPessimistic()
            : isSerializable ? transactions.beginSerializable() : transactions.begin();
  }

  /// Declares that each protocol must commit both kinds of transaction.
  static void expectAllKinds(Progress progress) {
    progress.expect(VALIDATED);
    for (var protocol : Protocol.values()) {
      progress.expect(event(true, protocol));
      progress.expect(event(false, protocol));
    }
  }

  private static String event(boolean isPessimistic, Protocol protocol) {
    return "commits: " + (isPessimistic ? "pessimistic " : "optimistic ") + protocol;
  }

  /// Reads a key that the transaction has not written.
  Optional<String> get(String key) {
    var value = transaction.get(key).map(Values::name);
    if (!isPessimistic) {
      var found = value.map(name -> Map.of(key, name)).orElse(Map.of());
      onlyRead.putAll(found);
      user.history()
          .addSnapshotRead(user.number(), transaction.startTimestamp(), List.of(key), found);
    }
    return value;
  }

  void put(String key, String value) {
    transaction.put(key, Values.content(value));
    writes.put(key, Optional.of(value));
  }

  void delete(String key) {
    transaction.delete(key);
    writes.put(key, Optional.empty());
  }

  /// Returns the commit ts.
  long commit() {
    // A pessimistic transaction may overwrite commits from after its start, up to its last lock.
    long readTs = isPessimistic ? transactions.timestamp() : transaction.startTimestamp();
    try {
      long commitTs = transaction.commit();
      user.history().addCommitted(user.number(), commitTs, writes);
      user.progress().count(event(isPessimistic, client.protocol()));
      onlyRead.keySet().removeAll(writes.keySet());
      if (isSerializable && !writes.isEmpty() && !onlyRead.isEmpty()) {
        // What it has read must still be true at its commit.
        user.history().addSnapshotRead(user.number(), commitTs, onlyRead.keySet(), onlyRead);
        user.progress().count(VALIDATED);
      }
      return commitTs;
    } catch (UndeterminedException e) {
      user.history().addUndetermined(user.number(), readTs, writes);
      throw e;
    }
  }

  boolean isSerializable() {
    return isSerializable;
  }

  InterceptedClient client() {
    return client;
  }

  @Override
  public void close() {
    transaction.close();
  }
}
