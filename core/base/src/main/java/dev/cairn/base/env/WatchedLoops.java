package dev.cairn.base.env;

import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;

/// Detects stalled loops by sending each a no-op probe task. This finds a stall of any cause and
/// needs no cooperation from the loop's tasks.
///
/// Pools are not watched: their work may take long. Thread-safe.
public final class WatchedLoops implements Loops {
  private static final long NO_PROBE_PENDING = 0;

  private final Loops loops;
  private final Clock clock;
  private final Set<WatchedLoop> open = ConcurrentHashMap.newKeySet();

  /// Watches the loops that it opens through `loops`.
  public WatchedLoops(Loops loops, Clock clock) {
    this.loops = loops;
    this.clock = clock;
  }

  /// The loops that have not run their last probe, with the probe's age. Probes the others again.
  public Map<String, Duration> silent() {
    long now = clock.monotonicNanos();
    var stalled = new TreeMap<String, Duration>();
    for (var loop : open) {
      long sentNanos = loop.probeSentNanos.get();
      if (sentNanos == NO_PROBE_PENDING) {
        loop.sendProbe(now);
      } else {
        stalled.put(loop.name, Duration.ofNanos(now - sentNanos));
      }
    }
    return stalled;
  }

  /// The number of open loops.
  public int count() {
    return open.size();
  }

  @Override
  public Loop open(String name, Consumer<Throwable> onFatal) {
    return watch(name, loops.open(name, onFatal));
  }

  /// Watches a loop that was opened elsewhere, until the returned one is closed.
  public Loop watch(String name, Loop loop) {
    var watched = new WatchedLoop(name, loop);
    open.add(watched);
    return watched;
  }

  @Override
  public Pool pool(String name, int threads, int queueCapacity, Consumer<Throwable> onFatal) {
    return loops.pool(name, threads, queueCapacity, onFatal);
  }

  @Override
  public void spawn(String name, Runnable task) {
    loops.spawn(name, task);
  }

  @Override
  public void spawnOnPlatformThread(String name, Runnable task) {
    loops.spawnOnPlatformThread(name, task);
  }

  private final class WatchedLoop implements Loop {
    private final String name;
    private final Loop loop;
    private final AtomicLong probeSentNanos = new AtomicLong(NO_PROBE_PENDING);

    WatchedLoop(String name, Loop loop) {
      this.name = name;
      this.loop = loop;
    }

    void sendProbe(long now) {
      probeSentNanos.set(now == NO_PROBE_PENDING ? 1 : now);
      loop.execute(() -> probeSentNanos.set(NO_PROBE_PENDING));
    }

    @Override
    public void execute(Runnable task) {
      loop.execute(task);
    }

    @Override
    public Timer schedule(Duration delay, Runnable task) {
      return loop.schedule(delay, task);
    }

    @Override
    public boolean inLoop() {
      return loop.inLoop();
    }

    @Override
    public void close() {
      open.remove(this);
      loop.close();
    }
  }
}
