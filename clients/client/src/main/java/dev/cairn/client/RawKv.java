package dev.cairn.client;

import dev.cairn.client.internal.AsyncCalls;
import dev.cairn.client.internal.raw.RawCommands;
import dev.cairn.client.internal.raw.RawExecutor;
import dev.cairn.client.internal.raw.RawOperation;
import dev.cairn.client.policy.ReadMode;
import dev.cairn.client.routing.KeyCodec;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// Blocking operations on raw keys, which have no transactions and no history. Each operation on
/// one key is linearizable. Thread-safe.
///
/// A call retries until the timeout of the client, except a write that may have been applied: that
/// throws `UndeterminedException`. Batches and scans are split by Region and see no common
/// snapshot.

public final class RawKv {
  private final RawCommands commands;
  private final KeyCodec codec;
  private final RawExecutor executor;
  private final AsyncCalls calls;
  private final RawRequests requests;
  private final AsyncRawKv async;

  RawKv(RawCommands commands, KeyCodec codec, RawExecutor executor, AsyncCalls calls) {
    this.commands = commands;
    this.codec = codec;
    this.executor = executor;
    this.calls = calls;
    this.requests = new RawRequests(commands, codec);
    this.async = new AsyncRawKv(requests, executor, calls);
  }

  /// The same operations, with reads that these replicas serve. They remain linearizable. Throws
  /// [IllegalArgumentException] for [ReadMode#STALE], because raw keys have no history.
  public RawKv withReadMode(ReadMode mode) {
    if (Objects.requireNonNull(mode, "mode is null") == ReadMode.STALE) {
      throw new IllegalArgumentException("raw keys have no stale reads; use ReadMode.FOLLOWER");
    }
    return new RawKv(commands, codec, executor.withReadMode(mode), calls);
  }

  /// The same operations without blocking.
  public AsyncRawKv async() {
    return async;
  }

  /// Returns the value of a key, or empty if it does not exist.
  public Optional<byte[]> get(byte[] key) {
    return await(requests.get(key));
  }

  /// Like [#get(byte[])], in UTF-8.
  public Optional<String> get(String key) {
    return await(requests.get(key));
  }

  /// Sets the value of a key, without expiry.
  public void put(byte[] key, byte[] value) {
    await(requests.put(key, value));
  }

  /// Like [#put(byte[], byte[])], in UTF-8.
  public void put(String key, String value) {
    await(requests.put(key, value));
  }

  /// Sets the value of a key that expires after `ttl`, rounded up to whole seconds. The stores must
  /// have TTL enabled.
  public void put(byte[] key, byte[] value, Duration ttl) {
    await(requests.put(key, value, ttl));
  }

  /// Like [#put(byte[], byte[], Duration)], in UTF-8.
  public void put(String key, String value, Duration ttl) {
    await(requests.put(key, value, ttl));
  }

  /// Returns the time until a key expires: zero if it never does, and empty if it does not exist.
  public Optional<Duration> ttl(byte[] key) {
    return await(requests.ttl(key));
  }

  /// Like [#ttl(byte[])], in UTF-8.
  public Optional<Duration> ttl(String key) {
    return await(requests.ttl(key));
  }

  /// Deletes a key if it exists.
  public void delete(byte[] key) {
    await(requests.delete(key));
  }

  /// Like [#delete(byte[])], in UTF-8.
  public void delete(String key) {
    await(requests.delete(key));
  }

  /// Atomically sets the value of a key if it is `expected`. Null expects that the key does not
  /// exist.
  public SwapResult compareAndSwap(byte[] key, byte @Nullable [] expected, byte[] value) {
    return await(requests.compareAndSwap(key, expected, value));
  }

  /// Like [#compareAndSwap(byte[], byte[], byte[])], in UTF-8.
  public SwapResult compareAndSwap(String key, @Nullable String expected, String value) {
    return await(requests.compareAndSwap(key, expected, value));
  }

  /// A compare-and-swap whose new value expires after `ttl`.
  public SwapResult compareAndSwap(
      byte[] key, byte @Nullable [] expected, byte[] value, Duration ttl) {
    return await(requests.compareAndSwap(key, expected, value, ttl));
  }

  /// Like [#compareAndSwap(byte[], byte[], byte[], Duration)], in UTF-8.
  public SwapResult compareAndSwap(
      String key, @Nullable String expected, String value, Duration ttl) {
    return await(requests.compareAndSwap(key, expected, value, ttl));
  }

  /// Returns the pairs of the keys that exist, in key order.
  public List<KeyValue> batchGet(Collection<byte[]> keys) {
    return await(requests.batchGet(keys));
  }

  /// Like [#batchGet(Collection)], in UTF-8.
  public Map<String, String> batchGet(String... keys) {
    return await(requests.batchGet(keys));
  }

  /// Writes pairs; of equal keys the last one counts. Not atomic.
  public void batchPut(Collection<KeyValue> pairs) {
    await(requests.batchPut(pairs));
  }

  /// Like [#batchPut(Collection)], in UTF-8.
  public void batchPut(Map<String, String> pairs) {
    await(requests.batchPut(pairs));
  }

  /// Writes pairs that expire after `ttl`. Not atomic.
  public void batchPut(Collection<KeyValue> pairs, Duration ttl) {
    await(requests.batchPut(pairs, ttl));
  }

  /// Like [#batchPut(Collection, Duration)], in UTF-8.
  public void batchPut(Map<String, String> pairs, Duration ttl) {
    await(requests.batchPut(pairs, ttl));
  }

  /// Deletes keys. Not atomic.
  public void batchDelete(Collection<byte[]> keys) {
    await(requests.batchDelete(keys));
  }

  /// Like [#batchDelete(Collection)], in UTF-8.
  public void batchDelete(String... keys) {
    await(requests.batchDelete(keys));
  }

  /// Deletes all keys of a range. Not atomic across Regions. Within one it is atomic, unless the
  /// range also has many transactional keys of API V1, which stay.
  public void deleteRange(Range range) {
    await(requests.deleteRange(range));
  }

  /// Returns a lazy scan of a range.
  public Scan scan(Range range) {
    return scan(range, false);
  }

  /// Returns a lazy scan of a range that fetches only keys; the values of its pairs are empty.
  public Scan scanKeys(Range range) {
    return scan(range, true);
  }

  private Scan scan(Range range, boolean keysOnly) {
    calls.checkOpen();
    return new Scan(
        start ->
            (cursor, limit) -> await(commands.scanPage(cursor, limit, keysOnly)).consume(cursor),
        codec,
        calls,
        range);
  }

  private <T extends @Nullable Object> T await(RawOperation<T> command) {
    calls.checkOpen();
    return executor.await(command);
  }
}
