package dev.cairn.client;

import com.google.protobuf.ByteString;
import dev.cairn.client.internal.raw.RawCommand;
import dev.cairn.client.internal.raw.RawCommands;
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

  RawCommand<Optional<byte[]>> get(byte[] key) {
    return commands.get(key(key)).map(value -> value.map(ByteString::toByteArray));
  }

  RawCommand<Optional<String>> get(String key) {
    return commands.get(key(key)).map(value -> value.map(bytes -> Bytes.text(bytes, "value")));
  }

  RawCommand<@Nullable Void> put(byte[] key, byte[] value) {
    return commands.put(key(key), Bytes.of(value, "value"), 0);
  }

  RawCommand<@Nullable Void> put(String key, String value) {
    return commands.put(key(key), Bytes.of(value, "value"), 0);
  }

  RawCommand<@Nullable Void> put(byte[] key, byte[] value, Duration ttl) {
    return commands.put(key(key), Bytes.of(value, "value"), seconds(ttl));
  }

  RawCommand<@Nullable Void> put(String key, String value, Duration ttl) {
    return commands.put(key(key), Bytes.of(value, "value"), seconds(ttl));
  }

  RawCommand<Optional<Duration>> ttl(byte[] key) {
    return commands.ttl(key(key));
  }

  RawCommand<Optional<Duration>> ttl(String key) {
    return commands.ttl(key(key));
  }

  RawCommand<@Nullable Void> delete(byte[] key) {
    return commands.delete(key(key));
  }

  RawCommand<@Nullable Void> delete(String key) {
    return commands.delete(key(key));
  }

  RawCommand<SwapResult> compareAndSwap(byte[] key, byte @Nullable [] expected, byte[] value) {
    return swap(key, expected, value, 0);
  }

  RawCommand<SwapResult> compareAndSwap(String key, @Nullable String expected, String value) {
    return swap(key, expected, value, 0);
  }

  RawCommand<SwapResult> compareAndSwap(
      byte[] key, byte @Nullable [] expected, byte[] value, Duration ttl) {
    return swap(key, expected, value, seconds(ttl));
  }

  RawCommand<SwapResult> compareAndSwap(
      String key, @Nullable String expected, String value, Duration ttl) {
    return swap(key, expected, value, seconds(ttl));
  }

  RawCommand<List<KeyValue>> batchGet(Collection<byte[]> keys) {
    return read(Bytes.ofKeys(keys));
  }

  RawCommand<Map<String, String>> batchGet(String... keys) {
    return read(Bytes.ofKeys(keys)).map(Bytes::textMap);
  }

  RawCommand<@Nullable Void> batchPut(Collection<KeyValue> pairs) {
    return write(pairs, 0);
  }

  RawCommand<@Nullable Void> batchPut(Map<String, String> pairs) {
    return write(pairsOf(pairs), 0);
  }

  RawCommand<@Nullable Void> batchPut(Collection<KeyValue> pairs, Duration ttl) {
    return write(pairs, seconds(ttl));
  }

  RawCommand<@Nullable Void> batchPut(Map<String, String> pairs, Duration ttl) {
    return write(pairsOf(pairs), seconds(ttl));
  }

  RawCommand<@Nullable Void> batchDelete(Collection<byte[]> keys) {
    return commands.batchDelete(wire(Bytes.ofKeys(keys)));
  }

  RawCommand<@Nullable Void> batchDelete(String... keys) {
    return commands.batchDelete(wire(Bytes.ofKeys(keys)));
  }

  RawCommand<@Nullable Void> deleteRange(Range range) {
    return commands.deleteRange(
        Objects.requireNonNull(range, "range is null").cursor(codec, false));
  }

  private RawCommand<SwapResult> swap(
      byte[] key, byte @Nullable [] expected, byte[] value, long ttlSeconds) {
    var previous = expected == null ? null : Bytes.of(expected, "expected");
    return commands
        .compareAndSwap(key(key), previous, Bytes.of(value, "value"), ttlSeconds)
        .map(SwapResult::new);
  }

  private RawCommand<SwapResult> swap(
      String key, @Nullable String expected, String value, long ttlSeconds) {
    var previous = expected == null ? null : Bytes.of(expected, "expected");
    return commands
        .compareAndSwap(key(key), previous, Bytes.of(value, "value"), ttlSeconds)
        .map(SwapResult::new);
  }

  private RawCommand<List<KeyValue>> read(List<ByteString> keys) {
    return commands
        .batchGet(wire(keys))
        .map(pairs -> pairs.stream().map(pair -> KeyValue.fromWire(pair, codec)).toList());
  }

  private RawCommand<@Nullable Void> write(Collection<KeyValue> pairs, long ttlSeconds) {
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

  private static long seconds(Duration ttl) {
    Objects.requireNonNull(ttl, "ttl is null");
    if (ttl.isNegative() || ttl.isZero() || ttl.compareTo(TTL_MAX) > 0) {
      throw new IllegalArgumentException(
          "ttl must be positive and at most 100 years, but is " + ttl);
    }
    return ttl.plusSeconds(1).minusNanos(1).toSeconds();
  }
}
