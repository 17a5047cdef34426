package dev.cairn.sim.workload;

import com.google.protobuf.ByteString;
import dev.cairn.pd.revisions.EtcdError;
import dev.cairn.pd.revisions.WatchSink;
import dev.cairn.pd.revisions.WatchStream;
import dev.cairn.sim.check.RevisionCheck.Change;
import dev.cairn.sim.check.WatchCheck.Watched;
import dev.cairn.sim.node.PdNode;
import dev.cairn.sim.runtime.Fiber;
import dev.cairn.sim.workload.EtcdSession.Heard;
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
final class EtcdWatch implements Workload {
  private static final long QUIET_NANOS = 1_000_000_000L;
  private static final int UNREAD_MAX = 3;

  private final Client client;
  private final EtcdSession session;
  private final EtcdEvidence evidence;
  private final List<Change> heard = new ArrayList<>();
  private long from;
  private long upTo;

  EtcdWatch(Client client, EtcdEvidence evidence) {
    this.client = client;
    this.session = new EtcdSession(client);
    this.evidence = evidence;
  }

  @Override
  public void run() {
    begin(present() + 1);
    while (!client.until().isOver() || upTo < present()) {
      follow();
      session.backOff();
    }
    end();
  }

  private void begin(long revision) {
    heard.clear();
    from = revision;
    upTo = revision - 1;
  }

  private void end() {
    evidence.add(new Watched(client.number(), EtcdSession.PREFIX, from, upTo, heard));
  }

  /// Reads the current revision, retrying until it succeeds.
  private long present() {
    var request = RangeRequest.newBuilder().setKey(bytes(EtcdSession.PREFIX)).build();
    while (true) {
      Heard<RangeResponse> answer =
          session.ask((revisions, reply) -> revisions.range(request, reply));
      if (answer instanceof Heard.Answered<RangeResponse>(var message)) {
        return message.getHeader().getRevision();
      }
    }
  }

  /// Consumes one stream until it ends.
  private void follow() {
    var stream = new Stream(session.connected());
    stream.open();
    int quiet = 0;
    while (quiet < 2 && !stream.broken) {
      boolean news =
          client
              .cluster()
              .world()
              .fiber()
              .await(() -> stream.broken || !stream.unread.isEmpty(), QUIET_NANOS);
      quiet = news ? 0 : quiet + 1;
      if (!news) {
        if (client.until().isOver() && upTo >= present()) {
          break;
        }
        stream.askForProgress();
      }
      while (!stream.unread.isEmpty() && !stream.broken) {
        take(stream.unread.remove(), stream);
      }
    }
    stream.close();
    if (quiet > 0 || stream.broken) {
      session.goElsewhere();
    }
  }

  /// Events always end on a revision boundary; a response without events reports progress.
  private void take(WatchResponse response, Stream stream) {
    if (response.getCompactRevision() > 0) {
      end();
      begin(response.getCompactRevision());
      stream.broken = true;
    } else if (response.getEventsCount() > 0) {
      response.getEventsList().forEach(event -> heard.add(change(event)));
      upTo = heard.getLast().revision();
    } else if (!response.getCreated()) {
      upTo = Math.max(upTo, response.getHeader().getRevision());
    }
    stream.taken();
  }

  private static Change change(Event event) {
    return event.getType() == Event.EventType.PUT
        ? EtcdSession.change(event.getKv())
        : new Change(
            event.getKv().getModRevision(),
            event.getKv().getKey().toStringUtf8(),
            Optional.empty());
  }

  private static ByteString bytes(String text) {
    return ByteString.copyFromUtf8(text);
  }

  /// Both ends of a connection with one watch. A lost response breaks it, like a real one.
  private final class Stream implements WatchSink {
    private final PdNode server;
    private final Fiber reader = client.cluster().world().fiber();
    private final Deque<WatchResponse> unread = new ArrayDeque<>();
    private @Nullable WatchStream watch;
    private boolean broken;
    private long arrived;
    private long taken;
    private long sent;
    private long acknowledged;

    Stream(PdNode server) {
      this.server = server;
    }

    void open() {
      var request =
          WatchCreateRequest.newBuilder()
              .setKey(bytes(EtcdSession.PREFIX))
              .setRangeEnd(EtcdSession.PREFIX_END)
              .setStartRevision(upTo + 1)
              .build();
      boolean connects =
          server.reach(
              client.machine(),
              room -> {
                if (room == null) {
                  end(EtcdError.NO_LEADER);
                } else {
                  watch = room.watch(this, request);
                }
              });
      broken = !connects;
    }

    void askForProgress() {
      var request =
          WatchRequest.newBuilder()
              .setProgressRequest(WatchProgressRequest.getDefaultInstance())
              .build();
      tell(stream -> stream.request(request, () -> {}));
    }

    void taken() {
      long now = ++taken;
      tell(stream -> {
        acknowledged = Math.max(acknowledged, now);
        stream.resume();
      });
    }

    void close() {
      tell(WatchStream::close);
      broken = true;
    }

    private void tell(Consumer<WatchStream> what) {
      var _ =
          server.reach(
              client.machine(),
              _ -> {
                if (watch != null) {
                  what.accept(watch);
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
      server.answer(
          client.machine(),
          () -> {
            broken |= number != ++arrived;
            unread.add(response);
            reader.wake();
          });
    }

    @Override
    public void end(EtcdError why) {
      server.answer(
          client.machine(),
          () -> {
            broken = true;
            reader.wake();
          });
    }
  }
}
