package dev.cairn.embedded.internal;

import dev.cairn.base.env.Env;
import dev.cairn.base.env.SystemEnv;
import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.ErrorCode;
import dev.cairn.net.status.StatusRoute;
import dev.cairn.pd.PdServer;
import dev.cairn.pd.config.PdConfig;
import dev.cairn.rpc.channel.EventLoops;
import dev.cairn.rpc.placement.PdRefusedException;
import dev.cairn.server.StoreServer;
import dev.cairn.server.config.StoreServerConfig;
import dev.cairn.server.memory.MemoryPlan;
import java.net.InetSocketAddress;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntConsumer;
import org.jspecify.annotations.Nullable;

/// Starts and stops PD and stores in this JVM. The stores share event loops. Thread-safe.
public final class LocalServers implements AutoCloseable {
  private final String name;
  private final Env env = SystemEnv.create();
  private final EventLoops eventLoops;
  private final Deque<PdServer> pds = new ArrayDeque<>();
  private final Deque<StoreServer> stores = new ArrayDeque<>();
  private final CompletableFuture<Throwable> failure = new CompletableFuture<>();
  private volatile @Nullable StoreServer aborting;
  private boolean closed;

  /// Opens the event loops. Error messages call the servers "the `name`".
  public LocalServers(String name, int eventLoopThreads) {
    this.name = name;
    this.eventLoops = EventLoops.open("grpc", eventLoopThreads);
  }

  /// Starts PD and returns its `host:port` once it serves.
  public synchronized String startPd(PdConfig config, List<StatusRoute> extraRoutes) {
    checkOpen();
    var server = PdServer.start(env, config, extraRoutes);
    pds.push(server);
    var unused = server.failure().whenComplete((result, thrown) -> failure.complete(thrown));
    return server.clientAddress();
  }

  /// Calls `start` with each index below `count`. When a cluster without data changes its raw
  /// format, PD refuses all stores but the last, so those are started again.
  public static void startStores(int count, IntConsumer start) {
    var refused = new ArrayList<Integer>();
    for (int index = 0; index < count; index++) {
      try {
        start.accept(index);
      } catch (CairnException e) {
        if (e.code() != ErrorCode.CONFIG_INVALID || !(e.getCause() instanceof PdRefusedException)) {
          throw e;
        }
        refused.add(index);
      }
    }
    refused.forEach(start::accept);
  }

  /// Starts a store that uses the disk and the network directly, and returns once it serves.
  public StoreServer startStore(StoreServerConfig config, MemoryPlan memory) {
    return startStore(env, config, memory, null);
  }

  /// Starts a store whose syncs wait for `stall` and whose outgoing connections use `proxy`.
  public StoreServer startStore(
      StoreServerConfig config,
      MemoryPlan memory,
      StallingDisk.Stall stall,
      InetSocketAddress proxy) {
    var disk = new StallingDisk(env.disk(), stall);
    return startStore(new Env(env.clock(), env.random(), disk, env.loops()), config, memory, proxy);
  }

  private synchronized StoreServer startStore(
      Env storeEnv,
      StoreServerConfig config,
      MemoryPlan memory,
      @Nullable InetSocketAddress proxy) {
    checkOpen();
    var server = StoreServer.start(storeEnv, eventLoops, memory, config, proxy);
    stores.push(server);
    var unused =
        server
            .fatal()
            .thenAccept(cause -> {
              if (!server.equals(aborting)) {
                failure.complete(cause);
              }
            });
    return server;
  }

  /// Stops a store without leader transfer or flush. This does not count as a [#failure].
  public synchronized void abort(StoreServer server) {
    stores.remove(server);
    aborting = server;
    try {
      server.abort();
    } finally {
      aborting = null;
    }
  }

  private void checkOpen() {
    if (closed) {
      throw new CairnException(ErrorCode.REQUEST_FAILED, "the " + name + " is being stopped");
    }
  }

  /// Completes, never exceptionally, with the cause when a server fails.
  public CompletableFuture<Throwable> failure() {
    return failure;
  }

  /// Stops all servers, stores first.
  @Override
  public synchronized void close() {
    if (closed) {
      return;
    }
    closed = true;
    stores.forEach(StoreServer::close);
    pds.forEach(PdServer::close);
    eventLoops.close();
  }
}
