package dev.cairn.base.testing;

import dev.cairn.base.env.Loop;
import dev.cairn.base.env.Loops;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.function.Consumer;

/// Real threads that a test can block individually.
public final class BlockableLoops implements Loops {
  private final Loops real;
  private final Map<String, Loop> open = new ConcurrentHashMap<>();

  public BlockableLoops(Loops real) {
    this.real = real;
  }

  public Loop named(String name) {
    return Objects.requireNonNull(open.get(name), name);
  }

  /// Blocks the loops whose names end in `suffix` until the returned latch is counted down.
  public CountDownLatch block(String suffix) {
    var release = new CountDownLatch(1);
    open.forEach((name, loop) -> {
      if (name.endsWith(suffix)) {
        loop.execute(() -> {
          try {
            release.await();
          } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
          }
        });
      }
    });
    return release;
  }

  @Override
  public Loop open(String name, Consumer<Throwable> onFatal) {
    var loop = real.open(name, onFatal);
    open.put(name, loop);
    return loop;
  }

  @Override
  public Pool pool(String name, int threads, int queueCapacity, Consumer<Throwable> onFatal) {
    return real.pool(name, threads, queueCapacity, onFatal);
  }

  @Override
  public void spawn(String name, Runnable task) {
    real.spawn(name, task);
  }
}
