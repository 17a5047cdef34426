package dev.cairn.store.read;

import dev.cairn.engine.replicated.ReadFrom;
import dev.cairn.engine.replicated.ReadIntent;
import dev.cairn.engine.replicated.ReadOutcome;
import dev.cairn.engine.replicated.RegionContext;
import dev.cairn.engine.replicated.RegionError;
import dev.cairn.store.message.ReadMessage;
import dev.cairn.store.peer.PeerServices;
import dev.cairn.store.peer.Serving;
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
  public void read(Serving delegate, RegionContext context, Consumer<ReadOutcome> callback) {
    // The peer's role or Region may change while the read waits, so it is validated again.
    Consumer<ReadOutcome> revalidating =
        outcome ->
            callback.accept(
                outcome instanceof ReadOutcome.Granted(Serving now) ? now.grant(context) : outcome);
    var error =
        switch (context.from()) {
          case ReadFrom.Leader _ -> readLatest(delegate, null, revalidating);
          case ReadFrom.AnyReplica(var intent) -> readLatest(delegate, intent, revalidating);
          case ReadFrom.Past(var timestamp) -> readStale(delegate, timestamp, revalidating);
        };
    if (error != null) {
      callback.accept(new ReadOutcome.Refused(error));
    }
  }

  public boolean holdsLease(Serving delegate) {
    return delegate.standing().leads() && delegate.leaseHolds(services.clock().monotonicNanos());
  }

  private @Nullable RegionError readLatest(
      Serving delegate, @Nullable ReadIntent intent, Consumer<ReadOutcome> callback) {
    if (holdsLease(delegate)) {
      callback.accept(new ReadOutcome.Granted(delegate));
      return null;
    }
    var region = delegate.region();
    return services.submit(
        region.id(), new ReadMessage.ReadIndex(region.epoch().version(), intent, callback));
  }

  private static @Nullable RegionError readStale(
      Serving delegate, long timestamp, Consumer<ReadOutcome> callback) {
    var notReady = delegate.refusePast(timestamp);
    if (notReady == null) {
      callback.accept(new ReadOutcome.Granted(delegate));
    }
    return notReady;
  }
}
