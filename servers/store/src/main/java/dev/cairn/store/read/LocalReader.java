package dev.cairn.store.read;

import dev.cairn.engine.replicated.ReadFrom;
import dev.cairn.engine.replicated.ReadIntent;
import dev.cairn.engine.replicated.ReadOutcome;
import dev.cairn.engine.replicated.RegionContext;
import dev.cairn.engine.replicated.RegionError;
import dev.cairn.store.message.ReadMessage;
import dev.cairn.store.peer.PeerServices;
import dev.cairn.store.peer.ReadDelegate;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Grants reads on the request thread if a lease or the safe ts covers them, and otherwise asks the
/// peer for a read index. Thread-safe.

public final class LocalReader {
  private final PeerServices services;

  public LocalReader(PeerServices services) {
    this.services = services;
  }

  /// Starts a read whose `context` matches `delegate`.
  public void read(ReadDelegate delegate, RegionContext context, Consumer<ReadOutcome> callback) {
    // The peer's role or Region may change while the read waits, so it is validated again.
    Consumer<ReadOutcome> revalidating =
        outcome ->
            callback.accept(
                outcome instanceof ReadOutcome.Granted(ReadDelegate now)
                    ? now.grant(context)
                    : outcome);
    var error =
        switch (context.from()) {
          case ReadFrom.Leader _ -> readLatest(delegate, null, revalidating);
          case ReadFrom.AnyReplica(var intent) -> readLatest(delegate, intent, revalidating);
          case ReadFrom.Stale(var timestamp) -> readStale(delegate, timestamp, revalidating);
        };
    if (error != null) {
      callback.accept(new ReadOutcome.Refused(error));
    }
  }

  public boolean hasValidLease(ReadDelegate delegate) {
    return delegate.role().isLeader() && delegate.hasValidLease(services.clock().monotonicNanos());
  }

  private @Nullable RegionError readLatest(
      ReadDelegate delegate, @Nullable ReadIntent intent, Consumer<ReadOutcome> callback) {
    if (hasValidLease(delegate)) {
      callback.accept(new ReadOutcome.Granted(delegate));
      return null;
    }
    var region = delegate.region();
    return services.submit(
        region.id(), new ReadMessage.ReadIndex(region.epoch().version(), intent, callback));
  }

  private static @Nullable RegionError readStale(
      ReadDelegate delegate, long timestamp, Consumer<ReadOutcome> callback) {
    var notReady = delegate.checkStaleRead(timestamp);
    if (notReady == null) {
      callback.accept(new ReadOutcome.Granted(delegate));
    }
    return notReady;
  }
}
