package dev.cairn.client.feed;

import dev.cairn.base.bytes.Key;
import dev.cairn.base.error.CairnException;
import dev.cairn.client.error.InterruptedCallException;
import dev.cairn.client.error.RejectedException;
import dev.cairn.client.error.UnavailableException;
import dev.cairn.client.internal.TxnContext;
import dev.cairn.client.routing.KeyCodec;
import dev.cairn.client.routing.RegionLocation;
import dev.cairn.client.routing.Router;
import dev.cairn.client.routing.ScanCursor;
import dev.cairn.client.routing.Target;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.PriorityQueue;
import java.util.TreeMap;
import java.util.function.BiFunction;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import kvproto.cdcpb.Error;
import kvproto.cdcpb.Event;
import kvproto.cdcpb.ResolvedTs;

/// Keeps a range subscribed through splits, merges and changes of leader. Each key is in exactly
/// one [Span] or one gap.
final class RangeFeed {
  /// A Cairn store sends something each second. TiKV is silent during a scan, so the limit doubles
  /// while a store lets it pass.
  private static final long SILENCE_NANOS = 5_000_000_000L;

  private static final long SILENCE_NANOS_MAX = 600_000_000_000L;
  private static final int REGIONS_PER_STEP = 64;

  private final TxnContext context;
  private final Router router;
  private final FeedTransport transport;
  private final Keys kind;
  private final Map<Long, StoreFeed> stores = new TreeMap<>();
  private final Map<Long, Long> silenceLimits = new HashMap<>();
  private final PriorityQueue<Span.Gap> gaps =
      new PriorityQueue<>(Comparator.comparingLong(Span.Gap::dueNanos));
  private String lastError = "";
  private long resolvedTs;

  /// What differs between transactional and raw keys.
  ///
  /// @param isOwnCheckpoint whether the start is known to be of this cluster and keyspace
  /// @param delays what can hold the resolved ts of a running subscription
  record Keys(
      KeyCodec codec,
      boolean isOwnCheckpoint,
      String delays,
      BiFunction<Span.Gap, Target, Span> newSpan) {}

  RangeFeed(
      TxnContext context, FeedTransport transport, Keys kind, ScanCursor range, Span.Start start) {
    this.context = context;
    this.router = context.router();
    this.transport = transport;
    this.kind = kind;
    this.resolvedTs = start.position();
    gaps.add(new Span.Gap(range.low(), range.high(), start, router.backoff(), nanos()));
  }

  /// All changes up to it have been passed on.
  long resolvedTs() {
    return resolvedTs;
  }

  /// What keeps the resolved ts from advancing, as far as it is known.
  String obstacle() {
    if (!gaps.isEmpty()) {
      return lastError;
    }
    return spans().allMatch(Span::isInitialized)
        ? kind.delays
        : FeedReader.SCANNING + (lastError.isEmpty() ? "" : "; last error: " + lastError);
  }

  /// The number of parts that start from now and have not begun.
  long skippingParts() {
    return gaps.stream().filter(gap -> gap.start().isFromNow()).count()
        + spans().filter(Span::isSkipping).count();
  }

  /// The number of subscriptions that have begun.
  long initializedParts() {
    return spans().filter(Span::isInitialized).count();
  }

  /// Makes the parts that have not begun start from their position instead of from now.
  void stopSkipping() {
    var open = new ArrayList<>(gaps);
    for (var feed : stores.values()) {
      new LinkedHashMap<>(feed.spans())
          .forEach((id, span) -> {
            if (span.isSkipping()) {
              feed.unsubscribe(id, kind.codec);
              open.add(span.end(nanos()));
            }
          });
    }
    gaps.clear();
    open.forEach(gap -> gaps.add(gap.from(Span.Start.after(gap.position()))));
  }

  /// The parts of the range that are furthest behind.
  List<Span.Gap> slowestParts(int count) {
    return Stream.concat(gaps.stream(), spans().map(Span::keys))
        .sorted(Comparator.comparingLong(Span.Gap::position))
        .limit(count)
        .toList();
  }

  /// Subscribes where that is due, and handles one message. Returns false if none came in time.
  boolean step(Duration timeout) {
    boolean isReachable = true;
    for (int i = 0; i < REGIONS_PER_STEP && isReachable && nanosUntilDue() == 0; i++) {
      isReachable = subscribe(gaps.remove());
    }

    var delivery = transport.poll(Duration.ofNanos(Math.min(timeout.toNanos(), nanosUntilDue())));
    if (delivery != null) {
      List.copyOf(stores.keySet()).forEach(store -> deliver(store, delivery));
    } else {
      // Only now, since a stream is not silent while its messages wait here.
      List.copyOf(stores.keySet()).forEach(this::checkSilence);
    }
    return delivery != null;
  }

  private long nanosUntilDue() {
    return gaps.isEmpty() ? Long.MAX_VALUE : Math.max(0, gaps.element().dueNanos() - nanos());
  }

