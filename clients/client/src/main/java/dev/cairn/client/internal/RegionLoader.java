package dev.cairn.client.internal;

import com.google.common.collect.Iterables;
import com.google.protobuf.ByteString;
import dev.cairn.base.bytes.Key;
import dev.cairn.base.env.BriefLock;
import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.ErrorCode;
import dev.cairn.client.internal.transport.Futures;
import dev.cairn.client.routing.CallDeadline;
import dev.cairn.client.routing.RegionLocation;
import dev.cairn.client.routing.Router;
import dev.cairn.rpc.placement.PdCall;
import dev.cairn.rpc.placement.PdClient;
import dev.cairn.rpc.placement.PdRefusedException;
import dev.cairn.rpc.placement.PdRetries;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import kvproto.pdpb.BatchScanRegionsRequest;
import kvproto.pdpb.BatchScanRegionsResponse;
import kvproto.pdpb.ErrorType;
import kvproto.pdpb.PDGrpc;
import kvproto.pdpb.Region;
import org.jspecify.annotations.Nullable;

/// Loads Regions from PD into the [Router]. Thread-safe; no method blocks.
///
/// At most one lookup runs at a time, so that the many callers of a failed leader do not flood PD.
/// It fetches the Region of the first waiter and those that follow, and in parallel the Regions of
/// the other waiters.
public final class RegionLoader {
  private static final int PREFETCH_REGIONS = 16;

  /// For a caller that goes from one Region to the next.
  private static final int SEQUENTIAL_PREFETCH_REGIONS = 256;

  private static final int KEYS_PER_LOOKUP_MAX = 512;
  private static final int KEY_BYTES_PER_LOOKUP_MAX = 256 << 10;
  private static final Duration OTHER_KEYS_TIMEOUT = Duration.ofSeconds(1);
  private static final Duration PAUSE_AFTER_FAILURE = Duration.ofSeconds(10);

  private final BriefLock lock = new BriefLock();
  private final PdClient pd;
  private final PdCalls calls;
  private final Router router;
  private final Queue<Waiter> waiters = new ArrayDeque<>();
  private boolean isLoading;

  /// Until then, a lookup leaves out the other waiters.
  private volatile CallDeadline pause;

  /// What PD has answered for `keys`.
  private record Answer(Set<Key> keys, List<Region> regions) {
    static final Answer NONE = new Answer(Set.of(), List.of());
  }

  private record Waiter(Key stored, CompletableFuture<Optional<RegionLocation>> result) {}

  RegionLoader(PdClient pd, PdCalls calls, Router router) {
    this.pd = pd;
    this.calls = calls;
    this.router = router;
    this.pause = router.deadlineIn(Duration.ZERO);
  }

  /// The Region of a stored key according to PD; empty if PD knows none yet. Fails with
  /// `UnavailableException` after `timeout`.
  public CompletableFuture<Optional<RegionLocation>> load(Key stored, Duration timeout) {
    var waiter = new Waiter(stored, new CompletableFuture<>());
    return enqueue(List.of(waiter), waiter.result, timeout);
  }

  /// Loads the Regions of the stored keys that are not cached, as far as PD knows them. Fails like
  /// [#load].
  public CompletableFuture<@Nullable Void> loadAll(Collection<Key> stored, Duration timeout) {
    var missing = uncached(stored);
    return missing.isEmpty()
        ? CompletableFuture.completedFuture(null)
        : loadMissing(missing, router.deadlineIn(timeout));
  }

  private List<Key> uncached(Collection<Key> stored) {
    return stored.stream().filter(key -> router.cached(key) == null).toList();
  }

  /// Many keys usually share few Regions, so each lookup takes a sample.
  private CompletableFuture<@Nullable Void> loadMissing(List<Key> missing, CallDeadline deadline) {
    int stride = (missing.size() - 1) / KEYS_PER_LOOKUP_MAX + 1;
    var sample = new ArrayList<Waiter>();
    for (int i = 0; i < missing.size(); i += stride) {
      sample.add(new Waiter(missing.get(i), new CompletableFuture<>()));
    }
    var all =
        CompletableFuture.allOf(
            sample.stream().map(Waiter::result).toArray(CompletableFuture<?>[]::new));
    return enqueue(sample, all.thenApply(done -> uncached(missing)), deadline.remaining())
        .thenCompose(left ->
            stride == 1 || left.isEmpty() || left.size() == missing.size()
                ? CompletableFuture.completedFuture(null)
                : loadMissing(left, deadline));
  }

