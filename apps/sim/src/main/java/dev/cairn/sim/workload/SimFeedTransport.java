package dev.cairn.sim.workload;

import dev.cairn.cdc.FeedSink;
import dev.cairn.cdc.FeedStream;
import dev.cairn.cdc.FeedWorker;
import dev.cairn.client.error.UnavailableException;
import dev.cairn.client.feed.FeedTransport;
import dev.cairn.sim.check.FeedProtocolChecker;
import dev.cairn.sim.node.StoreNode;
import dev.cairn.sim.runtime.Fiber;
import dev.cairn.sim.runtime.SimMachine;
import dev.cairn.sim.runtime.SimNetwork;
import dev.cairn.sim.runtime.SimProcess;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiConsumer;
import kvproto.cdcpb.ChangeDataEvent;
import kvproto.cdcpb.ChangeDataRequest;
import org.jspecify.annotations.Nullable;

/// Change feed streams over the simulated network. As with TCP, a stream keeps its order, has a
/// window, and loses nothing until it breaks; it goes silent then. Every message is checked.
///
/// Used by the fiber that created it.
final class SimFeedTransport implements FeedTransport {
  private static final int WINDOW = 16;
  private static final long KEEPALIVE_NANOS = 13_000_000_000L;

  private final Workload.Client client;
  private final Fiber reader;
  private final ArrayDeque<Delivery> deliveries = new ArrayDeque<>();
  private final List<Call> calls = new ArrayList<>();

  SimFeedTransport(Workload.Client client) {
    this.client = client;
    this.reader = client.cluster().world().fiber();
  }

  @Override
  public Stream open(long store, Duration timeout) {
    var node = client.cluster().nodeOf(store);
    if (node == null) {
      throw new UnavailableException("unknown store " + store, null);
    }
    var call = new Call(node);
    calls.add(call);
    call.start();
    return call;
  }

  @Override
  public @Nullable Delivery poll(Duration timeout) {
    if (deliveries.isEmpty()) {
      reader.await(() -> !deliveries.isEmpty(), Math.max(1_000, timeout.toNanos()));
    }
    var delivery = deliveries.poll();
    if (delivery != null && delivery.stream() instanceof Call call && call.unread-- == WINDOW) {
      call.atStore(FeedWorker::onReady);
    }
    return delivery;
  }

  @Override
  public void close() {
    List.copyOf(calls).forEach(Call::cancel);
  }

  /// One direction of a stream.
  private final class Pipe {
    private final int from;
    private final int to;
    private final ArrayDeque<Runnable> inFlight = new ArrayDeque<>();
    private long sent;
    private long arrived;

    Pipe(SimMachine from, SimMachine to) {
      this.from = from.number();
      this.to = to.number();
    }

    /// A packet that arrives also brings the earlier ones, as retransmission would.
    SimNetwork.SendStatus send(Runnable onArrival) {
      inFlight.add(onArrival);
      long number = ++sent;
      return client
          .cluster()
          .network()
          .send(
              from,
              to,
              () -> {
                while (arrived < number) {
                  arrived++;
                  inFlight.remove().run();
                }
              });
    }
  }

  private final class Call implements Stream, FeedSink {
    private final StoreNode node;
    private final Pipe requests;
    private final Pipe responses;
    private final @Nullable SimProcess process;
    private final FeedProtocolChecker checker =
        new FeedProtocolChecker(client.cluster()::reportViolation);
    private final FeedRowMutant mutant = new FeedRowMutant(client.cluster().mutant());
    private final ArrayDeque<ChangeDataRequest> waiting = new ArrayDeque<>();
    private @Nullable FeedStream stream;
    private int unread;
    private int requested;
    private boolean isBroken;

    Call(StoreNode node) {
      this.node = node;
      this.process = node.process();
      this.requests = new Pipe(client.machine(), node.machine());
      this.responses = new Pipe(node.machine(), client.machine());
    }

    void start() {
      if (!node.serveFeeds(worker -> stream = worker.open(this, true))) {
        disconnect();
      }
      keepAlive();
    }

    private void keepAlive() {
      client
          .cluster()
          .world()
          .after(
              KEEPALIVE_NANOS,
              () -> {
                if (!calls.contains(this)) {
                  return;
                }
                if (isBroken || process == null || !process.isAlive()) {
                  disconnect();
                } else {
                  transmit(requests, () -> {});
                  transmit(responses, () -> {});
                  keepAlive();
                }
              });
    }

    private void transmit(Pipe pipe, Runnable onArrival) {
      isBroken = isBroken || pipe.send(onArrival) == SimNetwork.SendStatus.CUT;
    }

    void atStore(BiConsumer<FeedWorker, FeedStream> work) {
      if (process != null && process.isAlive()) {
        node.serveFeeds(worker -> {
          if (stream != null) {
            work.accept(worker, stream);
          }
        });
      }
    }

    @Override
    public void send(ChangeDataRequest request) {
      transmit(
          requests,
          () -> {
            waiting.add(request);
            passRequests();
          });
    }

    @Override
    public void send(ChangeDataEvent original) {
      var message = mutant.change(original);
      checker.accept(message);
      unread++;
      transmit(responses, () -> deliver(new Delivery(this, message, "", false)));
    }

    @Override
    public void requestNext() {
      requested++;
      passRequests();
    }

    private void passRequests() {
      for (; requested > 0 && !waiting.isEmpty(); requested--) {
        var request = waiting.remove();
        atStore((worker, opened) -> worker.onRequest(opened, request));
      }
    }

    private void deliver(Delivery delivery) {
      deliveries.add(delivery);
      reader.wake();
    }

    @Override
    public boolean isReady() {
      return unread < WINDOW;
    }

    @Override
    public void disconnect() {
      cancel();
      deliver(new Delivery(this, null, "the connection is broken", false));
    }

    @Override
    public void cancel() {
      isBroken = true;
      calls.remove(this);
      atStore(FeedWorker::onClosed);
    }
  }
}
