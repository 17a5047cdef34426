package dev.cairn.it.memory;

import com.google.protobuf.ByteString;
import java.util.List;
import java.util.stream.IntStream;

/// The data of a [LoadedCluster]. Each set has a prefix of its own, and its values are zeros.
enum DataSet {
  /// More bytes than the store's direct memory, and with one copy nearly its heap.
  RAW_LARGE_VALUES("raw/large/", 150, 0, 1 << 20),
  RAW_LONG_KEYS("raw/long/", 5_000, 8_000, 1),
  RAW_SMALL_PAIRS("raw/small/", 100_000, 0, 1),
  TXN_LARGE_VALUES("txn/large/", 250, 0, 1 << 20),
  TXN_LONG_KEYS("txn/long/", 5_000, 8_000, 1),
  TXN_SMALL_PAIRS("txn/small/", 100_000, 0, 1),

  /// One key with [LoadedCluster#LARGE_VERSIONS] versions.
  TXN_LARGE_VERSIONS("txn/history/large/", 1, 0, 4 << 20),

  /// One key with [LoadedCluster#SMALL_VERSIONS] versions, whose values are in their write records.
  TXN_SMALL_VERSIONS("txn/history/small/", 1, 0, 255),

  /// The locks of one transaction.
  MANY_LOCKS("z/locks/many/", 1_000_000, 0, 1),

  /// The locks of a second transaction, each of which has a copy of a long primary key.
  LONG_LOCKS("z/locks/long/", 20_000, 0, 1);

  private static final int FIRST_NUMBER = 10_000_000;

  final String prefix;
  final int count;
  final int valueBytes;
  private final int keyBytes;

  DataSet(String prefix, int count, int keyBytes, int valueBytes) {
    this.prefix = prefix;
    this.count = count;
    this.keyBytes = keyBytes;
    this.valueBytes = valueBytes;
  }

  /// The keys are ASCII, and sort by their index.
  ByteString key(int index) {
    var key = prefix + (FIRST_NUMBER + index);
    return ByteString.copyFromUtf8(key + "k".repeat(Math.max(0, keyBytes - key.length())));
  }

  List<ByteString> keys(int from, int to) {
    return IntStream.range(from, Math.min(to, count)).mapToObj(this::key).toList();
  }

  /// As many keys as one request can have.
  List<ByteString> mostKeys() {
    return keys(0, Math.min(100_000, (24 << 20) / key(0).size()));
  }

  ByteString value() {
    return ByteString.copyFrom(new byte[valueBytes]);
  }

  ByteString start() {
    return ByteString.copyFromUtf8(prefix);
  }

  ByteString end() {
    return ByteString.copyFromUtf8(prefix + "~");
  }
}
