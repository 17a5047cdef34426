package dev.cairn.cdc;

import com.google.protobuf.ByteString;
import dev.cairn.base.bytes.Key;
import dev.cairn.base.bytes.KeyRange;
import dev.cairn.base.bytes.MemComparable;
import dev.cairn.base.env.Clock;
import dev.cairn.base.env.Env;
import dev.cairn.base.env.Loop;
import dev.cairn.base.history.BreakGateway;
import dev.cairn.base.history.HistoryBreak;
import dev.cairn.base.tso.Timestamps;
import dev.cairn.engine.metapb.RegionCodec;
import dev.cairn.engine.replicated.RawFormat;
import dev.cairn.engine.replicated.ReadOutcome;
import dev.cairn.engine.replicated.Region;
import dev.cairn.engine.replicated.RegionView;
import dev.cairn.mvcc.concurrency.MaxTsLimit;
import dev.cairn.mvcc.read.ConcurrencyManager;
import dev.cairn.mvcc.record.PairClassifier;
import dev.cairn.mvcc.resolved.ResolvedTsRound;
import dev.cairn.store.Store;
import dev.cairn.store.flow.BufferQuota;
import dev.cairn.store.message.RegionObserver;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import kvproto.cdcpb.ChangeDataRequest;
import kvproto.cdcpb.Error;
import kvproto.kvrpcpb.APIVersion;
import org.jspecify.annotations.Nullable;

/// Serves a store's change feeds: takes requests, and starts the rounds of each [RegionFeed]. It
/// does nothing while no stream is open.
///
/// Thread-safe; all state belongs to its loop.
public final class FeedWorker implements AutoCloseable {
  private static final int BOUND_BYTES_MAX = 16 << 10;

  /// With many Regions, rounds are this much apart for each.
  private static final long NANOS_PER_REGION = 50_000;

  private final Dependencies dependencies;
  private final Loop loop;
  private final FeedContext context;
  private final FeedStreams streams;
  private final ScanScheduler scans;
  private final Map<Long, TxnRegionFeed> txnFeeds = new TreeMap<>();
  private final Map<Long, RawRegionFeed> rawFeeds = new TreeMap<>();
  private final RegionFeed.Listener listener = new Results();
  private final RegionObserver observer = (_, region) -> onChanged(region);
  private volatile FeedStats stats = FeedStats.NONE;
  private long lastTimestamp;
  private boolean isTicking;
  private boolean awaitsTimestamp;
  private boolean willSendResolved;

  /// @param pdTime supplies timestamps
  /// @param clusterTime decides which raw pairs have expired
  /// @param ends returns null for stored keys that were not cut over
  public record Dependencies(
      Store store,
      long clusterId,
      ConcurrencyManager locks,
      MaxTsLimit pdTime,
      BreakGateway breaks,
      Function<KeyRange, @Nullable FeedEnd> ends,
      RawFormat format,
      Clock clusterTime,
      FeedLimits limits,
      Env env,
      Consumer<Throwable> onFatal) {}

  public FeedWorker(Dependencies dependencies) {
    var env = dependencies.env;
    this.dependencies = dependencies;
    this.loop = env.loops().open("cdc", dependencies.onFatal);
    this.context =
        new FeedContext(
            dependencies.store,
            new PairClassifier(dependencies.format),
            dependencies.locks,
            dependencies.limits,
            new BufferQuota(() -> dependencies.limits.memoryBytes() / 2),
            () -> lastTimestamp,
            env.clock(),
            dependencies.clusterTime,
            loop);
    this.streams = new FeedStreams(dependencies.limits, env.clock());
    this.scans =
        new ScanScheduler(context, streams, env.loops().open("cdc-scan", dependencies.onFatal));
    dependencies.store.addObserver(observer, loop);
  }

  /// Opens a stream, which must be passed to [#onClosed] in the end.
  public FeedStream open(FeedSink sink, boolean isMultiplexed) {
    var stream = new FeedStream(streams, sink, isMultiplexed);
    loop.execute(() -> {
      streams.add(stream);
      sink.requestNext();
      if (!isTicking) {
        tick();
      }
    });
    return stream;
  }

  public void onRequest(FeedStream stream, ChangeDataRequest request) {
    loop.execute(() -> {
      if (!stream.isClosed()) {
        handle(stream, request);
        stream.requestNext();
      }
    });
  }

  public void onReady(FeedStream stream) {
    loop.execute(() -> {
      stream.flush();
      scans.stepNext();
    });
  }

  public void onClosed(FeedStream stream) {
    loop.execute(() -> streams.remove(stream));
  }

  /// As of the last round.
  public FeedStats stats() {
    return stats;
  }

