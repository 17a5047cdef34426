package dev.cairn.pd.service.etcd;

import dev.cairn.base.env.Clock;
import dev.cairn.base.env.Loop;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import kvproto.etcdserverpb.ResponseHeader;
import kvproto.etcdserverpb.WatchCreateRequest;
import kvproto.etcdserverpb.WatchRequest;
import kvproto.etcdserverpb.WatchResponse;
import kvproto.mvccpb.Event;

/// Serves the watches that share one client stream. They are served round-robin, one page of events
/// each, whenever the client is ready for more.
///
/// Public methods are thread-safe; the others must run on the loop.
public final class WatchStream {
  /// The idle time after which a watch with `progress_notify` gets a progress notification.
  private static final long PROGRESS_INTERVAL_NANOS = Duration.ofMinutes(10).toNanos();

  /// The maximum response size for a watch that accepts fragments.
  private static final int FRAGMENT_BYTES = 2 << 20;

  /// The watch id of responses that belong to no watch.
  private static final long NO_WATCH_ID = -1;

  private final Dependencies dependencies;
  private final WatchSink sink;
  private final Consumer<WatchStream> onClosed;
  private final Map<Long, Watcher> watchers = new HashMap<>();
  private final Map<Long, Long> lastSentNanos = new HashMap<>();
  private final Deque<Watcher> roundRobin = new ArrayDeque<>();
  private long nextId;
  private boolean progressRequested;
  private boolean closed;

  /// The parts of the store that a stream uses.
  ///
  /// @param published the latest durable revision
  /// @param headerTemplate the response header, without the revision
  record Dependencies(
      Loop loop,
      Clock clock,
      RevisionedMap map,
      EtcdQuota quota,
      LongSupplier published,
      ResponseHeader headerTemplate) {}

  WatchStream(Dependencies dependencies, WatchSink sink, Consumer<WatchStream> onClosed) {
    this.dependencies = dependencies;
    this.sink = sink;
    this.onClosed = onClosed;
  }

  /// Handles a client request, then runs `onHandled` on the loop.
  public void request(WatchRequest request, Runnable onHandled) {
    dependencies.loop.execute(() -> {
      if (closed) {
        return;
      }
      switch (request.getRequestUnionCase()) {
        case CREATE_REQUEST -> create(request.getCreateRequest());
        case CANCEL_REQUEST -> cancel(request.getCancelRequest().getWatchId());
        case PROGRESS_REQUEST -> progressRequested = true;
        case REQUESTUNION_NOT_SET -> {}
      }
      send();
      onHandled.run();
    });
  }

  /// Called when the client is ready for more responses.
  public void resume() {
    dependencies.loop.execute(this::send);
  }

  /// Called when the client has disconnected.
  public void close() {
    dependencies.loop.execute(() -> {
      closed = true;
      watchers.values().forEach(watcher -> dependencies.quota.releaseWatch(watcher.bytes()));
      watchers.clear();
      roundRobin.clear();
      onClosed.accept(this);
    });
  }

  /// Ends the stream with an error.
  void end(EtcdError error) {
    if (!closed) {
      closed = true;
      sink.end(error);
    }
  }

  /// Sends pending events while the client is ready.
  void send() {
    int idleWatchers = 0;
    while (!closed && idleWatchers < roundRobin.size() && sink.isReady()) {
      var watcher = roundRobin.remove();
      if (watcher.nextRevision() < dependencies.map.compactRevision()) {
        cancelCompacted(watcher);
        continue;
      }
      roundRobin.add(watcher);
      var events = watcher.read(dependencies.map, dependencies.published.getAsLong());
      if (events.isEmpty()) {
        idleWatchers++;
      } else {
        idleWatchers = 0;
        send(watcher, events);
      }
    }
    if (progressRequested && !closed && idleWatchers == roundRobin.size()) {
      progressRequested = false;
      sink.send(progress(NO_WATCH_ID));
    }
  }

  /// Sends a progress notification to each idle watch that asked for them.
  void notifyProgress() {
    long now = dependencies.clock.monotonicNanos();
    for (Watcher watcher : roundRobin) {
      if (watcher.wantsProgress
          && now - lastSentNanos.getOrDefault(watcher.id, now) >= PROGRESS_INTERVAL_NANOS
          && watcher.nextRevision() > dependencies.published.getAsLong()
          && sink.isReady()) {
        lastSentNanos.put(watcher.id, now);
        sink.send(progress(watcher.id));
      }
    }
  }

  private void create(WatchCreateRequest request) {
    var range = Watcher.rangeOf(request);
    if (range.start().equals(range.end())) {
      rejectCreate("mvcc: watcher range is empty");
      return;
    }
    long id = request.getWatchId();
    if (id != 0 && watchers.containsKey(id)) {
      rejectCreate("mvcc: duplicate watch ID provided on the WatchStream");
      return;
    }
    if (id == 0) {
      while (watchers.containsKey(nextId)) {
        nextId++;
      }
      id = nextId++;
    }
    long published = dependencies.published.getAsLong();
    long from = request.getStartRevision() == 0 ? published + 1 : request.getStartRevision();
    var watcher = new Watcher(id, request, from);
    if (!dependencies.quota.tryReserveWatch(watcher.bytes())) {
      rejectCreate("PD's watches have reached their memory limit; cancel some, or retry later");
      return;
    }
    watchers.put(id, watcher);
    lastSentNanos.put(id, dependencies.clock.monotonicNanos());
    roundRobin.add(watcher);
    sink.send(response(id, published).setCreated(true).build());
  }

  private void rejectCreate(String reason) {
    sink.send(
        response(NO_WATCH_ID, dependencies.published.getAsLong())
            .setCreated(true)
            .setCanceled(true)
            .setCancelReason(reason)
            .build());
  }

  private void cancel(long id) {
    var watcher = watchers.get(id);
    if (watcher != null) {
      removeWatcher(watcher);
      sink.send(response(id, dependencies.published.getAsLong()).setCanceled(true).build());
    }
  }

  private void cancelCompacted(Watcher watcher) {
    removeWatcher(watcher);
    sink.send(
        response(watcher.id, 0)
            .setCanceled(true)
            .setCompactRevision(dependencies.map.compactRevision())
            .build());
  }

  private void removeWatcher(Watcher watcher) {
    dependencies.quota.releaseWatch(watcher.bytes());
    watchers.remove(watcher.id);
    lastSentNanos.remove(watcher.id);
    roundRobin.remove(watcher);
  }

  private void send(Watcher watcher, List<Event> events) {
    lastSentNanos.put(watcher.id, dependencies.clock.monotonicNanos());
    long lastRead = watcher.nextRevision() - 1;
    var fragment = new ArrayList<Event>();
    long bytes = 0;
    for (Event event : events) {
      int eventBytes = event.getSerializedSize();
      if (watcher.allowsFragments && !fragment.isEmpty() && bytes + eventBytes > FRAGMENT_BYTES) {
        sink.send(response(watcher.id, lastRead).addAllEvents(fragment).setFragment(true).build());
        fragment.clear();
        bytes = 0;
      }
      fragment.add(event);
      bytes += eventBytes;
    }
    sink.send(response(watcher.id, lastRead).addAllEvents(fragment).build());
  }

  private WatchResponse progress(long id) {
    return response(id, dependencies.published.getAsLong()).build();
  }

  private WatchResponse.Builder response(long id, long revision) {
    return WatchResponse.newBuilder()
        .setHeader(dependencies.headerTemplate.toBuilder().setRevision(revision))
        .setWatchId(id);
  }
}
