package dev.cairn.it.cluster;

import com.google.common.base.Throwables;
import dev.cairn.base.env.SystemEnv;
import dev.cairn.cli.log.LogLevelRoute;
import dev.cairn.cli.server.ServerCommandLines;
import dev.cairn.pd.PdServer;
import dev.cairn.pd.metadata.raft.RaftTimingConfig;
import dev.cairn.rpc.channel.EventLoops;
import dev.cairn.server.StoreServer;
import dev.cairn.server.memory.MemoryPlan;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/// Runs `cairn store` or `cairn pd` in this JVM, whose code is already loaded and compiled, and
/// stands in for its process.
///
/// A forced end aborts a store, without a flush or leader transfer. PD always stops gracefully.
/// There is no process id, so the server cannot be paused. Thread-safe.
final class InProcessServer extends Process {
  private static final long MIB = 1 << 20;

  /// The heap and direct memory are those of a [CairnProcess].
  private static final MemoryPlan MEMORY =
      new MemoryPlan(2048 * MIB, 256 * MIB, 256 * MIB, 1024 * MIB);

  private enum Stop {
    GRACEFUL,
    FORCED
  }

  private final CompletableFuture<Stop> stop = new CompletableFuture<>();
  private final CountDownLatch exited = new CountDownLatch(1);
  private final CompletableFuture<AutoCloseable> started = new CompletableFuture<>();
  private final RaftTimingConfig pdTiming;
  private final Thread thread;
  private volatile int exitCode = 1;
  private boolean isStarting = true;
  private boolean isStoppingGracefully;

  private InProcessServer(Path log, List<String> arguments, RaftTimingConfig pdTiming) {
    this.pdTiming = pdTiming;
    thread = Thread.ofPlatform().name("main").daemon().unstarted(() -> run(log, arguments));
  }

  /// Starts the server in the background. `arguments` are those after `cairn`.
  static Process start(Path log, List<String> arguments, RaftTimingConfig pdTiming) {
    ServerLog.install();
    var server = new InProcessServer(log, arguments, pdTiming);
    server.thread.start();
    return server;
  }

  @SuppressWarnings("CatchingUnchecked") // A process would log the failure and exit too.
  private void run(Path file, List<String> arguments) {
    try (var log = ServerLog.openForThisThread(file)) {
      try {
        var flags = arguments.subList(1, arguments.size());
        switch (arguments.getFirst()) {
          case "store" -> runStore(flags);
          case "pd" -> runPd(flags);
          default -> throw new IllegalArgumentException("not a server: " + arguments);
        }
        exitCode = 0;
      } catch (RuntimeException | AssertionError failure) {
        log.append(Throwables.getStackTraceAsString(failure));
        started.completeExceptionally(failure);
      }
    } finally {
      exited.countDown();
    }
  }

  private void runStore(List<String> flags) {
    var config = ServerCommandLines.store(flags);
    try (var loops = EventLoops.open("grpc", config.server().grpcConcurrency());
        var store = StoreServer.start(SystemEnv.create(), loops, MEMORY, config, null)) {
      var _ = store.fatal().thenAccept(stop::completeExceptionally);
      if (awaitStop(store) == Stop.FORCED) {
        store.abort();
      }
    }
  }

  private void runPd(List<String> flags) {
    try (var pd =
        PdServer.start(
            SystemEnv.create(),
            ServerCommandLines.pd(flags),
            List.of(LogLevelRoute.of(false)),
            pdTiming)) {
      var _ = pd.failure().whenComplete((_, cause) -> stop.completeExceptionally(cause));
      awaitStop(pd);
    }
  }

  /// Throws if the start fails.
  AutoCloseable awaitStart() {
    return started.orTimeout(RealCluster.DEADLINE.toSeconds(), TimeUnit.SECONDS).join();
  }

  /// Throws if the server fails first.
  private Stop awaitStop(AutoCloseable server) {
    synchronized (this) {
      isStarting = false;
      // An interrupt that came too late for the start must not disturb the shutdown.
      var _ = Thread.interrupted();
    }
    started.complete(server);
    return stop.join();
  }

  private synchronized void requestStop(Stop kind) {
    boolean isFirst = stop.complete(kind);
    // A store may be waiting for PD, or its graceful stop may hang.
    if (isFirst ? isStarting : kind == Stop.FORCED && isStoppingGracefully) {
      thread.interrupt();
    }
    isStoppingGracefully = isFirst && kind == Stop.GRACEFUL;
  }

  @Override
  public void destroy() {
    requestStop(Stop.GRACEFUL);
  }

  @Override
  public Process destroyForcibly() {
    requestStop(Stop.FORCED);
    return this;
  }

  @Override
  public boolean isAlive() {
    return exited.getCount() > 0;
  }

  @Override
  public int waitFor() throws InterruptedException {
    exited.await();
    return exitCode;
  }

  @Override
  public boolean waitFor(long timeout, TimeUnit unit) throws InterruptedException {
    return exited.await(timeout, unit);
  }

  @Override
  public int exitValue() {
    if (isAlive()) {
      throw new IllegalThreadStateException("the server is running");
    }
    return exitCode;
  }

  @Override
  public OutputStream getOutputStream() {
    return OutputStream.nullOutputStream();
  }

  @Override
  public InputStream getInputStream() {
    return InputStream.nullInputStream();
  }

  @Override
  public InputStream getErrorStream() {
    return InputStream.nullInputStream();
  }
}
