package dev.cairn.client.internal;

import com.google.common.util.concurrent.ListenableFuture;
import com.google.common.util.concurrent.MoreExecutors;
import com.google.protobuf.ByteString;
import dev.cairn.base.bytes.Key;
import dev.cairn.base.env.Env;
import dev.cairn.base.env.SystemEnv;
import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.ErrorCode;
import dev.cairn.client.txn.Rpc;
import dev.cairn.client.txn.TxnClient;
import dev.cairn.client.txn.TxnCluster;
import dev.cairn.client.txn.TxnConfig;
import dev.cairn.net.placement.PdClient;
import dev.cairn.net.placement.StoreLookup;
import io.grpc.StatusRuntimeException;
import io.opentelemetry.api.trace.Tracer;
import io.opentelemetry.api.trace.TracerProvider;
import java.net.ConnectException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.Function;
import kvproto.metapb.Peer;

/// The gRPC transport of the transactional client. Thread-safe; close it before its connection.
public final class RemoteTxnCluster implements TxnCluster, AutoCloseable {
  /// How long [#close] waits for background tasks.
  private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(5);

  private final ClusterConnection cluster;
  private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
  private final Map<Long, String> addresses = new ConcurrentHashMap<>();
  private int backgroundTasks;

  /// Uses the connections of `cluster`.
  public RemoteTxnCluster(ClusterConnection cluster) {
    this.cluster = cluster;
  }

  /// Creates a transactional client on `cluster`.
  public static TxnClient client(TxnCluster cluster, TxnConfig config) {
    return client(cluster, config, TracerProvider.noop().get(""));
  }

  /// Creates a transactional client that records a span for each request.
  public static TxnClient client(TxnCluster cluster, TxnConfig config, Tracer tracer) {
    Env env = SystemEnv.create();
    return new TxnClient(cluster, env.clock(), env.dice(), config, tracer);
  }

  @Override
  public OptionalLong timestamp() {
    return OptionalLong.of(PdClient.await(cluster.pd().timestamp()));
  }

  @Override
  public OptionalLong safePoint() {
    return OptionalLong.of(PdClient.await(cluster.pd().gcSafePoint()));
  }

  @Override
  public Optional<Led> region(Key stored) {
    return PdClient.await(cluster.pd().region(ByteString.copyFrom(stored.bytes())))
        .map(found -> new Led(found.getRegion(), found.getLeader()));
  }

  @Override
  public <Q, R> Reply<R> send(Peer to, Rpc<Q, R> rpc, Q request, Duration timeout) {
    var address = addressOf(to);
    return address.isEmpty()
        ? new Reply.NotSent<>()
        : reply(to, address, cluster.call(address, rpc.method(), request, timeout));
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
    var storeAddresses = to.stream().map(this::addressOf).toList();
    if (storeAddresses.contains("")) {
      return TxnCluster.super.open(to, rpc, requests, onReplies, timeout);
    }
    return PdClient.await(
        cluster
            .pd()
            .timestamp()
            .thenCompose(timestamp -> {
              var built = requests.apply(timestamp);
              var calls = new ArrayList<ListenableFuture<R>>();
              for (int i = 0; i < storeAddresses.size(); i++) {
                calls.add(cluster.call(storeAddresses.get(i), rpc.method(), built.get(i), timeout));
              }
              var all = new CompletableFuture<List<Reply<R>>>();
              var remaining = new AtomicInteger(calls.size());
              Runnable onResponse =
                  () -> {
                    if (remaining.decrementAndGet() == 0) {
                      // Wake the caller before running the callback.
                      all.completeAsync(() -> replies(to, storeAddresses, calls), Runnable::run);
                      var _ = all.thenAccept(onReplies);
                    }
                  };
              calls.forEach(call -> call.addListener(onResponse, MoreExecutors.directExecutor()));
              return all;
            }));
  }

  private <R> List<Reply<R>> replies(
      List<Peer> from, List<String> storeAddresses, List<ListenableFuture<R>> responses) {
    var replies = new ArrayList<Reply<R>>();
    for (int i = 0; i < storeAddresses.size(); i++) {
      replies.add(reply(from.get(i), storeAddresses.get(i), responses.get(i)));
    }
    return replies;
  }

