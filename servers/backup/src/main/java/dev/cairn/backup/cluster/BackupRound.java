package dev.cairn.backup.cluster;

import dev.cairn.base.env.Env;
import dev.cairn.base.env.Interrupts;
import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.ErrorCode;
import dev.cairn.client.internal.ClusterConnection;
import dev.cairn.rpc.channel.Deadline;
import dev.cairn.rpc.placement.PdClient;
import io.grpc.Context;
import io.grpc.StatusRuntimeException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import kvproto.backup.BackupGrpc;
import kvproto.backup.BackupRequest;
import kvproto.metapb.Store;
import org.jspecify.annotations.Nullable;

/// Sends one backup request to all stores in parallel. Closing it cancels the calls that still run.
final class BackupRound implements AutoCloseable {
  private static final Duration POLL_INTERVAL = Duration.ofMillis(10);

  /// A store reports progress far more often, unless its disk or the storage hangs.
  private static final Duration SILENCE_MAX = Duration.ofSeconds(90);

  private final ClusterConnection cluster;
  private final Env env;
  private final BackupState state;
  private final List<StoreCall> calls = new ArrayList<>();

  BackupRound(ClusterConnection cluster, Env env, BackupState state) {
    this.cluster = cluster;
    this.env = env;
    this.state = state;
  }

  /// Returns when all calls have ended. Throws [CairnException] at the first fatal error.
  ///
  /// @param whileWaiting runs repeatedly, at least once
  void run(BackupRequest request, Runnable whileWaiting) {
    for (var store : stores()) {
      var call = new StoreCall(store.getId(), store.getAddress());
      calls.add(call);
      env.loops().spawn("backup-store-" + store.getId(), () -> call.run(request));
    }
    boolean running;
    do {
      sleep(POLL_INTERVAL);
      running = false;
      for (var call : calls) {
        running |= call.poll();
      }
      whileWaiting.run();
    } while (running);
  }

  private List<Store> stores() {
    try {
      return PdClient.await(cluster.pd().stores(false));
    } catch (CairnException e) {
      if (e.code() != ErrorCode.PD_UNREACHABLE) {
        throw e;
      }
      state.retryBecause(String.valueOf(e.getMessage()));
      return List.of();
    }
  }

  static void sleep(Duration time) {
    Interrupts.sleep(time, "the backup was interrupted");
  }

  @Override
  public void close() {
    calls.forEach(call -> call.context.close());
  }

  private final class StoreCall {
    private final String name;
    private final String address;
    private final Context.CancellableContext context = Context.ROOT.withCancellation();
    private volatile Deadline silentUntil = Deadline.in(SILENCE_MAX, env.clock());
    private volatile @Nullable CairnException failure;
    private volatile boolean ended;

    StoreCall(long store, String address) {
      this.name = "store " + store + " at " + address;
      this.address = address;
    }

    void run(BackupRequest request) {
      try {
        context.run(() -> receive(request));
      } catch (StatusRuntimeException e) {
        onStatus(e);
      } catch (CairnException e) {
        failure = e;
      } finally {
        ended = true;
      }
    }

    private void receive(BackupRequest request) {
      var responses =
          BackupGrpc.newBlockingStub(cluster.channels().channel(address)).backup(request);
      while (responses.hasNext()) {
        state.accept(name, responses.next());
        silentUntil = Deadline.in(SILENCE_MAX, env.clock());
      }
    }

    private void onStatus(StatusRuntimeException e) {
      switch (e.getStatus().getCode()) {
        case UNAVAILABLE, CANCELLED, DEADLINE_EXCEEDED, RESOURCE_EXHAUSTED, UNKNOWN, INTERNAL -> {
          state.retryBecause(
              name
                  + (silentUntil.expired()
                      ? " stopped responding"
                      : " is unavailable: " + e.getMessage()));
          cluster.channels().retryNow(address);
        }

        default ->
            failure = new CairnException(ErrorCode.REQUEST_FAILED, name + ": " + e.getMessage(), e);
      }
    }

    /// Returns whether the call still runs, or throws its fatal error.
    boolean poll() {
      boolean running = !ended;
      var failed = failure;
      if (failed != null) {
        throw failed;
      }
      if (running && silentUntil.expired()) {
        context.close();
      }
      return running;
    }
  }
}
