package dev.cairn.it.combined;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.cairn.client.CairnClient;
import dev.cairn.client.KeyValue;
import dev.cairn.client.KvSnapshot;
import dev.cairn.client.Transactions;
import dev.cairn.client.policy.ReadMode;
import dev.cairn.it.load.Progress;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;

/// One thread of the load.
///
/// @param number identifies it in the history
/// @param client shared by the users of one role in one keyspace
/// @param history that of the keyspace
record User(
    int number,
    Role role,
    CairnClient client,
    SplittableRandom random,
    History history,
    Progress progress) {

  /// The name of an event of this role, for [Progress].
  String event(String what) {
    return role + ": " + what;
  }

  void count(String what) {
    progress.count(event(what));
  }

  <T> T pick(List<T> choices) {
    return choices.get(random.nextInt(choices.size()));
  }

  /// A snapshot at a new timestamp, which leaders or followers serve.
  KvSnapshot snapshot(Transactions transactions) {
    long invokedAt = History.now();
    var snapshot = transactions.snapshot();
    history.addTimestamp(number, invokedAt, snapshot.timestamp());
    return random.nextInt(4) == 0 ? snapshot.withReadMode(ReadMode.FOLLOWER) : snapshot;
  }

  /// The names of the values that a scan returns, by key.
  static Map<String, String> names(Iterable<KeyValue> pairs) {
    var names = new TreeMap<String, String>();
    for (var pair : pairs) {
      if (names.put(pair.keyString(), name(pair.keyString(), pair.value())) != null) {
        throw new AssertionError("a scan returned " + pair.keyString() + " twice");
      }
    }
    return names;
  }

  /// The name of a key's value.
  static String name(String key, byte[] value) {
    if (key.contains(LockedCounter.PREFIX)
        || key.contains(GatewayWorkload.PREFIX)
        || key.contains(HttpCounter.PREFIX)) {
      return HexFormat.of().formatHex(value);
    }
    var text = new String(value, UTF_8);
    return key.endsWith(FunctionCounter.KEY) ? text : Values.name(text);
  }
}
