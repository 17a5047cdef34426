package dev.cairn.client;

import com.google.protobuf.ByteString;
import dev.cairn.client.internal.raw.RawCommands;
import dev.cairn.client.internal.raw.RawExpiry;
import dev.cairn.client.internal.raw.RawOperation;
import dev.cairn.client.routing.KeyCodec;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// Validates and copies the arguments of [RawKv] and [AsyncRawKv], and converts their results.
/// Thread-safe.

final class RawRequests {
  private static final Duration TTL_MAX = Duration.ofDays(100 * 365);

  private final RawCommands commands;
  private final KeyCodec codec;

  RawRequests(RawCommands commands, KeyCodec codec) {
    this.commands = commands;
    this.codec = codec;
  }

  RawOperation<Optional<byte[]>> get(byte[] key) {
    return commands.get(key(key)).map(value -> value.map(ByteString::toByteArray));
  }

  RawOperation<Optional<String>> get(String key) {
    return commands.get(key(key)).map(value -> value.map(bytes -> Bytes.text(bytes, "value")));
  }

  RawOperation<@Nullable Void> put(byte[] key, byte[] value) {
    return commands.put(key(key), Bytes.of(value, "value"), 0);
  }

  RawOperation<@Nullable Void> put(String key, String value) {
    return commands.put(key(key), Bytes.of(value, "value"), 0);
  }

  RawOperation<@Nullable Void> put(byte[] key, byte[] value, Duration ttl) {
    return commands.put(key(key), Bytes.of(value, "value"), seconds(ttl));
  }

  RawOperation<@Nullable Void> put(String key, String value, Duration ttl) {
    return commands.put(key(key), Bytes.of(value, "value"), seconds(ttl));
  }

  RawOperation<Optional<Duration>> ttl(byte[] key) {
    return commands.expiry(key(key)).map(expiry -> expiry.map(RawExpiry::ttl));
  }

  RawOperation<Optional<Duration>> ttl(String key) {
    return commands.expiry(key(key)).map(expiry -> expiry.map(RawExpiry::ttl));
  }

  RawOperation<Optional<RawExpiry>> expiry(byte[] key) {
    return commands.expiry(key(key));
  }

  RawOperation<@Nullable Void> delete(byte[] key) {
    return commands.delete(key(key));
  }

  RawOperation<@Nullable Void> delete(String key) {
    return commands.delete(key(key));
  }

  RawOperation<SwapResult> compareAndSwap(byte[] key, byte @Nullable [] expected, byte[] value) {
    return swap(key, expected, value, 0);
  }

  RawOperation<SwapResult> compareAndSwap(String key, @Nullable String expected, String value) {
    return swap(key, expected, value, 0);
  }

  RawOperation<SwapResult> compareAndSwap(
      byte[] key, byte @Nullable [] expected, byte[] value, Duration ttl) {
    return swap(key, expected, value, seconds(ttl));
  }

  RawOperation<SwapResult> compareAndSwap(
      String key, @Nullable String expected, String value, Duration ttl) {
    return swap(key, expected, value, seconds(ttl));
  }

  RawOperation<List<KeyValue>> batchGet(Collection<byte[]> keys) {
    return read(Bytes.ofKeys(keys));
  }

  RawOperation<Map<String, String>> batchGet(String... keys) {
    return read(Bytes.ofKeys(keys)).map(Bytes::textMap);
  }

  RawOperation<@Nullable Void> batchPut(Collection<KeyValue> pairs) {
    return write(pairs, 0);
  }

  RawOperation<@Nullable Void> batchPut(Map<String, String> pairs) {
    return write(pairsOf(pairs), 0);
  }

  RawOperation<@Nullable Void> batchPut(Collection<KeyValue> pairs, Duration ttl) {
    return write(pairs, seconds(ttl));
  }

  RawOperation<@Nullable Void> batchPut(Map<String, String> pairs, Duration ttl) {
    return write(pairsOf(pairs), seconds(ttl));
  }

  RawOperation<@Nullable Void> batchPut(Collection<KeyValue> pairs, RawExpiry expiry) {
    return commands.batchPut(
        pairs.stream()
            .map(
                pair -> pair.toWire(codec).toBuilder().setCairnExpiry(expiry.unixSeconds()).build())
            .toList(),
        expiry.ttl().toSeconds());
  }

  RawOperation<@Nullable Void> batchDelete(Collection<byte[]> keys) {
    return commands.batchDelete(wire(Bytes.ofKeys(keys)));
  }

  RawOperation<@Nullable Void> batchDelete(String... keys) {
    return commands.batchDelete(wire(Bytes.ofKeys(keys)));
  }

  RawOperation<@Nullable Void> deleteRange(Range range) {
    return commands.deleteRange(
        Objects.requireNonNull(range, "range is null").cursor(codec, false));
  }

  private RawOperation<SwapResult> swap(
      byte[] key, byte @Nullable [] expected, byte[] value, long ttlSeconds) {
    var previous = expected == null ? null : Bytes.of(expected, "expected");
    return commands
        .compareAndSwap(key(key), previous, Bytes.of(value, "value"), ttlSeconds)
        .map(SwapResult::new);
  }

  private RawOperation<SwapResult> swap(
      String key, @Nullable String expected, String value, long ttlSeconds) {
    var previous = expected == null ? null : Bytes.of(expected, "expected");
    return commands
        .compareAndSwap(key(key), previous, Bytes.of(value, "value"), ttlSeconds)
        .map(SwapResult::new);
  }

  private RawOperation<List<KeyValue>> read(List<ByteString> keys) {
    return commands
        .batchGet(wire(keys))
        .map(pairs -> pairs.stream().map(pair -> KeyValue.fromWire(pair, codec)).toList());
  }

  private RawOperation<@Nullable Void> write(Collection<KeyValue> pairs, long ttlSeconds) {
    return commands.batchPut(pairs.stream().map(pair -> pair.toWire(codec)).toList(), ttlSeconds);
  }

  private static List<KeyValue> pairsOf(Map<String, String> pairs) {
    return pairs.entrySet().stream()
        .map(pair -> KeyValue.of(pair.getKey(), pair.getValue()))
        .toList();
  }

  private ByteString key(byte[] key) {
    return codec.toWire(Bytes.of(key, "key"));
  }

  private ByteString key(String key) {
    return codec.toWire(Bytes.of(key, "key"));
  }

  private List<ByteString> wire(List<ByteString> keys) {
    return keys.stream().map(codec::toWire).toList();
  }

  static long seconds(Duration ttl) {
    Objects.requireNonNull(ttl, "ttl is null");
    if (ttl.isNegative() || ttl.isZero() || ttl.compareTo(TTL_MAX) > 0) {
      throw new IllegalArgumentException(
          "ttl must be positive and at most 100 years, but is " + ttl);
    }
    return ttl.plusSeconds(1).minusNanos(1).toSeconds();
  }
}
