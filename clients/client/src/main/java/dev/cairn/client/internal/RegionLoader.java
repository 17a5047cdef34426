package dev.cairn.client.internal;

import com.google.protobuf.ByteString;
import dev.cairn.base.bytes.Key;
import dev.cairn.base.env.BriefLock;
import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.ErrorCode;
import dev.cairn.client.internal.transport.Futures;
import dev.cairn.client.routing.RegionLocation;
import dev.cairn.client.routing.Router;
import dev.cairn.net.placement.PdClient;
import dev.cairn.net.placement.PdRefusedException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import kvproto.pdpb.ErrorType;
import org.jspecify.annotations.Nullable;

/// Loads Regions from PD into the [Router]. Thread-safe; no method blocks.
///
/// At most one lookup runs at a time, so that the many callers of a failed leader do not flood PD.
/// A lookup also fetches the following Regions.
public final class RegionLoader {
  private static final int PREFETCH_REGIONS = 16;

  private final BriefLock lock = new BriefLock();
  private final PdClient pd;
  private final PdCalls calls;
  private final Router router;
  private final Queue<Waiter> waiters = new ArrayDeque<>();
  private boolean isLoading;

  private record Waiter(Key stored, CompletableFuture<Optional<RegionLocation>> result) {}

  RegionLoader(PdClient pd, PdCalls calls, Router router) {
    this.pd = pd;
    this.calls = calls;
    this.router = router;
  }

  /// The Region of a stored key according to PD; empty if PD knows none yet. Fails with
  /// `UnavailableException` after `timeout`.
  public CompletableFuture<Optional<RegionLocation>> load(Key stored, Duration timeout) {
    var waiter = new Waiter(stored, new CompletableFuture<>());
    var result = calls.within(waiter.result, timeout);
    // Drops the waiter once its caller has timed out.
    var unused = result.whenComplete((found, failure) -> waiter.result.cancel(false));
    lock.run(() -> waiters.add(waiter));
    loadNext();
    return result;
  }

  /// Null if a lookup is running, or none is needed.
  private @Nullable Waiter beginLookup() {
    while (!waiters.isEmpty() && waiters.element().result.isDone()) {
      waiters.remove();
    }
    var first = isLoading ? null : waiters.poll();
    isLoading |= first != null;
    return first;
  }

  private void loadNext() {
    var first = lock.<@Nullable Waiter>call(this::beginLookup);
    if (first == null) {
      return;
    }
    var unused =
        pd.scanRegions(
                ByteString.copyFrom(first.stored.bytes()), ByteString.EMPTY, PREFETCH_REGIONS)
            .thenApply(found ->
                found.stream().map(one -> router.update(one.getRegion(), one.getLeader())).toList())
            .whenComplete((loaded, failure) -> {
              if (failure == null) {
                onLoaded(first, loaded);
              } else {
                onFailure(first, Futures.unwrap(failure));
              }
              loadNext();
            });
  }

  private void onLoaded(Waiter first, List<RegionLocation> loaded) {
    var answered = finishLookup(first, waiter -> find(loaded, waiter.stored).isPresent());
    answered.forEach(waiter -> waiter.result.complete(find(loaded, waiter.stored)));
  }

  private static Optional<RegionLocation> find(List<RegionLocation> loaded, Key stored) {
    return loaded.stream().filter(location -> location.range().contains(stored)).findFirst();
  }

  private void onFailure(Waiter first, Throwable failure) {
    if (failure instanceof PdRefusedException refused
        && refused.type() == ErrorType.NOT_BOOTSTRAPPED) {
      finishLookup(first, waiter -> true)
          .forEach(waiter -> waiter.result.complete(Optional.empty()));
    } else if (failure instanceof CairnException known
        && known.code() == ErrorCode.PD_UNREACHABLE) {
      // Each waiter has its own deadline.
      lock.run(() -> {
        waiters.add(first);
        isLoading = false;
      });
    } else {
      finishLookup(first, waiter -> true)
          .forEach(waiter -> waiter.result.completeExceptionally(failure));
    }
  }

  /// Removes and returns the waiters that this lookup answers.
  private List<Waiter> finishLookup(Waiter first, Predicate<Waiter> isAnswered) {
    return lock.call(() -> {
      isLoading = false;
      var answered = new ArrayList<>(List.of(first));
      waiters.stream().filter(isAnswered).forEach(answered::add);
      waiters.removeIf(isAnswered);
      return answered;
    });
  }
}
