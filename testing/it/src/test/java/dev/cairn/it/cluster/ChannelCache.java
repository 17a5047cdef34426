package dev.cairn.it.cluster;

import dev.cairn.rpc.tls.TlsConfig;
import io.grpc.ChannelCredentials;
import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import io.grpc.TlsChannelCredentials;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.HashMap;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;

/// Caches one gRPC channel per address. Thread-safe.
public final class ChannelCache implements AutoCloseable {
  private static final int MESSAGE_BYTES_MAX = 256 << 20;

  private final SortedMap<String, ManagedChannel> channels = new TreeMap<>();
  private final Map<String, String> aliases = new HashMap<>();
  private final TlsConfig files;

  /// Its channels present this certificate, or are plaintext.
  public ChannelCache(TlsConfig files) {
    this.files = files;
  }

  synchronized void addAlias(String advertised, String reachable) {
    aliases.put(advertised, reachable);
  }

  /// The channel to `host:port`. Calls fail fast while the server is down.
  public synchronized ManagedChannel to(String address) {
    return channels.computeIfAbsent(aliases.getOrDefault(address, address), this::open);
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

  private ManagedChannel open(String address) {
    return Grpc.newChannelBuilder(
            address, files.isOn() ? tls() : InsecureChannelCredentials.create())
        .proxyDetector(_ -> null)
        .maxInboundMessageSize(MESSAGE_BYTES_MAX)
        .build();
  }

  private ChannelCredentials tls() {
    try {
      var tls = TlsChannelCredentials.newBuilder().trustManager(new File(files.caPath()));
      if (!files.certPath().isEmpty()) {
        tls.keyManager(new File(files.certPath()), new File(files.keyPath()));
      }
      return tls.build();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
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
