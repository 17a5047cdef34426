package dev.cairn.client.txn;

import dev.cairn.base.bytes.Key;
import dev.cairn.base.error.CairnException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import kvproto.metapb.Peer;
import kvproto.metapb.Region;
import org.jspecify.annotations.Nullable;

/// The cluster access and threading that transactions need. Implementations must be thread-safe;
/// remote calls block until they complete.
public interface TxnCluster {
  /// A new timestamp from PD, greater than all earlier ones; empty if PD does not respond. Like the
  /// other calls to PD, it may throw [CairnException] once `timeout` has passed.
  OptionalLong timestamp(Duration timeout);

  /// The GC safe point; empty if PD does not respond.
  OptionalLong safePoint(Duration timeout);

  /// The Region that contains the memcomparable key `stored` according to PD; empty if PD does not
  /// respond or knows none.
  Optional<RegionLeader> region(Key stored, Duration timeout);

  /// May fill the client's Region cache for these stored keys, with few calls to PD. May throw
  /// [CairnException] once `timeout` has passed.
  default void loadRegions(List<Key> stored, Duration timeout) {}

  /// A Region and its leader.
  ///
  /// @param leader has store id 0 if the leader is unknown
  record RegionLeader(Region region, Peer leader) {}

  /// Sends a request to the store of `to` and waits up to the timeout for the response.
  <Q, R> Reply<R> send(Peer to, Rpc<Q, R> rpc, Q request, Duration timeout);

  /// Gets a timestamp, sends one request to each peer in `to`, and waits up to the timeout for all
  /// replies. Returns an empty list, having sent nothing, if PD returns no timestamp.
  ///
  /// @param requests builds the requests from the timestamp; may run on any thread and must not
  ///   block
  /// @param onReplies also receives the replies, while the caller wakes up; may run on any thread
  ///   and must not block
  default <Q, R> List<Reply<R>> open(
      List<Peer> to,
      Rpc<Q, R> rpc,
      Function<Long, List<Q>> requests,
      Consumer<List<Reply<R>>> onReplies,
      Duration timeout) {
    var timestamp = timestamp(timeout);
    if (timestamp.isEmpty()) {
      return List.of();
    }
    var built = requests.apply(timestamp.getAsLong());
    var replies = new ConcurrentHashMap<Integer, Reply<R>>();
    var firstError = new AtomicReference<@Nullable CairnException>();
    var tasks = new ArrayList<Runnable>();
    for (int i = 0; i < to.size(); i++) {
      int index = i;
      tasks.add(() -> {
        try {
          replies.put(index, send(to.get(index), rpc, built.get(index), timeout));
        } catch (CairnException failed) {
          firstError.compareAndSet(null, failed);
        }
      });
    }
    runInParallel(tasks);
    var failure = firstError.get();
    if (failure != null) {
      throw failure;
    }
    var all = IntStream.range(0, to.size()).mapToObj(replies::get).toList();
    onReplies.accept(all);
    return all;
  }

  /// The result of sending a request.
  ///
  /// @param <R> the response type
  sealed interface Reply<R> {
    /// The store responded.
    record Response<R>(R answer) implements Reply<R> {}

    /// The request was never sent, so it had no effect.
    record NotSent<R>() implements Reply<R> {}

    /// No response arrived; the request may have been executed, or may still be.
    record NoResponse<R>() implements Reply<R> {}
  }

  /// Sleeps.
  void pause(Duration time);

  /// Waits for a future that will complete normally.
  default <T> T await(CompletableFuture<T> future) {
    while (!future.isDone()) {
      pause(Duration.ofMillis(1));
    }
    return future.join();
  }

  /// Runs the tasks, in parallel if possible, and returns when all have finished. They do not
  /// throw.
  void runInParallel(List<Runnable> tasks);

  /// Runs a task in the background. It is safe to drop the task.
  void runInBackground(Runnable task);

  /// Runs work on this thread, and keeps the connections open until it has ended. The work must
  /// have a deadline.
  default <T> T delayingClose(Supplier<T> work) {
    return work.get();
  }

  /// Whether the client is being closed, so that long work should end.
  default boolean isClosing() {
    return false;
  }

  /// Runs a task in the background after a delay. Renewals use it, so it should not depend on
  /// threads that the application can occupy.
  default void schedule(Duration delay, Runnable task) {
    runInBackground(() -> {
      pause(delay);
      task.run();
    });
  }

  /// Like [#schedule(Duration, Runnable)], and again with that delay between the runs.
  ///
  /// @param isNeeded ends the runs by returning false; may run on any thread and must not block
  default void repeat(Duration delay, BooleanSupplier isNeeded, Runnable task) {
    schedule(
        delay,
        () -> {
          while (isNeeded.getAsBoolean()) {
            task.run();
            pause(delay);
          }
        });
  }

  /// Like [#schedule(Duration, Runnable)], for a task that calls the application. It may compute or
  /// block without delaying other tasks, and it also runs if the client has been closed.
  default void scheduleCallback(Duration delay, Runnable task) {
    schedule(delay, task);
  }
}
