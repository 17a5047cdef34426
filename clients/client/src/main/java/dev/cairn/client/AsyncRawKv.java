package dev.cairn.client;

import dev.cairn.client.internal.AsyncCalls;
import dev.cairn.client.internal.raw.RawExecutor;
import dev.cairn.client.internal.raw.RawExpiry;
import dev.cairn.client.internal.raw.RawOperation;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/// The operations of [RawKv] as futures. No thread waits for them. Thread-safe.
///
/// Invalid arguments and a closed client throw at once; every other failure completes the future.
/// Calls that overlap may take effect in any order, and cancelling a future does not stop its call.
/// For scans, see [Scan#toListAsync].

public final class AsyncRawKv {
  private final RawRequests requests;
  private final RawExecutor executor;
  private final AsyncCalls calls;

  AsyncRawKv(RawRequests requests, RawExecutor executor, AsyncCalls calls) {
    this.requests = requests;
    this.executor = executor;
    this.calls = calls;
  }

  /// See [RawKv#get(byte[])].
  public CompletableFuture<Optional<byte[]>> get(byte[] key) {
    return start(requests.get(key));
  }

  /// See [RawKv#get(String)].
  public CompletableFuture<Optional<String>> get(String key) {
    return start(requests.get(key));
  }

  /// See [RawKv#put(byte[], byte[])].
  public CompletableFuture<@Nullable Void> put(byte[] key, byte[] value) {
    return start(requests.put(key, value));
  }

  /// See [RawKv#put(String, String)].
  public CompletableFuture<@Nullable Void> put(String key, String value) {
    return start(requests.put(key, value));
  }

  /// See [RawKv#put(byte[], byte[], Duration)].
  public CompletableFuture<@Nullable Void> put(byte[] key, byte[] value, Duration ttl) {
    return start(requests.put(key, value, ttl));
  }

  /// See [RawKv#put(String, String, Duration)].
  public CompletableFuture<@Nullable Void> put(String key, String value, Duration ttl) {
    return start(requests.put(key, value, ttl));
  }

  /// See [RawKv#ttl(byte[])].
  public CompletableFuture<Optional<Duration>> ttl(byte[] key) {
    return start(requests.ttl(key));
  }

  /// Like [#ttl(byte[])], with the exact time. Not a public API.
  public CompletableFuture<Optional<RawExpiry>> expiry(byte[] key) {
    return start(requests.expiry(key));
  }

  /// See [RawKv#ttl(String)].
  public CompletableFuture<Optional<Duration>> ttl(String key) {
    return start(requests.ttl(key));
  }

  /// See [RawKv#delete(byte[])].
  public CompletableFuture<@Nullable Void> delete(byte[] key) {
    return start(requests.delete(key));
  }

  /// See [RawKv#delete(String)].
  public CompletableFuture<@Nullable Void> delete(String key) {
    return start(requests.delete(key));
  }

  /// See [RawKv#compareAndSwap(byte[], byte[], byte[])].
  public CompletableFuture<SwapResult> compareAndSwap(
      byte[] key, byte @Nullable [] expected, byte[] value) {
    return start(requests.compareAndSwap(key, expected, value));
  }

  /// See [RawKv#compareAndSwap(String, String, String)].
  public CompletableFuture<SwapResult> compareAndSwap(
      String key, @Nullable String expected, String value) {
    return start(requests.compareAndSwap(key, expected, value));
  }

  /// See [RawKv#compareAndSwap(byte[], byte[], byte[], Duration)].
  public CompletableFuture<SwapResult> compareAndSwap(
      byte[] key, byte @Nullable [] expected, byte[] value, Duration ttl) {
    return start(requests.compareAndSwap(key, expected, value, ttl));
  }

  /// See [RawKv#compareAndSwap(String, String, String, Duration)].
  public CompletableFuture<SwapResult> compareAndSwap(
      String key, @Nullable String expected, String value, Duration ttl) {
    return start(requests.compareAndSwap(key, expected, value, ttl));
  }

  /// See [RawKv#batchGet(Collection)].
  public CompletableFuture<List<KeyValue>> batchGet(Collection<byte[]> keys) {
    return start(requests.batchGet(keys));
  }

  /// See [RawKv#batchGet(String...)].
  public CompletableFuture<Map<String, String>> batchGet(String... keys) {
    return start(requests.batchGet(keys));
  }

  /// See [RawKv#batchPut(Collection)].
  public CompletableFuture<@Nullable Void> batchPut(Collection<KeyValue> pairs) {
    return start(requests.batchPut(pairs));
  }

  /// See [RawKv#batchPut(Map)].
  public CompletableFuture<@Nullable Void> batchPut(Map<String, String> pairs) {
    return start(requests.batchPut(pairs));
  }

  /// See [RawKv#batchPut(Collection, Duration)].
  public CompletableFuture<@Nullable Void> batchPut(Collection<KeyValue> pairs, Duration ttl) {
    return start(requests.batchPut(pairs, ttl));
  }

  /// See [RawKv#batchPut(Map, Duration)].
  public CompletableFuture<@Nullable Void> batchPut(Map<String, String> pairs, Duration ttl) {
    return start(requests.batchPut(pairs, ttl));
  }

  /// Writes pairs with an exact expiry. TiKV's stores use its TTL instead. Not a public API.
  public CompletableFuture<@Nullable Void> batchPutUntil(
      Collection<KeyValue> pairs, RawExpiry expiry) {
    return start(requests.batchPut(pairs, expiry));
  }

  /// See [RawKv#batchDelete(Collection)].
  public CompletableFuture<@Nullable Void> batchDelete(Collection<byte[]> keys) {
    return start(requests.batchDelete(keys));
  }

  /// See [RawKv#batchDelete(String...)].
  public CompletableFuture<@Nullable Void> batchDelete(String... keys) {
    return start(requests.batchDelete(keys));
  }

  /// See [RawKv#deleteRange(Range)].
  public CompletableFuture<@Nullable Void> deleteRange(Range range) {
    return start(requests.deleteRange(range));
  }

  private <T extends @Nullable Object> CompletableFuture<T> start(RawOperation<T> command) {
    return calls.start(() -> executor.start(command));
  }
}
