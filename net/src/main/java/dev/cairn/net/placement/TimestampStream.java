package dev.cairn.net.placement;

import dev.cairn.base.env.Clock;
import dev.cairn.base.env.Loop;
import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.ErrorCode;
import dev.cairn.net.channel.Deadline;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import kvproto.pdpb.RequestHeader;
import kvproto.pdpb.TsoRequest;
import kvproto.pdpb.TsoResponse;
import org.jspecify.annotations.Nullable;

/// Batches TSO requests: callers that arrive while a request is in flight share the next one.
///
/// PD responds in request order, with the last of `count` timestamps. Confined to the client's
/// loop, except for [#next].
final class TimestampStream implements PdStream.Listener<TsoResponse> {
  private static final int UNDER_WAY_MAX = 1;
  private static final int BATCH_MAX = 10_000;
  private static final int LOGICAL_BITS = 18;
  private static final Duration CHECK_INTERVAL = Duration.ofSeconds(1);

  private record Waiter(CompletableFuture<Long> future, Deadline deadline) {}

  private record Batch(List<Waiter> waiters, Deadline deadline) {}

  private final Loop loop;
  private final Clock clock;
  private final PdClientConfig config;
  private final LeaderFinder finder;
  private final Function<TimestampStream, PdStream<TsoRequest, TsoResponse>> streams;
  private final Deque<Waiter> waiting = new ArrayDeque<>();
  private final Deque<Batch> underWay = new ArrayDeque<>();
  private @Nullable PdStream<TsoRequest, TsoResponse> stream;
  private volatile boolean closed;
  private boolean checking;
  private String lastFailure = "no response yet";

  /// Creates the stream with `streams` on first use.
  TimestampStream(
      Loop loop,
      Clock clock,
      PdClientConfig config,
      LeaderFinder finder,
      Function<TimestampStream, PdStream<TsoRequest, TsoResponse>> streams) {
    this.loop = loop;
    this.clock = clock;
    this.config = config;
    this.finder = finder;
    this.streams = streams;
  }

  CompletableFuture<Long> next() {
    var waiter = new Waiter(new CompletableFuture<>(), Deadline.in(config.callTimeout(), clock));
    loop.execute(() -> {
      waiting.add(waiter);
      if (stream == null) {
        stream = streams.apply(this);
        stream.open();
      }
      drain();
      check();
    });
    if (closed) {
      waiter.future.completeExceptionally(PdCaller.closed());
    }
    return waiter.future;
  }

  /// Fails the waiting callers and all later ones. Close the loop afterwards.
  void close() {
    closed = true;
    loop.execute(() -> {
      underWay.forEach(batch -> waiting.addAll(batch.waiters));
      underWay.clear();
      waiting.forEach(waiter -> waiter.future.completeExceptionally(PdCaller.closed()));
      waiting.clear();
    });
  }

  private void drain() {
    while (stream != null
        && stream.isReady()
        && !waiting.isEmpty()
        && underWay.size() < UNDER_WAY_MAX) {
      var batch = new ArrayList<Waiter>();
      while (batch.size() < BATCH_MAX && !waiting.isEmpty()) {
        batch.add(waiting.remove());
      }
      underWay.add(new Batch(batch, Deadline.in(config.attemptTimeout(), clock)));
      stream.send(
          TsoRequest.newBuilder()
              .setHeader(RequestHeader.newBuilder().setClusterId(finder.clusterId()))
              .setCount(batch.size())
              .build());
    }
  }

  @Override
  public void opened() {
    drain();
  }

  @Override
  public void ready() {
    drain();
  }

  @Override
  public void received(TsoResponse message) {
    Batch batch = underWay.poll();
    if (stream == null || batch == null) {
      return;
    }
    if (message.getCount() != batch.waiters.size()) {
      underWay.addFirst(batch);
      stream.restart("PD returned the wrong number of timestamps");
      return;
    }
    var last = message.getTimestamp();
    long first = (last.getPhysical() << LOGICAL_BITS) + last.getLogical() - message.getCount() + 1;
    for (Waiter waiter : batch.waiters) {
      waiter.future.complete(first++);
    }
    drain();
  }

  @Override
  public void lost(String why) {
    lastFailure = why;
    while (!underWay.isEmpty()) {
      var waiters = underWay.removeLast().waiters;
      for (int i = waiters.size() - 1; i >= 0; i--) {
        waiting.addFirst(waiters.get(i));
      }
    }
  }

  /// Runs once a second while callers are waiting: restarts an unresponsive stream and fails the
  /// callers whose deadline has passed.
  private void check() {
    if (checking) {
      return;
    }
    checking = true;
    loop.schedule(
        CHECK_INTERVAL,
        () -> {
          checking = false;
          Batch oldest = underWay.peek();
          if (stream != null && oldest != null && oldest.deadline.expired()) {
            stream.restart("TSO request timed out");
          }
          while (!waiting.isEmpty() && waiting.peek().deadline.expired()) {
            waiting.remove().future.completeExceptionally(overdue());
          }
          if (!waiting.isEmpty() || !underWay.isEmpty()) {
            check();
          }
        });
  }

  private CairnException overdue() {
    return new CairnException(
        ErrorCode.PD_UNREACHABLE,
        "PD at "
            + String.join(", ", config.endpoints())
            + " returned no timestamp within "
            + config.callTimeout().toMillis()
            + " ms: "
            + lastFailure);
  }
}
