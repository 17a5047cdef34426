package dev.cairn.net.ready;

import dev.cairn.base.error.CairnException;
import dev.cairn.rpc.channel.ChannelPool;
import dev.cairn.rpc.placement.PdClient;
import io.grpc.ManagedChannel;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;

/// Finds out whether this process can connect to the stores. It sends them no request, and so needs
/// no rights to data. Thread-safe.
public record StoreReachability(PdClient pd, ChannelPool channels, Duration timeout) {
  /// Blocks until one store is connected, or all have failed. Throws [CairnException] if PD does
  /// not list them.
  public boolean reachesAny() {
    var stores = PdClient.await(pd.stores(false));
    var result = new CompletableFuture<Boolean>();
    var remaining = new AtomicInteger(stores.size());
    for (var store : stores) {
      connect(
          store.getAddress(),
          isConnected -> {
            if (isConnected || remaining.decrementAndGet() == 0) {
              result.complete(isConnected);
            }
          });
    }
    return !stores.isEmpty()
        && result.completeOnTimeout(false, timeout.toNanos(), TimeUnit.NANOSECONDS).join();
  }

  private void connect(String address, Consumer<Boolean> done) {
    try {
      channels.retryNow(address);
      follow(channels.channel(address), done);
    } catch (CairnException | IllegalArgumentException _) {
      // Stores report their own addresses, which may be malformed.
      done.accept(false);
    }
  }

  private static void follow(ManagedChannel channel, Consumer<Boolean> done) {
    var state = channel.getState(true);
    switch (state) {
      case READY -> done.accept(true);
      case TRANSIENT_FAILURE, SHUTDOWN -> done.accept(false);
      case IDLE, CONNECTING -> channel.notifyWhenStateChanged(state, () -> follow(channel, done));
    }
  }
}
