package dev.cairn.client.internal.raw;

import com.google.protobuf.ByteString;
import dev.cairn.client.internal.ClusterConnection;
import dev.cairn.client.routing.KeyCodec;
import dev.cairn.client.routing.ScanCursor;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import kvproto.kvrpcpb.KvPair;

/// Blocking raw operations with protobuf types, for commands, benchmarks and drills. Its keys are
/// wire keys, by default of API V1. Thread-safe.

public final class RawKvClient {
  private static final Duration ATTEMPT_TIMEOUT = Duration.ofSeconds(5);
  private static final int SCAN_PAGE = 1024;

  private final KeyCodec codec;
  private final RawCommands commands;
  private final RawExecutor executor;

  /// Creates a client whose calls fail after `timeout`. It does not retry a write whose outcome is
  /// unknown.
  public RawKvClient(ClusterConnection cluster, Duration timeout) {
    this(cluster, KeyCodec.RAW, timeout, false);
  }

  private RawKvClient(
      ClusterConnection cluster, KeyCodec codec, Duration timeout, boolean retriesWrites) {
    this.codec = codec;
    this.commands = new RawCommands(cluster, codec);
    this.executor =
        new RawExecutor(cluster.router(), new RawOptions(timeout, ATTEMPT_TIMEOUT, retriesWrites));
  }

  /// Creates a client that also retries writes whose outcome is unknown, as TiKV's official clients
  /// do. Safe only for keys with a single writer.
  public static RawKvClient retryingWrites(ClusterConnection cluster, Duration timeout) {
    return retryingWrites(cluster, KeyCodec.RAW, timeout);
  }

  /// The same, for the keys of `codec`.
  public static RawKvClient retryingWrites(
      ClusterConnection cluster, KeyCodec codec, Duration timeout) {
    return new RawKvClient(cluster, codec, timeout, true);
  }

  /// The value of `key`, if it exists.
  public Optional<ByteString> get(ByteString key) {
    return executor.await(commands.get(key));
  }

  /// Sets the value of `key`.
  public void put(ByteString key, ByteString value) {
    executor.await(commands.put(key, value, 0));
  }

  /// Writes the pairs. Not atomic.
  public void batchPut(List<KvPair> pairs) {
    executor.await(commands.batchPut(pairs, 0));
  }

  /// Deletes `key` if it exists.
  public void delete(ByteString key) {
    executor.await(commands.delete(key));
  }

  /// The first `limit` pairs from `from` (inclusive) to `to` (exclusive; empty for unbounded), in
  /// key order, across Regions.
  public List<KvPair> scan(ByteString from, ByteString to, int limit, boolean keysOnly) {
    var cursor = new ScanCursor(codec, from, to, false);
    var pairs = new ArrayList<KvPair>();
    while (pairs.size() < limit && !cursor.isDone()) {
      int page = Math.min(SCAN_PAGE, limit - pairs.size());
      pairs.addAll(executor.await(commands.scanPage(cursor, page, keysOnly)).consume(cursor));
    }
    return pairs;
  }
}
