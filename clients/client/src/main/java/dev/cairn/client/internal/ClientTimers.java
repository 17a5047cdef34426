package dev.cairn.client.internal;

import dev.cairn.base.env.Loop;
import dev.cairn.client.error.UnavailableException;
import dev.cairn.rpc.channel.EventLoops;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Timers on an event loop that all fire when the client closes, so that no call waits forever.
/// Thread-safe.

public final class ClientTimers implements AutoCloseable {
  private static final Logger log = LoggerFactory.getLogger(ClientTimers.class);

  /// A hash map would take monitors; see [dev.cairn.base.env.BriefLock].
  private final Map<Long, CompletableFuture<@Nullable Void>> waiting =
      new ConcurrentSkipListMap<>();

  private final AtomicLong lastId = new AtomicLong();
  private final Loop loop;
  private volatile boolean closed;

  ClientTimers(EventLoops eventLoops) {
    this.loop =
        eventLoops.loop(
            thrown -> log.error("the client's timers stopped because of a bug", thrown));
  }

  /// Completes after `delay`, or fails with [UnavailableException] when the client closes.
  /// Cancelling the future releases the timer.
  public CompletableFuture<@Nullable Void> after(Duration delay) {
    var future = new CompletableFuture<@Nullable Void>();
    long id = lastId.incrementAndGet();
    waiting.put(id, future);
    var timer = loop.schedule(delay, () -> future.complete(null));
    var unused =
        future.whenComplete((result, failure) -> {
          waiting.remove(id);
          timer.cancel();
        });
    if (closed) {
      future.completeExceptionally(closedError());
    }
    return future;
  }

  /// Runs `task` after `delay`, unless the client closes first.
  void schedule(Duration delay, Runnable task) {
    loop.schedule(delay, task);
  }

  boolean isClosed() {
    return closed;
  }

  static UnavailableException closedError() {
    return new UnavailableException("the client is closed", null);
  }

  @Override
  public void close() {
    closed = true;
    waiting.values().forEach(future -> future.completeExceptionally(closedError()));
    loop.close();
  }
}
