package dev.cairn.client.internal.transport;

import dev.cairn.base.env.Clock;
import dev.cairn.rpc.channel.ChannelPool;
import io.grpc.Channel;
import io.grpc.ConnectivityState;
import io.grpc.ManagedChannel;
import java.util.Objects;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/// The gRPC channel to the current address of one store. Confined to the loop of its connection.

final class StoreChannel {
  private static final long RECONNECT_INTERVAL_NANOS = 100_000_000;

  private final ChannelPool pool;
  private final Clock clock;
  private String address = "";
  private @Nullable ManagedChannel channel;
  private long openedNanos;

  /// `pool` must be used for nothing else.
  StoreChannel(ChannelPool pool, Clock clock) {
    this.pool = pool;
    this.clock = clock;
  }

  /// Makes [#get] return a channel to `current`. Returns whether that is a new channel; the calls
  /// on the previous one then fail.
  ///
  /// A channel that failed to connect is replaced, because gRPC would fail new calls with the old
  /// error until its own back-off ends. The probe of a circuit breaker must make a real attempt.
  ///
  /// @param awaitsResponses keeps such a channel: a stopping store refuses new connections, but
  ///   still answers on its old one
  boolean prepare(String current, BooleanSupplier awaitsResponses) {
    if (channel != null
        && current.equals(address)
        && (!isDueForReconnect(channel) || awaitsResponses.getAsBoolean())) {
      return false;
    }
    close();
    address = current;
    channel = pool.channel(current);
    openedNanos = clock.monotonicNanos();
    return true;
  }

  private boolean isDueForReconnect(ManagedChannel open) {
    return open.getState(false) == ConnectivityState.TRANSIENT_FAILURE
        && clock.monotonicNanos() - openedNanos >= RECONNECT_INTERVAL_NANOS;
  }

  boolean isOpen() {
    return channel != null;
  }

  Channel get() {
    return Objects.requireNonNull(channel, "prepare was not called");
  }

  void close() {
    pool.drop(address);
    channel = null;
  }
}
