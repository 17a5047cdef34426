package dev.cairn.cli.raw;

import com.google.protobuf.ByteString;
import dev.cairn.client.internal.raw.RawKvClient;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import kvproto.kvrpcpb.KvPair;

/// A blocking client for raw keys. Thread-safe.
///
/// @deprecated Kept for programs written against earlier releases. Forwards to [RawKvClient].
@Deprecated
public final class RawClient {
  private final RawKvClient client;

  /// Creates a client whose calls fail after `timeout`. It does not retry a write whose outcome is
  /// unknown.
  public RawClient(Cluster cluster, Duration timeout) {
    this(new RawKvClient(cluster.connection(), timeout));
  }

  private RawClient(RawKvClient client) {
    this.client = client;
  }

  /// Creates a client that also retries writes whose outcome is unknown. Safe only for keys with a
  /// single writer.
  public static RawClient repeatingWrites(Cluster cluster, Duration timeout) {
    return new RawClient(RawKvClient.retryingWrites(cluster.connection(), timeout));
  }

  /// The value of `key`, if it exists.
  public Optional<ByteString> get(ByteString key) {
    return client.get(key);
  }

  /// Sets the value of `key`.
  public void put(ByteString key, ByteString value) {
    client.put(key, value);
  }

  /// Deletes `key` if it exists.
  public void delete(ByteString key) {
    client.delete(key);
  }

  /// The first `limit` pairs from `from` (inclusive) to `to` (exclusive; empty for unbounded).
  public List<KvPair> scan(ByteString from, ByteString to, int limit, boolean keysOnly) {
    return client.scan(from, to, limit, keysOnly);
  }
}
