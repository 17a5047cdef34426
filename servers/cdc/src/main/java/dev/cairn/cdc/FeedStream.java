package dev.cairn.cdc;

import dev.cairn.base.history.HistoryBreak;
import java.util.ArrayDeque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import kvproto.cdcpb.ChangeDataEvent;
import kvproto.cdcpb.Error;
import kvproto.cdcpb.Event;
import kvproto.cdcpb.Header;
import kvproto.cdcpb.RawEvent;
import kvproto.cdcpb.ResolvedTs;
import org.jspecify.annotations.Nullable;

/// One call of `EventFeed`: its subscriptions, and the messages that wait for its client.
///
/// Thread: the worker's loop. Others only pass it to the [FeedWorker].
public final class FeedStream {
  private static final int MESSAGE_BYTES = 256;
  private static final int ROW_BYTES = 160;

  private final FeedStreams all;
  private final FeedSink sink;
  private final boolean isMultiplexed;
  private final Map<FeedSubscription.Id, FeedSubscription> subscriptions = new LinkedHashMap<>();
  private final ArrayDeque<Queued> queue = new ArrayDeque<>();
  private @Nullable ClientFeatures features;
  private long queuedBytes;
  private long unreadBytes;
  private long sentNanos;
  private long resolvedNanos;
  private Progress progress = Progress.NONE;
  private boolean isClosed;
  private boolean awaitsRequest;
  private boolean isSendingScan;

  /// What the client has not been told about the resolved timestamps.
  enum Progress {
    NONE,
    IDLE,
    /// They cover commits that the client is holding back.
    URGENT
  }

  private enum Kind {
    ROWS,
    RAW,
    PROGRESS,
    ERROR
  }

  /// @param isScanned whether it holds nothing but the result of a scan
  private record Queued(ChangeDataEvent message, Kind kind, boolean isScanned, long bytes) {
    boolean hasChanges() {
      return kind == Kind.ROWS || kind == Kind.RAW;
    }
  }

  private record Group(long request, long ts) {}

  FeedStream(FeedStreams all, FeedSink sink, boolean isMultiplexed) {
    this.all = all;
    this.sink = sink;
    this.isMultiplexed = isMultiplexed;
    this.sentNanos = all.nanos();
    this.resolvedNanos = sentNanos;
  }

  /// The first request decides.
  ClientFeatures features(Header header) {
    if (features == null) {
      features = ClientFeatures.of(header.getTicdcVersion());
    }
    return features;
  }

  boolean refusesGaps() {
    return features != null && features.refusesGaps();
  }

  boolean heeds(HistoryBreak.Cause cause) {
    return features != null && features.heeds(cause);
  }

  /// Whether a message can give the resolved ts of a single subscription.
  boolean resolvesEachSubscription() {
    return isMultiplexed && features != null && features.batchesResolvedTs();
  }

  List<FeedSubscription> subscriptions() {
    return List.copyOf(subscriptions.values());
  }

  /// Returns false if one with the same id exists.
  boolean add(FeedSubscription subscription) {
    boolean isNew = subscriptions.putIfAbsent(subscription.id(), subscription) == null;
    if (isNew) {
      all.onSubscribed(subscription.bytes());
    }
    return isNew;
  }

  void onEnded(FeedSubscription subscription, Error error) {
    var id = subscription.id();
    subscriptions.remove(id);
    all.onEnded(subscription.bytes(), error);
    sendError(id, error);
  }

  /// Takes the next request once the client has read its messages, so that errors cannot pile up.
  void requestNext() {
    awaitsRequest = true;
    flush();
  }

  void sendError(FeedSubscription.Id id, Error error) {
    enqueue(message(event(id).setError(error)), Kind.ERROR, 0);
  }

  void sendRows(FeedSubscription.Id id, Event.Entries rows) {
    sendChanges(event(id).setEntries(rows), Kind.ROWS, rows.getEntriesCount());
  }

  void sendRaw(FeedSubscription.Id id, RawEvent raw) {
    int rows = 0;
    for (var change : raw.getChangesList()) {
      rows += change.hasImage() ? change.getImage().getPairsCount() : 1;
    }
    sendChanges(event(id).setCairnRaw(raw), Kind.RAW, rows);
  }

  /// Runs `sender`, whose messages come from a scan.
  void sendScanned(Runnable sender) {
    isSendingScan = true;
    try {
      sender.run();
    } finally {
      isSendingScan = false;
    }
  }

  /// Sends a resolved ts that depends only on the messages of the subscription's scan.
  void sendScannedTs(FeedSubscription.Id id, long ts) {
    var resolved =
        ResolvedTs.newBuilder().setRequestId(id.request()).addRegions(id.region()).setTs(ts);
    var message = ChangeDataEvent.newBuilder().setResolvedTs(resolved).build();
    sendScanned(() -> enqueue(message, Kind.PROGRESS, 0));
  }

