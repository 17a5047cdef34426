package dev.cairn.it.backup;

import static org.tikv.shade.com.google.protobuf.ByteString.copyFromUtf8;

import java.util.HashMap;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.tikv.raw.RawKVClient;
import org.tikv.shade.com.google.protobuf.ByteString;

/// Raw pairs that change in rounds, and what they must be.
final class RawPairs {
  static final String START = "raw/";

  private static final ByteString END = copyFromUtf8("raw0");
  private static final int KEYS_PER_ROUND = 20;

  private final RawKVClient client;
  private final NavigableMap<String, String> expected = new TreeMap<>();
  private int round;

  RawPairs(RawKVClient client) {
    this.client = client;
  }

  /// Adds pairs. Of the previous round's, overwrites one, deletes one and deletes a range.
  void change() {
    int previous = round;
    round++;
    var batch = new HashMap<ByteString, ByteString>();
    for (int number = 0; number < KEYS_PER_ROUND; number++) {
      batch.put(copyFromUtf8(key(round, number)), copyFromUtf8("added " + number));
      expected.put(key(round, number), "added " + number);
    }
    client.batchPut(batch);
    client.put(copyFromUtf8(key(previous, 0)), copyFromUtf8("overwritten"));
    expected.put(key(previous, 0), "overwritten");
    client.delete(copyFromUtf8(key(previous, 1)));
    expected.remove(key(previous, 1));
    client.deleteRange(copyFromUtf8(key(previous, 5)), copyFromUtf8(key(previous, 10)));
    expected.subMap(key(previous, 5), key(previous, 10)).clear();
  }

  private static String key(int round, int number) {
    return "%s%d/%02d".formatted(START, round, number);
  }

  /// The pairs after the changes so far.
  Map<String, String> expected() {
    return new TreeMap<>(expected);
  }

  /// The pairs in the cluster.
  Map<String, String> stored() {
    var pairs = new TreeMap<String, String>();
    for (var pair : client.scan(copyFromUtf8(START), END)) {
      pairs.put(pair.getKey().toStringUtf8(), pair.getValue().toStringUtf8());
    }
    return pairs;
  }
}
