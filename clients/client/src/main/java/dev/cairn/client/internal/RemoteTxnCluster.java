package dev.cairn.client.internal;

import dev.cairn.base.bytes.Key;
import dev.cairn.client.error.RejectedException;
import dev.cairn.client.error.UnavailableException;
import dev.cairn.client.internal.transport.Futures;
import dev.cairn.client.internal.transport.SendOutcome;
import dev.cairn.client.txn.Rpc;
import dev.cairn.client.txn.TxnCluster;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import kvproto.metapb.Peer;

/// Runs transactions on a [ClusterConnection]. Thread-safe; close it before its connection.

public final class RemoteTxnCluster implements TxnCluster, AutoCloseable {
  private static final Duration THREAD_RETRY_DELAY = Duration.ofMillis(100);

  private final ClusterConnection cluster;
  private final Supplier<CompletableFuture<Long>> safePoint;
  private final TaskThreads threads = new TaskThreads();

  /// Uses the connections of `cluster`.
  public RemoteTxnCluster(ClusterConnection cluster) {
    this(cluster, () -> cluster.pd().gcSafePoint());
  }

  /// The same, for a keyspace that may have its own GC safe point.
  public RemoteTxnCluster(ClusterConnection cluster, Supplier<CompletableFuture<Long>> safePoint) {
    this.cluster = cluster;
    this.safePoint = safePoint;
  }

  @Override
  public OptionalLong timestamp(Duration timeout) {
    return OptionalLong.of(cluster.awaitPd(cluster.pd().timestamp(), timeout));
  }

  @Override
  public OptionalLong safePoint(Duration timeout) {
    return OptionalLong.of(cluster.awaitPd(safePoint.get(), timeout));
  }

  @Override
  public Optional<RegionLeader> region(Key stored, Duration timeout) {
    return Futures.await(cluster.loader().load(stored, timeout))
        .map(found -> new RegionLeader(found.region(), found.leader()));
  }

  @Override
  public void loadRegions(List<Key> stored, Duration timeout) {
    var unused = Futures.await(cluster.loader().loadAll(stored, timeout).thenApply(done -> true));
  }

  @Override
  public <Q, R> Reply<R> send(Peer to, Rpc<Q, R> rpc, Q request, Duration timeout) {
    return toReply(
        Futures.await(cluster.sender().send(to.getStoreId(), rpc.method(), request, timeout)));
  }

  private static <R> Reply<R> toReply(SendOutcome<R> delivery) {
    return switch (delivery.outcome()) {
      case RESPONDED -> new Reply.Response<>(Objects.requireNonNull(delivery.response()));
      case NOT_SENT -> new Reply.NotSent<>();
      case NO_RESPONSE -> new Reply.NoResponse<>();
      case REJECTED -> throw new RejectedException(delivery.reason(), null);
    };
  }

  /// Sends from the thread that receives the timestamp, because waking another thread would take as
  /// long as the call to PD.
  @Override
  public <Q, R> List<Reply<R>> open(
      List<Peer> to,
      Rpc<Q, R> rpc,
      Function<Long, List<Q>> requests,
      Consumer<List<Reply<R>>> onReplies,
      Duration timeout) {
    long deadlineNanos = System.nanoTime() + timeout.toNanos();
    // Whoever sets this first decides whether anything is sent: the timestamp or the timeout.
    var isDecided = new AtomicBoolean();
    var replies = new CompletableFuture<List<Reply<R>>>();
    var unused =
        cluster
            .pd()
            .timestamp()
            .thenCompose(timestamp ->
                isDecided.compareAndSet(false, true)
                    ? sendAll(
                        to,
                        rpc,
                        requests.apply(timestamp),
                        Duration.ofNanos(deadlineNanos - System.nanoTime()))
                    : CompletableFuture.completedFuture(List.<Reply<R>>of()))
            .whenComplete((all, failure) -> {
              if (failure != null) {
                replies.completeExceptionally(failure);
              } else if (!all.isEmpty()) {
                // Wake the caller before running the callback.
                replies.complete(all);
                onReplies.accept(all);
              }
            });
    try {
      return cluster.awaitPd(replies, timeout);
    } catch (UnavailableException timedOut) {
      return isDecided.compareAndSet(false, true) ? List.of() : Futures.await(replies);
    }
  }

  private <Q, R> CompletableFuture<List<Reply<R>>> sendAll(
      List<Peer> to, Rpc<Q, R> rpc, List<Q> requests, Duration timeout) {
    var calls = new ArrayList<CompletableFuture<SendOutcome<R>>>();
    for (int i = 0; i < to.size(); i++) {
      calls.add(
          cluster.transport().send(to.get(i).getStoreId(), rpc.method(), requests.get(i), timeout));
    }
    return CompletableFuture.allOf(calls.toArray(CompletableFuture<?>[]::new))
        .thenApply(done -> calls.stream().map(call -> toInitialReply(call.join())).toList());
  }

  /// An exception would leave the outcome of all the requests unknown. The retry reports a
  /// rejection instead.
  private static <R> Reply<R> toInitialReply(SendOutcome<R> delivery) {
    try {
      return toReply(delivery);
    } catch (RejectedException notExecuted) {
      return new Reply.NotSent<>();
    }
  }

  @Override
  public void pause(Duration time) {
    Futures.await(cluster.timers().after(time));
  }

  @Override
  public <T> T await(CompletableFuture<T> future) {
    return Futures.await(future);
  }

  @Override
  public void runInParallel(List<Runnable> tasks) {
    threads.runAll(tasks);
  }

  @Override
  public void runInBackground(Runnable task) {
    threads.runCleanup(task);
  }

  @Override
  public <T> T delayingClose(Supplier<T> work) {
    return threads.delayingClose(work);
  }

  @Override
  public boolean isClosing() {
    return threads.isClosing();
  }

  @Override
  public void schedule(Duration delay, Runnable task) {
    scheduleIf(delay, () -> true, task);
  }

  /// Holds no thread between the runs.
  @Override
  public void repeat(Duration delay, BooleanSupplier isNeeded, Runnable task) {
    scheduleIf(
        delay,
        isNeeded,
        () -> {
          task.run();
          repeat(delay, isNeeded, task);
        });
  }

  private void scheduleIf(Duration delay, BooleanSupplier isNeeded, Runnable task) {
    var unused =
        cluster
            .timers()
            .after(delay)
            .thenRun(() -> {
              // A dropped timer would end a chain of renewals.
              if (isNeeded.getAsBoolean() && !threads.tryRunRenewal(task)) {
                scheduleIf(THREAD_RETRY_DELAY, isNeeded, task);
              }
            });
  }

  /// Uses the JDK's timer thread, which outlives the client and waits for no event loop.
  @Override
  public void scheduleCallback(Duration delay, Runnable task) {
    CompletableFuture.delayedExecutor(delay.toNanos(), TimeUnit.NANOSECONDS, threads::runCallback)
        .execute(task);
  }

  /// Waits for background commits and rollbacks: up to five seconds, and for those of large
  /// transactions as long as they make progress.
  @Override
  public void close() {
    threads.close();
  }
}