  /// Subscribes to the gap's first Region.
  private boolean subscribe(Span.Gap gap) {
    var keys = new ScanCursor(kind.codec, gap.low(), gap.high(), false);
    Target target = null;
    StoreFeed feed;
    try {
      target = router.leader(locate(keys.lookupKey()));
      feed =
          stores.computeIfAbsent(
              target.store(),
              store ->
                  new StoreFeed(
                      transport.open(store, router.attemptTimeout()),
                      kind.isOwnCheckpoint,
                      nanos()));
    } catch (CairnException e) {
      gaps.add(gap.retried(nanos()));
      lastError = String.valueOf(e.getMessage());
      if (e instanceof InterruptedCallException || e instanceof RejectedException) {
        throw e;
      }
      if (target != null) {
        router.invalidate(target.location());
      }
      return false;
    }
    var part =
        new Span.Gap(gap.low(), keys.highWithin(target.location()), gap.start(), gap.backoff(), 0);
    feed.subscribe(kind.newSpan.apply(part, target), kind.codec);
    keys.skipRegion(target.location());
    if (!keys.isDone()) {
      gaps.add(new Span.Gap(keys.low(), gap.high(), gap.start(), router.backoff(), nanos()));
    }
    return true;
  }

  private RegionLocation locate(Key key) {
    var cached = router.cached(key);
    return cached != null
        ? cached
        : context
            .cluster()
            .region(key, router.attemptTimeout())
            .map(led -> router.update(led.region(), led.leader()))
            .filter(found -> found.range().contains(key))
            .orElseThrow(
                () -> new UnavailableException("PD returned no Region for key " + key, null));
  }

  private void deliver(long store, FeedTransport.Delivery delivery) {
    var feed = stores.get(store);
    var message = delivery.message();
    if (feed == null || !feed.stream().equals(delivery.stream())) {
      return;
    }
    if (delivery.isDenied()) {
      throw new RejectedException(delivery.failure(), null);
    }
    if (message == null) {
      disconnect(store, delivery.failure());
      return;
    }
    feed.onHeard(nanos());
    for (var event : message.getEventsList()) {
      if (!onEvent(feed, event)) {
        disconnect(store, "a commit came without its prewrite");
        return;
      }
    }
    if (message.hasResolvedTs()) {
      silenceLimits.remove(store);
      onResolved(feed, message.getResolvedTs());
    }
  }

  private boolean onEvent(StoreFeed feed, Event event) {
    var id = new StoreFeed.Id(event.getRequestId(), event.getRegionId());
    var span = feed.spans().get(id);
    if (span == null || !event.hasError()) {
      return span == null || span.onEvent(event);
    }
    if (event.getError().getCompatibility().getCairnLastTs() > resolvedTs) {
      // The watch fails only once its other Regions have sent their last changes too.
      lastError = "the range was cut over, and some Regions have not sent their last changes";
    } else if (event.getError().hasCompatibility()) {
      var obstacle = span.onRefused(event.getError().getCompatibility());
      lastError = "store " + span.target().store() + ": " + obstacle;
      router.invalidate(span.target().location());
    } else {
      var call = router.deadlineIn(context.timeout());
      var unused = router.onResponse(span.target(), toRegionError(event.getError()), call);
      lastError = call.lastError();
    }
    feed.spans().remove(id);
    gaps.add(span.end(nanos()));
    return true;
  }

  private static kvproto.errorpb.Error toRegionError(Error error) {
    var converted =
        kvproto.errorpb.Error.newBuilder()
            .setMessage(
                error.getAllFields().keySet().stream()
                    .map(field -> field.getName())
                    .collect(Collectors.joining(", ")));
    if (!error.getServerIsBusy().getReason().isEmpty()) {
      converted.setMessage(error.getServerIsBusy().getReason());
    }
    if (error.hasNotLeader()) {
      converted.setNotLeader(error.getNotLeader());
    } else if (error.hasEpochNotMatch()) {
      converted.setEpochNotMatch(error.getEpochNotMatch());
    } else if (error.hasClusterIdMismatch()) {
      converted.getStoreNotMatchBuilder().setRequestStoreId(0);
    }
    return converted.build();
  }

  private void onResolved(StoreFeed feed, ResolvedTs resolved) {
    boolean wasOldest = false;
    for (long region : resolved.getRegionsList()) {
      var span = feed.spans().get(new StoreFeed.Id(resolved.getRequestId(), region));
      if (span != null) {
        wasOldest |= span.position() == resolvedTs;
        span.onResolved(resolved.getTs());
      }
    }
    if (wasOldest) {
      resolvedTs =
          LongStream.concat(
                  spans().mapToLong(Span::position), gaps.stream().mapToLong(Span.Gap::position))
              .min()
              .orElseThrow();
    }
  }

  private void checkSilence(long store) {
    var feed = Objects.requireNonNull(stores.get(store));
    long limit = silenceLimits.getOrDefault(store, SILENCE_NANOS);
    if (feed.spans().isEmpty()) {
      stores.remove(store);
      feed.stream().cancel();
    } else if (nanos() - feed.heardNanos() > limit) {
      silenceLimits.put(store, Math.min(SILENCE_NANOS_MAX, 2 * limit));
      disconnect(store, "no message for " + Duration.ofNanos(limit).toSeconds() + " s");
    }
  }

  private void disconnect(long store, String reason) {
    var feed = Objects.requireNonNull(stores.remove(store));
    feed.stream().cancel();
    lastError = "store " + store + ": " + reason;
    for (var span : feed.spans().values()) {
      router.invalidate(span.target().location());
      gaps.add(span.end(nanos()));
    }
  }

  private Stream<Span> spans() {
    return stores.values().stream().flatMap(feed -> feed.spans().values().stream());
  }

  private long nanos() {
    return router.clock().monotonicNanos();
  }

  void cancel() {
    stores.values().forEach(feed -> feed.stream().cancel());
  }
}