  private <T> CompletableFuture<T> enqueue(
      List<Waiter> added, CompletableFuture<T> outcome, Duration timeout) {
    var result = calls.within(outcome, timeout);
    // Drops the waiters once their caller has timed out.
    var unused =
        result.whenComplete(
            (found, failure) -> added.forEach(waiter -> waiter.result.cancel(false)));
    lock.run(() -> waiters.addAll(added));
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
    int count =
        router.isEndOfCachedRegion(first.stored) ? SEQUENTIAL_PREFETCH_REGIONS : PREFETCH_REGIONS;
    var others = lookUp(lock.call(() -> waitingKeysExcept(first.stored)));
    var unused =
        pd.scanRegions(ByteString.copyFrom(first.stored.bytes()), ByteString.EMPTY, count)
            .thenCombine(others.thenApply(Answer::regions), this::cache)
            .whenComplete((loaded, failure) -> {
              if (failure == null) {
                onLoaded(first, others.join().keys, loaded);
              } else {
                onFailure(first, Futures.unwrap(failure));
              }
              loadNext();
            });
  }

  private List<Key> waitingKeysExcept(Key first) {
    var keys = new ArrayList<Key>();
    long bytes = 0;
    for (var waiter : Iterables.limit(waiters, KEYS_PER_LOOKUP_MAX)) {
      if (bytes < KEY_BYTES_PER_LOOKUP_MAX && !waiter.stored.equals(first)) {
        keys.add(waiter.stored);
        bytes += waiter.stored.length();
      }
    }
    return keys;
  }

  /// After a failure, as from a PD without this method, the waiters get lookups of their own.
  private CompletableFuture<Answer> lookUp(List<Key> keys) {
    if (keys.isEmpty() || !pause.expired()) {
      return CompletableFuture.completedFuture(Answer.NONE);
    }
    var request = BatchScanRegionsRequest.newBuilder();
    for (var key : new TreeSet<>(keys)) {
      request
          .addRangesBuilder()
          .setStartKey(ByteString.copyFrom(key.bytes()))
          .setEndKey(ByteString.copyFrom(key.next().bytes()));
    }
    var call =
        new PdCall<>(
            PDGrpc.getBatchScanRegionsMethod(),
            header -> request.setHeader(header).build(),
            BatchScanRegionsResponse::getHeader);
    return pd.call(call, new PdRetries(OTHER_KEYS_TIMEOUT, OTHER_KEYS_TIMEOUT, Set.of()))
        .thenApply(response -> new Answer(Set.copyOf(keys), response.getRegionsList()))
        .exceptionally(failure -> {
          pause = router.deadlineIn(PAUSE_AFTER_FAILURE);
          return Answer.NONE;
        });
  }

  /// Returns the Regions by start key.
  private NavigableMap<Key, RegionLocation> cache(List<Region> following, List<Region> others) {
    var loaded = new TreeMap<Key, RegionLocation>();
    for (var found : Iterables.concat(others, following)) {
      var location = router.update(found.getRegion(), found.getLeader());
      loaded.put(location.range().start(), location);
    }
    return loaded;
  }

  private void onLoaded(Waiter first, Set<Key> asked, NavigableMap<Key, RegionLocation> loaded) {
    var answered =
        finishLookup(
            first,
            waiter -> asked.contains(waiter.stored) || find(loaded, waiter.stored).isPresent());
    answered.forEach(waiter -> waiter.result.complete(find(loaded, waiter.stored)));
  }

  private static Optional<RegionLocation> find(
      NavigableMap<Key, RegionLocation> loaded, Key stored) {
    return Optional.ofNullable(loaded.floorEntry(stored))
        .map(Map.Entry::getValue)
        .filter(location -> location.range().contains(stored));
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
