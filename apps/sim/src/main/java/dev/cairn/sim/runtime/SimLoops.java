package dev.cairn.sim.runtime;

import dev.cairn.base.env.Loop;
import dev.cairn.base.env.Loops;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// A process's event loops and thread pools. A random amount of virtual time passes after each
/// task, so that loops interleave in every possible way.
final class SimLoops implements Loops {
  private final SimProcess process;

  SimLoops(SimProcess process) {
    this.process = process;
  }

  @Override
  public Loop open(String name, Consumer<Throwable> onFatal) {
    process.checkAlive();
    return new SimLoop(name, onFatal);
  }

  @Override
  public Pool pool(String name, int threads, int queueCapacity, Consumer<Throwable> onFatal) {
    process.checkAlive();
    return new SimPool(name, threads, queueCapacity, onFatal);
  }

  @Override
  public void spawn(String name, Runnable task) {
    process.spawn(name, task);
  }

  /// Fibers that share one task queue.
  private abstract class WorkerGroup {
    private final Deque<Runnable> tasks = new ArrayDeque<>();
    private final Deque<Fiber> idle = new ArrayDeque<>();
    private final List<Fiber> terminationWaiters = new ArrayList<>();
    private int liveWorkers;
    private boolean closed;

    void start(String name) {
      liveWorkers++;
      process.fiber(name, this::work);
    }

    private void work() {
      var self = process.machine().world().fiber();
      BooleanSupplier becomesIdle = () -> tasks.isEmpty() && !closed && idle.add(self);
      while (true) {
        var task = tasks.poll();
        if (task != null) {
          run(task);
          self.sleep(process.machine().taskNanos(), becomesIdle);
          idle.remove(self);
        } else if (closed) {
          break;
        } else {
          idle.add(self);
          self.await();
          idle.remove(self);
        }
      }
      liveWorkers--;
      if (liveWorkers == 0) {
        terminationWaiters.forEach(Fiber::wake);
      }
    }

    private void run(Runnable task) {
      try {
        task.run();
      } catch (ProcessKilled killed) {
        throw killed;
      } catch (Throwable thrown) {
        // Ignore failures in a dead process: they may be caused by the kill itself.
        process.checkAlive();
        onTaskFailure(thrown);
      }
    }

    abstract void onTaskFailure(Throwable thrown);

    int queueSize() {
      return tasks.size();
    }

    void add(Runnable task) {
      tasks.add(task);
      var worker = idle.poll();
      if (worker != null) {
        worker.wake();
      }
    }

    boolean isClosed() {
      return closed;
    }

    void dropAll() {
      closed = true;
      tasks.clear();
    }

    void shutdown() {
      closed = true;
      idle.forEach(Fiber::wake);
    }

    void awaitTermination() {
      var self = process.machine().world().fiber();
      terminationWaiters.add(self);
      while (liveWorkers > 0) {
        self.await();
      }
    }
  }

  private final class SimLoop extends WorkerGroup implements Loop {
    private final Consumer<Throwable> onFatal;
    private @Nullable Fiber worker;

    SimLoop(String name, Consumer<Throwable> onFatal) {
      this.onFatal = onFatal;
      start(name);
    }

    @Override
    public void execute(Runnable task) {
      if (!isClosed() && process.isAlive()) {
        add(() -> {
          worker = process.machine().world().current();
          task.run();
        });
      }
    }

    @Override
    public Timer schedule(Duration delay, Runnable task) {
      var timer =
          new SimTimer(
              process,
              delay.toNanos(),
              due -> {
                if (!isClosed()) {
                  execute(due);
                }
              },
              task);
      timer.arm();
      return timer;
    }

    @Override
    public boolean inLoop() {
      var current = process.machine().world().current();
      return current != null && current == worker;
    }

    @Override
    void onTaskFailure(Throwable thrown) {
      dropAll();
      onFatal.accept(thrown);
    }

    @Override
    public void close() {
      shutdown();
      if (!inLoop()) {
        awaitTermination();
      }
    }
  }

  private final class SimPool extends WorkerGroup implements Pool {
    private final int queueCapacity;
    private final Consumer<Throwable> onFatal;

    SimPool(String name, int threads, int queueCapacity, Consumer<Throwable> onFatal) {
      this.queueCapacity = queueCapacity;
      this.onFatal = onFatal;
      for (int i = 0; i < threads; i++) {
        start(name + "-" + i);
      }
    }

    @Override
    public boolean tryExecute(Runnable task) {
      if (isClosed() || !process.isAlive() || queueSize() >= queueCapacity) {
        return false;
      }
      add(task);
      return true;
    }

    @Override
    void onTaskFailure(Throwable thrown) {
      onFatal.accept(thrown);
    }

    @Override
    public void close() {
      shutdown();
      awaitTermination();
    }
  }
}
