package dev.cairn.sim.workload;

import static dev.cairn.sim.workload.SimTxnClient.bytes;

import dev.cairn.pd.service.etcd.EtcdError;
import dev.cairn.pd.service.etcd.WatchSink;
import dev.cairn.pd.service.etcd.WatchStream;
import dev.cairn.sim.check.EtcdRevisionChecker.Change;
import dev.cairn.sim.check.EtcdWatchChecker.WatchHistory;
import dev.cairn.sim.node.PdNode;
import dev.cairn.sim.runtime.Fiber;
import dev.cairn.sim.workload.SimEtcdClient.CallResult;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import kvproto.etcdserverpb.RangeRequest;
import kvproto.etcdserverpb.RangeResponse;
import kvproto.etcdserverpb.WatchCreateRequest;
import kvproto.etcdserverpb.WatchProgressRequest;
import kvproto.etcdserverpb.WatchRequest;
import kvproto.etcdserverpb.WatchResponse;
import kvproto.mvccpb.Event;
import org.jspecify.annotations.Nullable;

/// The etcd watch workload. When a stream breaks or goes idle, it opens another after the last
/// fully delivered revision. At the end of the run it continues until it has caught up.
final class EtcdWatchWorkload implements Workload {
  private static final long IDLE_NANOS = 1_000_000_000L;
  private static final int UNREAD_MAX = 3;

  private final Client client;
  private final SimEtcdClient session;
  private final EtcdHistory history;
  private final List<Change> received = new ArrayList<>();
  private long from;
  private long upTo;

  EtcdWatchWorkload(Client client, EtcdHistory history) {
    this.client = client;
    this.session = new SimEtcdClient(client);
    this.history = history;
  }

  @Override
  public void run() {
    begin(currentRevision() + 1);
    while (!client.control().isStopped() || upTo < currentRevision()) {
      consumeStream();
      session.backOff();
    }
    end();
  }

  private void begin(long revision) {
    received.clear();
    from = revision;
    upTo = revision - 1;
  }

  private void end() {
    history.add(new WatchHistory(client.number(), SimEtcdClient.PREFIX, from, upTo, received));
  }

  /// Reads the current revision, retrying until it succeeds.
  private long currentRevision() {
    var request = RangeRequest.newBuilder().setKey(bytes(SimEtcdClient.PREFIX)).build();
    while (true) {
      CallResult<RangeResponse> result =
          session.call((service, reply) -> service.range(request, reply));
      if (result instanceof CallResult.Success<RangeResponse>(var message)) {
        return message.getHeader().getRevision();
      }
    }
  }

  /// Consumes one stream until it ends.
  private void consumeStream() {
    var stream = new Stream(session.currentMember());
    stream.open();
    int idlePeriods = 0;
    while (idlePeriods < 2 && !stream.broken) {
      boolean woken =
          client
              .cluster()
              .world()
              .fiber()
              .await(() -> stream.broken || !stream.unread.isEmpty(), IDLE_NANOS);
      idlePeriods = woken ? 0 : idlePeriods + 1;
      if (!woken) {
        if (client.control().isStopped() && upTo >= currentRevision()) {
          break;
        }
        stream.requestProgress();
      }
      while (!stream.unread.isEmpty() && !stream.broken) {
        onResponse(stream.unread.remove(), stream);
      }
    }
    stream.close();
    if (idlePeriods > 0 || stream.broken) {
      session.nextMember();
    }
  }

  /// Events always end on a revision boundary; a response without events reports progress.
  private void onResponse(WatchResponse response, Stream stream) {
    if (response.getCompactRevision() > 0) {
      end();
      begin(response.getCompactRevision());
      stream.broken = true;
    } else if (response.getEventsCount() > 0) {
      response.getEventsList().forEach(event -> received.add(change(event)));
      upTo = received.getLast().revision();
    } else if (!response.getCreated()) {
      upTo = Math.max(upTo, response.getHeader().getRevision());
    }
    stream.acknowledge();
  }

  private static Change change(Event event) {
    return event.getType() == Event.EventType.PUT
        ? SimEtcdClient.change(event.getKv())
        : new Change(
            event.getKv().getModRevision(),
            event.getKv().getKey().toStringUtf8(),
            Optional.empty());
  }

  /// Both ends of a connection with one watch. A lost response breaks it, like a real one.
  private final class Stream implements WatchSink {
    private final PdNode server;
    private final Fiber reader = client.cluster().world().fiber();
    private final Deque<WatchResponse> unread = new ArrayDeque<>();
    private @Nullable WatchStream watch;
    private boolean broken;
    private long arrived;
    private long consumed;
    private long sent;
    private long acknowledged;

    Stream(PdNode server) {
      this.server = server;
    }

    void open() {
      var request =
          WatchCreateRequest.newBuilder()
              .setKey(bytes(SimEtcdClient.PREFIX))
              .setRangeEnd(SimEtcdClient.PREFIX_END)
              .setStartRevision(upTo + 1)
              .build();
      boolean reachable =
          server.callEtcd(
              client.machine(),
              etcd -> {
                if (etcd == null) {
                  end(EtcdError.NO_LEADER);
                } else {
                  watch = etcd.watch(this, request);
                }
              });
      broken = !reachable;
    }

    void requestProgress() {
      var request =
          WatchRequest.newBuilder()
              .setProgressRequest(WatchProgressRequest.getDefaultInstance())
              .build();
      sendToServer(stream -> stream.request(request, () -> {}));
    }

    void acknowledge() {
      long now = ++consumed;
      sendToServer(stream -> {
        acknowledged = Math.max(acknowledged, now);
        stream.resume();
      });
    }

    void close() {
      sendToServer(WatchStream::close);
      broken = true;
    }

    private void sendToServer(Consumer<WatchStream> action) {
      var _ =
          server.callEtcd(
              client.machine(),
              _ -> {
                if (watch != null) {
                  action.accept(watch);
                }
              });
    }

    // Server side

    @Override
    public boolean isReady() {
      return sent - acknowledged < UNREAD_MAX;
    }

    @Override
    public void send(WatchResponse response) {
      long number = ++sent;
      server.respond(
          client.machine(),
          () -> {
            broken |= number != ++arrived;
            unread.add(response);
            reader.wake();
          });
    }

    @Override
    public void end(EtcdError reason) {
      server.respond(
          client.machine(),
          () -> {
            broken = true;
            reader.wake();
          });
    }
  }
}
