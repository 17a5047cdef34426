package dev.cairn.it.cluster;

import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;

/// Caches one plaintext gRPC channel per address. Thread-safe.
public final class ChannelCache implements AutoCloseable {
  private static final int MESSAGE_BYTES_MAX = 256 << 20;

  private final SortedMap<String, ManagedChannel> channels = new TreeMap<>();

  /// The channel to `host:port`. Calls fail fast while the server is down.
  public synchronized ManagedChannel to(String address) {
    return channels.computeIfAbsent(address, ChannelCache::open);
  }

  /// Resets the connect backoff, so that restarted processes are reached at once.
  public synchronized void retryNow() {
    channels.values().forEach(ManagedChannel::resetConnectBackoff);
  }

  /// Closes the channel to a permanently stopped process, so that it stops reconnecting.
  public synchronized void forget(String address) {
    var channel = channels.remove(address);
    if (channel != null) {
      channel.shutdownNow();
    }
  }

  private static ManagedChannel open(String address) {
    return Grpc.newChannelBuilder(address, InsecureChannelCredentials.create())
        .maxInboundMessageSize(MESSAGE_BYTES_MAX)
        .build();
  }

  @Override
  public synchronized void close() {
    channels.values().forEach(ManagedChannel::shutdownNow);
    for (ManagedChannel channel : channels.values()) {
      try {
        if (!channel.awaitTermination(10, TimeUnit.SECONDS)) {
          throw new IllegalStateException(channel + " did not terminate");
        }
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        throw new IllegalStateException("interrupted while channels close", e);
      }
    }
  }
}
