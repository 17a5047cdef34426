package dev.cairn.it.br;

import static com.google.protobuf.ByteString.copyFromUtf8;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.cairn.benchmarks.br.BrChecksum;
import dev.cairn.client.CairnClient;
import dev.cairn.client.Range;
import java.util.HashMap;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// The records and index entries of a table with TiDB's key prefixes, and what they must be. Every
/// third record is too long for a write record.
final class Table {
  private final ByteString prefix;
  private final NavigableMap<String, ByteString> expected = new TreeMap<>();
  private final Random random;

  Table(long id) {
    this.prefix = prefix(id);
    this.random = new Random(id);
  }

  static ByteString prefix(long id) {
    return ByteString.fromHex("74%016x".formatted(id ^ Long.MIN_VALUE));
  }

  ByteString prefix() {
    return prefix;
  }

  static ByteString recordKey(ByteString prefix, int row) {
    return prefix.concat(copyFromUtf8(recordSuffix(row)));
  }

  private static String recordSuffix(int row) {
    return "_r%06d".formatted(row);
  }

  private static String indexSuffix(int row) {
    return "_i%06d".formatted(row);
  }

  /// Writes new values to the rows from `first` up to `end`.
  Table write(CairnClient client, int first, int end) {
    var pairs = new HashMap<String, ByteString>();
    for (int row = first; row < end; row++) {
      pairs.put(recordSuffix(row), randomValue(row % 3 == 0 ? 256 + row : 255 - row % 200));
      pairs.put(indexSuffix(row), randomValue(8));
    }
    return put(client, pairs);
  }

  /// Writes one record of this size.
  Table writeLarge(CairnClient client, int row, int bytes) {
    return put(client, Map.of(recordSuffix(row), randomValue(bytes)));
  }

  private ByteString randomValue(int size) {
    var value = new byte[size];
    random.nextBytes(value);
    return ByteString.copyFrom(value);
  }

  private Table put(CairnClient client, Map<String, ByteString> pairs) {
    client
        .txn()
        .execute(
            txn -> pairs.forEach((suffix, value) -> txn.put(key(suffix), value.toByteArray())));
    expected.putAll(pairs);
    return this;
  }

  /// Deletes the rows from `first` up to `end`.
  void delete(CairnClient client, int first, int end) {
    var suffixes =
        IntStream.range(first, end)
            .boxed()
            .flatMap(row -> Stream.of(recordSuffix(row), indexSuffix(row)))
            .toList();
    client.txn().execute(txn -> suffixes.forEach(suffix -> txn.delete(key(suffix))));
    suffixes.forEach(expected::remove);
  }

  /// Notes a record that was written in another way.
  void expect(int row, ByteString value) {
    expected.put(recordSuffix(row), value);
  }

  private byte[] key(String suffix) {
    return prefix.concat(copyFromUtf8(suffix)).toByteArray();
  }

  BrChecksum checksum() {
    return expected.entrySet().stream()
        .map(pair -> BrChecksum.of(key(pair.getKey()), pair.getValue().toByteArray()))
        .reduce(BrChecksum.EMPTY, BrChecksum::plus);
  }

  /// Asserts that the keys with the prefix `copy` are exactly this table's.
  void assertStoredAs(CairnClient client, ByteString copy) {
    var stored = new TreeMap<String, ByteString>();
    for (var pair : client.txn().snapshot().scan(Range.prefix(copy.toByteArray()))) {
      var suffix = ByteString.copyFrom(pair.key()).substring(copy.size());
      stored.put(suffix.toStringUtf8(), ByteString.copyFrom(pair.value()));
    }
    assertThat(stored).isNotEmpty().isEqualTo(expected);
  }
}