  /// The stored keys that a request asks for, within its Region; null if there are none.
  public static @Nullable KeyRange range(ChangeDataRequest request) {
    var start = bound(request, request.getStartKey());
    var end = bound(request, request.getEndKey());
    return end.isEmpty() || start.compareTo(end) < 0 ? new KeyRange(start, end) : null;
  }

  private static Key bound(ChangeDataRequest request, ByteString sent) {
    byte[] bytes = sent.toByteArray();
    boolean isEncoded = MemComparable.isEncoded(bytes) && MemComparable.decode(bytes).length > 0;
    return isEncoded || isRaw(request) ? Key.of(bytes) : Key.EMPTY;
  }

  private static boolean isRaw(ChangeDataRequest request) {
    return request.getKvApi() == ChangeDataRequest.KvAPI.RawKV && request.hasCairnRaw();
  }

  private void handle(FeedStream stream, ChangeDataRequest request) {
    var id = new FeedSubscription.Id(request.getRequestId(), request.getRegionId());
    var features = stream.features(request.getHeader());
    if (request.hasDeregister()) {
      stream.subscriptions().stream()
          .filter(one ->
              one.id().equals(id) || (id.region() == 0 && one.id().request() == id.request()))
          .forEach(one -> one.end(FeedErrors.notFound(one.id().region())));
      return;
    }
    var range = Objects.requireNonNullElse(range(request), KeyRange.ALL);
    FeedSubscription subscription =
        isRaw(request)
            ? new RawSubscription(stream, request, range, context)
            : new TxnSubscription(stream, request, range);
    if (!stream.add(subscription)) {
      stream.sendError(id, FeedErrors.duplicate(id.region()));
      return;
    }
    var error = validate(request, features);
    if (error != null) {
      subscription.end(error);
      return;
    }
    context.readAsLeader(
        id.region(),
        RegionCodec.fromProto(request.getRegionEpoch()),
        outcome -> {
          switch (outcome) {
            case ReadOutcome.Refused(var cause) ->
                subscription.end(FeedErrors.of(id.region(), cause));
            case ReadOutcome.Granted(var view) -> register(subscription, view);
          }
        });
  }

  private @Nullable Error validate(ChangeDataRequest request, ClientFeatures features) {
    long cluster = request.getHeader().getClusterId();
    if (features.sendsClusterId() && cluster != dependencies.clusterId) {
      return FeedErrors.otherCluster(dependencies.clusterId, cluster);
    }
    var wrongApi = isRaw(request) ? validateRawApi(request) : validateTxnApi(request);
    if (wrongApi != null) {
      return FeedErrors.refused(wrongApi);
    }
    if (request.getStartKey().size() > BOUND_BYTES_MAX
        || request.getEndKey().size() > BOUND_BYTES_MAX
        || range(request) == null) {
      return FeedErrors.refused(
          "start_key must be before end_key, and each at most " + BOUND_BYTES_MAX + " bytes");
    }
    if (scans.size() >= ScanScheduler.SCANS_MAX) {
      return FeedErrors.busy(
          request.getRegionId(), ScanScheduler.SCANS_MAX + " incremental scans are waiting");
    }
    return streams.hasTooManySubscriptions()
        ? FeedErrors.busy(
            request.getRegionId(), "too many subscriptions for change-feed.memory-quota")
        : null;
  }

  private @Nullable String validateTxnApi(ChangeDataRequest request) {
    if (request.getKvApi() == ChangeDataRequest.KvAPI.RawKV) {
      return "raw keys have no history, so they have no feed in TiKV's format; set cairn_raw";
    }
    if (dependencies.format == RawFormat.V1TTL) {
      return "API V1 with TTL has only raw keys; use a raw watch";
    }
    return request.getKvApi() == ChangeDataRequest.KvAPI.TiDB
        ? null
        : "kv_api must be TiDB, which serves all transactional keys";
  }

  private @Nullable String validateRawApi(ChangeDataRequest request) {
    var version = request.getCairnRaw().getApiVersion();
    if (dependencies.format == RawFormat.V2) {
      return version == APIVersion.V2 ? null : "this cluster has API V2; name a keyspace";
    }
    return version == APIVersion.V1 ? null : "this cluster has API V1, which has no keyspaces";
  }

  private void register(FeedSubscription subscription, RegionView view) {
    var region = view.region();
    if (!subscription.range().overlaps(region.range())) {
      subscription.end(FeedErrors.refused("the range lies outside Region " + region.id()));
      return;
    }
    subscription.clip(region.range());
    subscription.confirmReads(view);
    if (subscription.hasEnded()) {
      return;
    }
    switch (subscription) {
      case TxnSubscription txn ->
          add(txn, view, txnFeeds, () -> new TxnRegionFeed(context, view, listener));
      case RawSubscription raw ->
          add(raw, view, rawFeeds, () -> new RawRegionFeed(context, view, listener));
    }
  }