  private void sendChanges(Event.Builder event, Kind kind, int rows) {
    all.onRows(rows);
    enqueue(message(event), kind, rows);
    all.enforceQuota();
  }

  void onResolved(boolean isUrgent) {
    progress = isUrgent || progress == Progress.URGENT ? Progress.URGENT : Progress.IDLE;
  }

  Progress progress() {
    return progress;
  }

  long resolvedNanos() {
    return resolvedNanos;
  }

  /// Without a resolved ts it sends an empty message, by which the client knows that the store
  /// works.
  void sendResolved() {
    progress = Progress.NONE;
    resolvedNanos = all.nanos();
    boolean isBatched = features != null && features.batchesResolvedTs();
    // Without multiplexing, a batched message speaks for all subscriptions to its Regions.
    var lowest = new LinkedHashMap<FeedSubscription.Id, Long>();
    subscriptions.forEach((id, one) ->
        lowest.merge(
            isMultiplexed || !isBatched ? id : new FeedSubscription.Id(0, id.region()),
            one.resolvedTs(),
            Math::min));
    lowest.values().removeIf(ts -> ts == 0);
    if (!isBatched || lowest.isEmpty()) {
      var message = ChangeDataEvent.newBuilder();
      lowest.forEach((id, ts) -> message.addEvents(event(id).setResolvedTs(ts)));
      if (!subscriptions.isEmpty()) {
        enqueue(message.build(), Kind.PROGRESS, lowest.size());
      }
      return;
    }
    var groups = new LinkedHashMap<Group, ResolvedTs.Builder>();
    lowest.forEach((id, ts) ->
        groups
            .computeIfAbsent(
                new Group(id.request(), ts),
                _ -> ResolvedTs.newBuilder().setRequestId(id.request()).setTs(ts))
            .addRegions(id.region()));
    groups
        .values()
        .forEach(resolved ->
            enqueue(
                ChangeDataEvent.newBuilder().setResolvedTs(resolved).build(), Kind.PROGRESS, 0));
  }

  private static Event.Builder event(FeedSubscription.Id id) {
    return Event.newBuilder().setRegionId(id.region()).setRequestId(id.request());
  }

  private static ChangeDataEvent message(Event.Builder event) {
    return ChangeDataEvent.newBuilder().addEvents(event).build();
  }

  private void enqueue(ChangeDataEvent message, Kind kind, long rows) {
    if (isClosed) {
      return;
    }
    long bytes =
        kind == Kind.ERROR ? 0 : rows * ROW_BYTES + MESSAGE_BYTES + message.getSerializedSize();
    var queued = new Queued(message, kind, isSendingScan, bytes);
    queue.add(queued);
    account(queued, bytes);
    flush();
  }

  /// Passes messages to the transport while that is ready.
  void flush() {
    while (!isClosed && sink.isReady()) {
      setUnread(0);
      sentNanos = all.nanos();
      var next = queue.peek();
      if (awaitsRequest && (next == null || next.kind != Kind.ERROR)) {
        awaitsRequest = false;
        sink.requestNext();
      }
      if (next == null || (next.hasChanges() && all.hasTooMuchUnread())) {
        return;
      }
      account(queue.remove(), -next.bytes);
      setUnread(next.message.getSerializedSize());
      sink.send(next.message);
    }
  }

  boolean isDrained() {
    return queue.isEmpty() && unreadBytes == 0;
  }

  /// Without the messages of scans.
  long queuedBytes() {
    return queuedBytes;
  }

  /// For how long the client has not read.
  long stalledNanos() {
    return isDrained() ? 0 : all.nanos() - sentNanos;
  }

  /// Drops the queued live changes and resolved timestamps. Raw images go too, since they are in
  /// order with the changes.
  void congest() {
    drop(queued -> queued.kind == Kind.RAW || (queued.kind != Kind.ERROR && !queued.isScanned));
    subscriptions().forEach(FeedSubscription::onCongested);
  }

  /// Ends all subscriptions, and drops all messages but errors.
  void dropStalled() {
    drop(queued -> queued.kind != Kind.ERROR);
    subscriptions().forEach(one -> one.end(FeedErrors.congested(one.id().region())));
  }

  void disconnect() {
    sink.disconnect();
  }

  boolean isClosed() {
    return isClosed;
  }

  void close() {
    isClosed = true;
    drop(_ -> true);
    setUnread(0);
    subscriptions().forEach(one -> one.end(FeedErrors.notFound(one.id().region())));
  }

  private void drop(Predicate<Queued> filter) {
    queue.stream().filter(filter).forEach(queued -> account(queued, -queued.bytes));
    queue.removeIf(filter);
  }

  private void account(Queued queued, long bytes) {
    if (queued.isScanned) {
      all.addScanned(bytes);
    } else {
      queuedBytes += bytes;
      all.addQueued(bytes);
    }
  }

  private void setUnread(long bytes) {
    all.addUnread(bytes - unreadBytes);
    unreadBytes = bytes;
  }
}
