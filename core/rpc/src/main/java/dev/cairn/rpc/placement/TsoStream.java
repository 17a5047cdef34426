package dev.cairn.rpc.placement;

import dev.cairn.base.env.Clock;
import dev.cairn.base.env.Loop;
import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.ErrorCode;
import dev.cairn.base.tso.Timestamps;
import dev.cairn.rpc.channel.Deadline;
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

/// Batches TSO requests: callers that arrive while a request is in flight share the next one. To a
/// distant PD, several requests are spread over a round trip, or a caller would wait for up to two.
///
/// PD responds in request order, with the last of `count` timestamps. Confined to the client's
/// loop, except for [#next].
final class TsoStream implements PdStream.Listener<TsoResponse> {
  private static final int IN_FLIGHT_MAX = 8;
  private static final long SPACING_NANOS_MIN = 1_000_000;

  /// The first responses are slow for other reasons than distance.
  private static final int SAMPLES_MIN = 32;

  private static final int BATCH_MAX = 10_000;
  private static final Duration CHECK_INTERVAL = Duration.ofMillis(100);

  private record Waiter(CompletableFuture<Long> future, Deadline deadline) {}

  private record Batch(List<Waiter> waiters, long sentNanos, Deadline overdue, Deadline deadline) {}

  private final Loop loop;
  private final Clock clock;
  private final PdClientConfig config;
  private final PdLeaderDiscovery discovery;
  private final Function<TsoStream, PdStream<TsoRequest, TsoResponse>> streamFactory;
  private final Deque<Waiter> waiting = new ArrayDeque<>();
  private final Deque<Batch> inFlight = new ArrayDeque<>();
  private @Nullable PdStream<TsoRequest, TsoResponse> stream;
  private volatile boolean closed;
  private boolean checkScheduled;
  private boolean drainScheduled;

  /// The shortest on this stream, which leaves out the delays of overload.
  private long roundTripNanos;

  private long samples;

  private String lastFailure = "no response yet";

  /// Creates the stream with `streamFactory` on first use.
  TsoStream(
      Loop loop,
      Clock clock,
      PdClientConfig config,
      PdLeaderDiscovery discovery,
      Function<TsoStream, PdStream<TsoRequest, TsoResponse>> streamFactory) {
    this.loop = loop;
    this.clock = clock;
    this.config = config;
    this.discovery = discovery;
    this.streamFactory = streamFactory;
  }

  CompletableFuture<Long> next() {
    var waiter = new Waiter(new CompletableFuture<>(), Deadline.in(config.callTimeout(), clock));
    loop.execute(() -> {
      waiting.add(waiter);
      if (stream == null) {
        stream = streamFactory.apply(this);
        stream.open();
      }
      drain();
      scheduleTimeoutCheck();
    });
    if (closed) {
      waiter.future.completeExceptionally(PdCaller.closedError());
    }
    return waiter.future;
  }

  /// Fails the waiting callers and all later ones. Close the loop afterwards.
  void close() {
    closed = true;
    loop.execute(() -> {
      inFlight.forEach(batch -> waiting.addAll(batch.waiters));
      inFlight.clear();
      waiting.forEach(waiter -> waiter.future.completeExceptionally(PdCaller.closedError()));
      waiting.clear();
    });
  }

  private void drain() {
    while (stream != null
        && stream.isReady()
        && !waiting.isEmpty()
        && inFlight.size() < inFlightMax()) {
      long early =
          inFlight.isEmpty()
              ? 0
              : inFlight.getLast().sentNanos
                  + roundTripNanos / inFlightMax()
                  - clock.monotonicNanos();
      if (early > 0) {
        drainAfter(Duration.ofNanos(early));
        return;
      }
      var batch = new ArrayList<Waiter>();
      while (batch.size() < BATCH_MAX && !waiting.isEmpty()) {
        batch.add(waiting.remove());
      }
      inFlight.add(
          new Batch(
              batch,
              clock.monotonicNanos(),
              Deadline.in(PdLeaderDiscovery.FAILOVER_MIN, clock),
              Deadline.in(config.attemptTimeout(), clock)));
      stream.send(
          TsoRequest.newBuilder()
              .setHeader(RequestHeader.newBuilder().setClusterId(discovery.clusterId()))
              .setCount(batch.size())
              .build());
    }
  }

  private long inFlightMax() {
    return samples < SAMPLES_MIN
        ? 1
        : Math.max(1, Math.min(IN_FLIGHT_MAX, roundTripNanos / SPACING_NANOS_MIN));
  }

  private void drainAfter(Duration delay) {
    if (!drainScheduled) {
      drainScheduled = true;
      loop.schedule(
          delay,
          () -> {
            drainScheduled = false;
            drain();
          });
    }
  }

  @Override
  public void onOpen() {
    samples = 0;
    drain();
  }

  @Override
  public void onReady() {
    drain();
  }

  @Override
  public void onMessage(TsoResponse message) {
    Batch batch = inFlight.poll();
    if (stream == null || batch == null) {
      return;
    }
    if (message.getCount() != batch.waiters.size()) {
      inFlight.addFirst(batch);
      stream.restart("PD returned the wrong number of timestamps");
      return;
    }
    long nanos = clock.monotonicNanos() - batch.sentNanos;
    roundTripNanos = samples++ == 0 ? nanos : Math.min(roundTripNanos, nanos);
    var last = message.getTimestamp();
    long first = Timestamps.of(last.getPhysical(), last.getLogical()) - message.getCount() + 1;
    for (Waiter waiter : batch.waiters) {
      waiter.future.complete(first++);
    }
    drain();
  }

  @Override
  public void onDisconnect(String reason) {
    lastFailure = reason;
    while (!inFlight.isEmpty()) {
      var waiters = inFlight.removeLast().waiters;
      for (int i = waiters.size() - 1; i >= 0; i--) {
        waiting.addFirst(waiters.get(i));
      }
    }
  }

  /// Runs periodically while callers are waiting: restarts an unresponsive stream and fails the
  /// callers whose deadline has passed.
  private void scheduleTimeoutCheck() {
    if (checkScheduled) {
      return;
    }
    checkScheduled = true;
    loop.schedule(
        CHECK_INTERVAL,
        () -> {
          checkScheduled = false;
          Batch oldest = inFlight.peek();
          if (stream != null && oldest != null && oldest.deadline.expired()) {
            stream.restart("TSO request timed out");
          } else if (stream != null && oldest != null && oldest.overdue.expired()) {
            stream.restartIfLeaderReplaced();
          }
          while (!waiting.isEmpty() && waiting.peek().deadline.expired()) {
            waiting.remove().future.completeExceptionally(timeoutError());
          }
          if (!waiting.isEmpty() || !inFlight.isEmpty()) {
            scheduleTimeoutCheck();
          }
        });
  }

  private CairnException timeoutError() {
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