  /// The cached address of the peer's store; empty if the store was removed or is unknown.
  private String addressOf(Peer peer) {
    var address = addresses.computeIfAbsent(peer.getStoreId(), this::lookUpAddress);
    if (address.isEmpty()) {
      addresses.remove(peer.getStoreId());
    }
    return address;
  }

  private <R> Reply<R> reply(Peer from, String address, ListenableFuture<R> response) {
    try {
      return new Reply.Answered<>(response.get());
    } catch (ExecutionException failed) {
      if (!(failed.getCause() instanceof StatusRuntimeException status)) {
        throw new CairnException(ErrorCode.BUG, "a call to " + address + " failed", failed);
      }
      if (!isTransient(status)) {
        throw new CairnException(ErrorCode.REQUEST_FAILED, address + ": " + status, status);
      }
      addresses.remove(from.getStoreId());
      cluster.channels().retryNow(address);
      return neverSent(status) ? new Reply.NotSent<>() : new Reply.Lost<>();
    } catch (InterruptedException interrupted) {
      throw interrupted(interrupted);
    }
  }

  /// Looks the address up in PD; empty if the store was removed or is unknown.
  private String lookUpAddress(long store) {
    return switch (PdClient.await(cluster.pd().store(store))) {
      case StoreLookup.Found(var known) -> known.getAddress();
      case StoreLookup.Tombstone _, StoreLookup.NotFound _ -> "";
    };
  }

  private static boolean isTransient(StatusRuntimeException status) {
    return switch (status.getStatus().getCode()) {
      case UNAVAILABLE, DEADLINE_EXCEEDED, CANCELLED, ABORTED, RESOURCE_EXHAUSTED, UNKNOWN -> true;
      case OK,
          INVALID_ARGUMENT,
          NOT_FOUND,
          ALREADY_EXISTS,
          PERMISSION_DENIED,
          FAILED_PRECONDITION,
          OUT_OF_RANGE,
          UNIMPLEMENTED,
          INTERNAL,
          DATA_LOSS,
          UNAUTHENTICATED ->
          false;
    };
  }

  /// Whether the call failed before it had a connection.
  private static boolean neverSent(StatusRuntimeException broken) {
    for (Throwable cause = broken; cause != null; cause = cause.getCause()) {
      if (cause instanceof ConnectException) {
        return true;
      }
    }
    return false;
  }

  @Override
  public void pause(Duration time) {
    try {
      Thread.sleep(time);
    } catch (InterruptedException interrupted) {
      throw interrupted(interrupted);
    }
  }

  private static CairnException interrupted(InterruptedException cause) {
    Thread.currentThread().interrupt();
    return new CairnException(ErrorCode.REQUEST_FAILED, "interrupted", cause);
  }

  @Override
  public void atOnce(List<Runnable> tasks) {
    var others = tasks.subList(1, tasks.size()).stream().<Future<?>>map(threads::submit).toList();
    tasks.getFirst().run();
    for (var other : others) {
      try {
        other.get();
      } catch (ExecutionException failed) {
        throw new CairnException(ErrorCode.BUG, "a parallel task of a transaction failed", failed);
      } catch (InterruptedException interrupted) {
        throw interrupted(interrupted);
      }
    }
  }

  @Override
  public void later(Runnable task) {
    synchronized (this) {
      backgroundTasks++;
    }
    threads.execute(() -> {
      try {
        task.run();
      } finally {
        onTaskFinished();
      }
    });
  }

  private synchronized void onTaskFinished() {
    backgroundTasks--;
    notifyAll();
  }

  /// Waits for background commits and rollbacks, so that later transactions find no leftover locks.
  @Override
  public synchronized void close() {
    long end = System.nanoTime() + CLOSE_TIMEOUT.toNanos();
    try {
      for (long left = CLOSE_TIMEOUT.toNanos();
          backgroundTasks > 0 && left > 0;
          left = end - System.nanoTime()) {
        TimeUnit.NANOSECONDS.timedWait(this, left);
      }
    } catch (InterruptedException interrupted) {
      throw interrupted(interrupted);
    } finally {
      threads.shutdownNow();
    }
  }
}
