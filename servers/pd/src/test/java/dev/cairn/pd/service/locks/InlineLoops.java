package dev.cairn.pd.service.locks;

import dev.cairn.base.env.Loop;
import dev.cairn.base.env.Loops;
import java.util.function.Consumer;

/// Runs spawned tasks on the calling thread.
public final class InlineLoops implements Loops {
  @Override
  public Loop open(String name, Consumer<Throwable> onFatal) {
    throw new UnsupportedOperationException();
  }

  @Override
  public Pool pool(String name, int threads, int queue, Consumer<Throwable> onFatal) {
    throw new UnsupportedOperationException();
  }

  @Override
  public void spawn(String name, Runnable task) {
    task.run();
  }
}