  private <S extends FeedSubscription, F extends RegionFeed<S>> void add(
      S subscription, RegionView view, Map<Long, F> feeds, Supplier<F> newFeed) {
    var feed = feeds.get(view.region().id());
    if (feed != null) {
      feed.closeUnlessCurrent(view);
    }
    if (feed == null || feed.isClosed()) {
      feed = newFeed.get();
      feeds.put(view.region().id(), feed);
    }
    feed.add(subscription);
    scans.add(subscription, feed);
  }

  private Stream<RegionFeed<?>> feeds() {
    return Stream.concat(txnFeeds.values().stream(), rawFeeds.values().stream());
  }

  /// The event may be older than the feed, so a read decides whether the feed ends.
  private void onChanged(Region region) {
    Stream.<RegionFeed<?>>concat(
            Stream.ofNullable(txnFeeds.get(region.id())),
            Stream.ofNullable(rawFeeds.get(region.id())))
        .filter(feed -> !feed.isClosed())
        .forEach(RegionFeed::confirmLeadership);
  }

  private void tick() {
    txnFeeds.values().removeIf(RegionFeed::isClosed);
    rawFeeds.values().removeIf(RegionFeed::isClosed);
    int feeds = txnFeeds.size() + rawFeeds.size();
    streams.tick();
    scans.startWaiting();
    scans.stepNext();
    stats = streams.stats(scans.size(), context.observed().used(), dependencies.pdTime.estimate());
    isTicking = !streams.isEmpty() || feeds > 0 || scans.size() > 0;
    if (isTicking) {
      loop.schedule(
          Duration.ofNanos(
              Math.max(dependencies.limits.interval().toNanos(), NANOS_PER_REGION * feeds)),
          this::tick);
    }
    if (awaitsTimestamp) {
      startRounds(0);
    } else if (feeds > 0) {
      awaitsTimestamp = true;
      askPd();
    }
  }

  /// Gets a timestamp, and then the breaks in history that a resolved ts must not pass.
  private void askPd() {
    var checked = feeds().<FeedSubscription>flatMap(RegionFeed::subscriptions).toList();
    long oldest =
        checked.stream()
            .map(FeedSubscription::beginCheck)
            .min(Long::compareUnsigned)
            .orElse(Timestamps.MAX);
    var _ =
        dependencies
            .pdTime
            .refresh()
            .thenCompose(now ->
                dependencies.breaks.after(oldest).thenApply(breaks -> new PdAnswer(now, breaks)))
            .whenComplete((answer, _) ->
                loop.execute(() -> {
                  awaitsTimestamp = false;
                  if (answer != null) {
                    lastTimestamp = answer.now;
                    checked.forEach(one -> finishCheck(one, answer));
                  }
                  startRounds(answer == null ? 0 : answer.now);
                }));
  }

  /// The end is looked up after the timestamp was allocated. So once this store knows of a
  /// cut-over, no subscription resolves to a newer timestamp.
  private void finishCheck(FeedSubscription subscription, PdAnswer answer) {
    var end = dependencies.ends.apply(subscription.range());
    if (end == null) {
      subscription.finishCheck(answer.breaks, answer.now);
    } else if (subscription.position() < end.lastTs()) {
      subscription.finishCheck(answer.breaks, Math.min(answer.now, end.lastTs()));
    } else if (!subscription.hasEnded()) {
      subscription.stream().sendResolved();
      subscription.end(FeedErrors.ended(end));
    }
  }

  private record PdAnswer(long now, List<HistoryBreak> breaks) {}

  /// @param now a new timestamp; 0 to send only rows
  private void startRounds(long now) {
    var round =
        new RegionFeed.Round(
            now, ResolvedTsRound.begin(dependencies.locks, now, ChangeLock.FILTER));
    feeds().forEach(feed -> feed.startRound(round));
  }

  private final class Results implements RegionFeed.Listener {
    @Override
    public void onSnapshot(AppliedQueue.Start start) {
      scans.onSnapshot(start);
    }

    /// The Regions that finish together share their messages.
    @Override
    public void onResolved() {
      if (!willSendResolved) {
        willSendResolved = true;
        loop.execute(() -> {
          willSendResolved = false;
          streams.sendResolved();
        });
      }
    }
  }

  @Override
  public void close() {
    dependencies.store.removeObserver(observer);
    loop.close();
    scans.close();
    feeds().forEach(feed -> feed.close(FeedErrors.notFound(feed.id())));
  }
}
