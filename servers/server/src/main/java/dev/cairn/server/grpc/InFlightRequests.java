package dev.cairn.server.grpc;

import io.grpc.Status;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.LongPredicate;

/// The requests that wait for a response, so that those stuck on a hung disk can be failed once
/// other stores serve their Regions. Clients would otherwise wait for their own timeout.
///
/// They fail as RPCs, which all clients retry and treat as possibly applied. The work itself stays
/// where it is, with its latches, and its response is dropped.
///
/// Thread-safe.
public final class InFlightRequests {
  private static final Status DISK_HUNG =
      Status.UNAVAILABLE.withDescription(
          "the disk of this store is hung; the request may still take effect; retry at the new leader");

  private final Set<Request> waiting = ConcurrentHashMap.newKeySet();

  /// One request.
  final class Request {
    private final long region;
    private final Consumer<Status> onAbort;
    private final AtomicBoolean finished = new AtomicBoolean();
    private volatile boolean tracked;

    private Request(long region, Consumer<Status> onAbort) {
      this.region = region;
      this.onAbort = onAbort;
    }

    /// Called after dispatch, so that a request that completes synchronously is never tracked.
    void track() {
      if (!finished.get()) {
        waiting.add(this);
        tracked = true;
        if (finished.get()) {
          waiting.remove(this);
        }
      }
    }

    boolean isFinished() {
      return finished.get();
    }

    /// True for the one caller who may respond.
    boolean finish() {
      boolean first = finished.compareAndSet(false, true);
      if (tracked) {
        waiting.remove(this);
      }
      return first;
    }
  }

  Request begin(long region, Consumer<Status> onAbort) {
    return new Request(region, onAbort);
  }

  /// Fails the waiting requests for the selected Regions.
  public void abort(LongPredicate regions) {
    for (var request : waiting) {
      if (regions.test(request.region) && request.finish()) {
        request.onAbort.accept(DISK_HUNG);
      }
    }
  }
}
