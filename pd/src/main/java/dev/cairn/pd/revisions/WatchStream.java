package dev.cairn.pd.revisions;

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
  private static final long QUIET_NANOS = Duration.ofMinutes(10).toNanos();

  /// The maximum response size for a watch that accepts fragments.
  private static final int FRAGMENT_BYTES = 2 << 20;

  /// The watch id of responses that belong to no watch.
  private static final long NOBODY = -1;

  private final View view;
  private final Watching client;
  private final Consumer<WatchStream> onClosed;
  private final Map<Long, Watcher> watchers = new HashMap<>();
  private final Map<Long, Long> heardAt = new HashMap<>();
  private final Deque<Watcher> turns = new ArrayDeque<>();
  private long nextId;
  private boolean progressAsked;
  private boolean closed;

  /// The parts of the store that a stream uses.
  ///
  /// @param published the latest durable revision
  /// @param self the response header, without the revision
  record View(
      Loop loop, Clock clock, RevisionedMap map, LongSupplier published, ResponseHeader self) {}

  WatchStream(View view, Watching client, Consumer<WatchStream> onClosed) {
    this.view = view;
    this.client = client;
    this.onClosed = onClosed;
  }

  /// Handles a client request, then runs `then` on the loop.
  public void request(WatchRequest request, Runnable then) {
    view.loop.execute(() -> {
      if (closed) {
        return;
      }
      switch (request.getRequestUnionCase()) {
        case CREATE_REQUEST -> create(request.getCreateRequest());
        case CANCEL_REQUEST -> cancel(request.getCancelRequest().getWatchId());
        case PROGRESS_REQUEST -> progressAsked = true;
        case REQUESTUNION_NOT_SET -> {}
      }
      send();
      then.run();
    });
  }

  /// Called when the client is ready for more responses.
  public void resume() {
    view.loop.execute(this::send);
  }

  /// Called when the client has disconnected.
  public void close() {
    view.loop.execute(() -> {
      closed = true;
      onClosed.accept(this);
    });
  }

  /// Ends the stream with an error.
  void end(Refusal why) {
    if (!closed) {
      closed = true;
      client.end(why);
    }
  }

  /// Sends pending events while the client is ready.
  void send() {
    int quiet = 0;
    while (!closed && quiet < turns.size() && client.isReady()) {
      var watcher = turns.remove();
      if (watcher.next() < view.map.compacted()) {
        tooLate(watcher);
        continue;
      }
      turns.add(watcher);
      var events = watcher.read(view.map, view.published.getAsLong());
      if (events.isEmpty()) {
        quiet++;
      } else {
        quiet = 0;
        send(watcher, events);
      }
    }
    if (progressAsked && !closed && quiet == turns.size()) {
      progressAsked = false;
      client.send(progress(NOBODY));
    }
  }

  /// Sends a progress notification to each idle watch that asked for them.
  void remind() {
    long now = view.clock.monotonicNanos();
    for (Watcher watcher : turns) {
      if (watcher.wantsProgress
          && now - heardAt.getOrDefault(watcher.id, now) >= QUIET_NANOS
          && watcher.next() > view.published.getAsLong()
          && client.isReady()) {
        heardAt.put(watcher.id, now);
        client.send(progress(watcher.id));
      }
    }
  }

  private void create(WatchCreateRequest request) {
    var range = Watcher.rangeOf(request);
    if (range.start().equals(range.end())) {
      notCreated("mvcc: watcher range is empty");
      return;
    }
    long id = request.getWatchId();
    if (id != 0 && watchers.containsKey(id)) {
      notCreated("mvcc: duplicate watch ID provided on the WatchStream");
      return;
    }
    if (id == 0) {
      while (watchers.containsKey(nextId)) {
        nextId++;
      }
      id = nextId++;
    }
    long published = view.published.getAsLong();
    long from = request.getStartRevision() == 0 ? published + 1 : request.getStartRevision();
    var watcher = new Watcher(id, request, from);
    watchers.put(id, watcher);
    heardAt.put(id, view.clock.monotonicNanos());
    turns.add(watcher);
    client.send(answer(id, published).setCreated(true).build());
  }

  private void notCreated(String reason) {
    client.send(
        answer(NOBODY, view.published.getAsLong())
            .setCreated(true)
            .setCanceled(true)
            .setCancelReason(reason)
            .build());
  }

  private void cancel(long id) {
    var watcher = watchers.get(id);
    if (watcher != null) {
      forget(watcher);
      client.send(answer(id, view.published.getAsLong()).setCanceled(true).build());
    }
  }

  private void tooLate(Watcher watcher) {
    forget(watcher);
    client.send(
        answer(watcher.id, 0).setCanceled(true).setCompactRevision(view.map.compacted()).build());
  }

  private void forget(Watcher watcher) {
    watchers.remove(watcher.id);
    heardAt.remove(watcher.id);
    turns.remove(watcher);
  }

  private void send(Watcher watcher, List<Event> events) {
    heardAt.put(watcher.id, view.clock.monotonicNanos());
    long read = watcher.next() - 1;
    var part = new ArrayList<Event>();
    long bytes = 0;
    for (Event event : events) {
      int more = event.getSerializedSize();
      if (watcher.inFragments && !part.isEmpty() && bytes + more > FRAGMENT_BYTES) {
        client.send(answer(watcher.id, read).addAllEvents(part).setFragment(true).build());
        part.clear();
        bytes = 0;
      }
      part.add(event);
      bytes += more;
    }
    client.send(answer(watcher.id, read).addAllEvents(part).build());
  }

  private WatchResponse progress(long id) {
    return answer(id, view.published.getAsLong()).build();
  }

  private WatchResponse.Builder answer(long id, long revision) {
    return WatchResponse.newBuilder()
        .setHeader(view.self.toBuilder().setRevision(revision))
        .setWatchId(id);
  }
}
