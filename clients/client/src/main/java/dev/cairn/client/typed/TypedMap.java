package dev.cairn.client.typed;

import com.google.common.primitives.Bytes;
import dev.cairn.base.bytes.Printable;
import dev.cairn.client.KvReader;
import dev.cairn.client.KvTransaction;
import dev.cairn.client.Range;
import dev.cairn.client.RawKv;
import dev.cairn.client.Scan;
import java.time.Duration;
import java.util.Arrays;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.BinaryOperator;
import java.util.function.Function;
import java.util.stream.Stream;

/// The keys under one prefix, with their types. It holds no data and no connection: each call takes
/// a transaction, a snapshot or the raw API. Immutable.
///
/// ```
/// var users = TypedMap.of("user/", Codecs.LONG, Codecs.json(User.class));
/// client.txn().execute(txn -> users.put(txn, 7L, new User("Ann")));
/// ```
///
/// Stored bytes that do not decode throw [IllegalStateException], which names their key.
public final class TypedMap<K, V> {
  private final byte[] prefix;
  private final Codec<K> keys;
  private final Codec<V> values;

  private TypedMap(byte[] prefix, Codec<K> keys, Codec<V> values) {
    this.prefix = prefix;
    this.keys = Objects.requireNonNull(keys, "keys is null");
    this.values = Objects.requireNonNull(values, "values is null");
  }

  /// A map of the keys that begin with `prefix`. Nothing else may be stored under it.
  public static <K, V> TypedMap<K, V> of(String prefix, Codec<K> keys, Codec<V> values) {
    return new TypedMap<>(Codecs.STRING.encode(prefix), keys, values);
  }

  /// The value of a key, or empty if it does not exist.
  public Optional<V> get(KvReader reader, K key) {
    return read(key, reader::get);
  }

  /// The same for a raw key.
  public Optional<V> get(RawKv raw, K key) {
    return read(key, raw::get);
  }

  /// See [KvTransaction#getForUpdate(byte[])].
  public Optional<V> getForUpdate(KvTransaction txn, K key) {
    return read(key, txn::getForUpdate);
  }

  /// Sets the value of a key.
  public void put(KvTransaction txn, K key, V value) {
    txn.put(encodeKey(key), values.encode(value));
  }

  /// The same for a raw key.
  public void put(RawKv raw, K key, V value) {
    raw.put(encodeKey(key), values.encode(value));
  }

  /// The same for a raw key that expires.
  public void put(RawKv raw, K key, V value, Duration ttl) {
    raw.put(encodeKey(key), values.encode(value), ttl);
  }

  /// Stores and returns `combine(current, value)`, or `value` for a new key. With `Math::addExact`,
  /// this is a counter.
  public V merge(KvTransaction txn, K key, V value, BinaryOperator<V> combine) {
    var current = get(txn, key);
    var merged = current.isPresent() ? combine.apply(current.get(), value) : value;
    put(txn, key, merged);
    return merged;
  }

  /// Deletes a key if it exists.
  public void delete(KvTransaction txn, K key) {
    txn.delete(encodeKey(key));
  }

  /// The same for a raw key.
  public void delete(RawKv raw, K key) {
    raw.delete(encodeKey(key));
  }

  /// All keys of the map, for a scan or a watch.
  public Range range() {
    return Range.prefix(prefix);
  }

  /// The keys from `start` up to, but without, `end`.
  public Range range(K start, K end) {
    return Range.of(encodeKey(start), encodeKey(end));
  }

  /// The tuples that begin with these elements.
  public Range range(KeyPrefix<K> leading) {
    return Range.prefix(Bytes.concat(prefix, leading.bytes));
  }

  /// All entries, lazily and in key order.
  public Stream<Map.Entry<K, V>> entries(KvReader reader) {
    return entries(reader.scan(range()));
  }

  /// The entries that a scan of one of this map's ranges finds.
  public Stream<Map.Entry<K, V>> entries(Scan scan) {
    return scan.stream()
        .map(pair ->
            Map.entry(decodeKey(pair.key()), decode("value", values, pair.key(), pair.value())));
  }

  /// The stored form of a key.
  public byte[] encodeKey(K key) {
    return Bytes.concat(prefix, keys.encode(key));
  }

  /// The key of a stored form, as from a watch.
  public K decodeKey(byte[] stored) {
    if (stored.length < prefix.length
        || !Arrays.equals(stored, 0, prefix.length, prefix, 0, prefix.length)) {
      throw new IllegalArgumentException(
          "the key '" + Printable.of(stored) + "' is outside the map " + range());
    }
    return decode("key", keys, stored, Arrays.copyOfRange(stored, prefix.length, stored.length));
  }

  private Optional<V> read(K key, Function<byte[], Optional<byte[]>> reader) {
    var stored = encodeKey(key);
    return reader.apply(stored).map(value -> decode("value", values, stored, value));
  }

  private static <T> T decode(String part, Codec<T> codec, byte[] key, byte[] bytes) {
    try {
      return Objects.requireNonNull(codec.decode(bytes), "the codec returned null");
    } catch (IllegalArgumentException e) {
      throw new IllegalStateException(
          "cannot decode the " + part + " at '" + Printable.of(key) + "': " + e.getMessage(), e);
    }
  }
}
