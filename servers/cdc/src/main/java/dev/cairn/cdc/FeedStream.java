package dev.cairn.cdc;

import dev.cairn.base.history.HistoryBreak;
import java.util.ArrayDeque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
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

  /// What the client has not been told about the resolved timestamps.
  enum Progress {
    NONE,
    IDLE,
    /// They cover commits that the client is holding back.
    URGENT
  }

  private enum Kind {
    ROWS,
    PROGRESS,
    ERROR
  }

  private record Queued(ChangeDataEvent message, Kind kind, long bytes) {}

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
    sendChanges(event(id).setEntries(rows), rows.getEntriesCount());
  }

  void sendRaw(FeedSubscription.Id id, RawEvent raw) {
    int rows = 0;
    for (var change : raw.getChangesList()) {
      rows += change.hasImage() ? change.getImage().getPairsCount() : 1;
    }
    sendChanges(event(id).setCairnRaw(raw), rows);
  }

  private void sendChanges(Event.Builder event, int rows) {
    all.onRows(rows);
    enqueue(message(event), Kind.ROWS, rows);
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
    queue.add(new Queued(message, kind, bytes));
    addQueued(bytes);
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
      if (next == null || (next.kind == Kind.ROWS && all.hasTooMuchUnread())) {
        return;
      }
      addQueued(-queue.remove().bytes);
      setUnread(next.message.getSerializedSize());
      sink.send(next.message);
    }
  }

  boolean isDrained() {
    return queue.isEmpty() && unreadBytes == 0;
  }

  long queuedBytes() {
    return queuedBytes;
  }

  /// For how long the client has not read.
  long stalledNanos() {
    return isDrained() ? 0 : all.nanos() - sentNanos;
  }

  /// Ends all subscriptions, and drops their queued rows and resolved timestamps.
  void congest() {
    queue.removeIf(queued -> queued.kind != Kind.ERROR);
    addQueued(-queuedBytes);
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
    queue.clear();
    addQueued(-queuedBytes);
    setUnread(0);
    subscriptions().forEach(one -> one.end(FeedErrors.notFound(one.id().region())));
  }

  private void addQueued(long bytes) {
    queuedBytes += bytes;
    all.addQueued(bytes);
  }

  private void setUnread(long bytes) {
    all.addUnread(bytes - unreadBytes);
    unreadBytes = bytes;
  }
}
