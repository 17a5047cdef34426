package dev.cairn.it.combined;

import static org.assertj.core.api.Assertions.assertThat;

import dev.cairn.client.CairnClient;
import dev.cairn.client.Range;
import java.util.EnumMap;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;

/// A time to which the cluster is restored, and the transactional data that it had then.
///
/// Raw writes have no timestamp. A restore must give each raw key a value that it had between the
/// start of the last force flush and `ts`, so it counts as a read in that period.
///
/// @param flushedAt when a force flush began that ended before `ts`, by [History#now]
/// @param takenAt when PD had returned `ts`
record RestorePoint(
    long ts, long flushedAt, long takenAt, Map<Keyspace, Map<String, String>> transactional) {
  /// Identifies the reads of whole keyspaces in a history.
  private static final int CLIENT = -1;

  /// The data of one keyspace: the names of the values, by key.
  record Data(Map<String, String> raw, Map<String, String> transactional) {
    /// Reads the keys that start with `prefix`, and removes it from them.
    static Data read(CairnClient client, String prefix) {
      var range = prefix.isEmpty() ? Range.all() : Range.prefix(prefix);
      return new Data(
          withoutPrefix(User.names(client.raw().scan(range)), prefix),
          withoutPrefix(User.names(client.txn().snapshot().scan(range)), prefix));
    }

    /// Adds a read of every register to a history, at some moment in the period.
    void addRegistersTo(History history, long from, long until) {
      history.addRegisterScan(CLIENT, from, until, Registers.RAW, raw);
      history.addRegisterScan(CLIENT, from, until, Registers.TRANSACTIONAL, transactional);
    }

    private static Map<String, String> withoutPrefix(Map<String, String> pairs, String prefix) {
      var result = new TreeMap<String, String>();
      pairs.forEach((key, value) -> result.put(key.substring(prefix.length()), value));
      return result;
    }
  }

  /// Takes a timestamp and reads all transactional data at it.
  static RestorePoint take(long flushedAt, Function<Keyspace, CairnClient> clients) {
    long ts = clients.apply(Keyspace.SHARED).txn().timestamp();
    long takenAt = History.now();
    var pairs = new EnumMap<Keyspace, Map<String, String>>(Keyspace.class);
    for (var keyspace : Keyspace.values()) {
      pairs.put(
          keyspace, User.names(clients.apply(keyspace).txn().snapshotAt(ts).scan(Range.all())));
    }
    return new RestorePoint(ts, flushedAt, takenAt, pairs);
  }

  /// Adds restored data to a history as reads, for the checkers to judge.
  void addTo(History history, Data restored) {
    restored.addRegistersTo(history, flushedAt, takenAt);
    // The history has no writes of locks, HTTP or breaks; assertRestored compares those keys.
    var recorded = new TreeMap<>(restored.transactional());
    recorded
        .keySet()
        .removeIf(key ->
            key.startsWith(LockedCounter.PREFIX)
                || key.contains(HttpCounter.PREFIX)
                || key.startsWith(Break.PREFIX));
    history.addSnapshotRead(CLIENT, ts, history.transactionalKeys(), recorded);
    history.addBalances(CLIENT, Bank.MAIN.balances(restored.transactional()));
  }

  /// Compares what the history leaves open: the undetermined transactions, and foreign raw keys.
  void assertRestored(Keyspace keyspace, Data restored) {
    assertThat(restored.transactional())
        .as("the transactional data of %s, restored to %d", keyspace, ts)
        .containsExactlyInAnyOrderEntriesOf(transactional.get(keyspace));
    assertThat(restored.raw().keySet())
        .allMatch(key ->
            key.startsWith(Registers.RAW)
                || key.equals(FunctionCounter.KEY)
                || key.startsWith(GatewayWorkload.PREFIX)
                || (keyspace == Keyspace.FOLLOWED && key.startsWith(StandbyRawKeys.PREFIX)));
  }
}
