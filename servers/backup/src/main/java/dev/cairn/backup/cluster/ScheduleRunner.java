package dev.cairn.backup.cluster;

import com.google.common.util.concurrent.Uninterruptibles;
import dev.cairn.backup.history.OtherHistoryException;
import dev.cairn.backup.history.StoreClaims;
import dev.cairn.base.env.Env;
import dev.cairn.base.error.CairnException;
import dev.cairn.client.internal.ClusterConnection;
import dev.cairn.rpc.placement.PdCall;
import dev.cairn.rpc.placement.PdClient;
import dev.cairn.rpc.placement.PdRefusedException;
import dev.cairn.rpc.placement.StoreToken;
import dev.cairn.rpc.tls.Tls;
import java.time.Duration;
import kvproto.cairnpb.BackupRunGrant;
import kvproto.cairnpb.BackupScheduleHeartbeatRequest;
import kvproto.cairnpb.BackupScheduleHeartbeatResponse;
import kvproto.cairnpb.BackupSchedulesGrpc;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Offers a store to PD for the runs of the backup schedule, and executes those that it is granted.
///
/// One thread sends the heartbeats, which renew the lease. Each run has another thread, which is
/// interrupted when the lease is lost. A run's failure is reported to PD and never stops the store.
public final class ScheduleRunner implements AutoCloseable {
  private static final Logger log = LoggerFactory.getLogger(ScheduleRunner.class);
  private static final Duration HEARTBEAT_INTERVAL = Duration.ofSeconds(2);
  private static final Duration CALL_TIMEOUT = Duration.ofSeconds(30);

  /// A run that hangs in its storage must not keep the store from stopping.
  private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(5);

  private final Dependencies dependencies;
  private final Thread heartbeats;
  private volatile @Nullable ActiveRun active;
  private volatile boolean closed;
  private String lastRefusal = "";

  /// What the store provides. It keeps `pd` and `tls` open until the runner is closed.
  ///
  /// @param token proves to PD that the store may have the schedule's credentials
  public record Dependencies(
      long storeId, PdClient pd, StoreToken token, StoreClaims claims, Tls tls, Env env) {}

  private record ActiveRun(ScheduleLease lease, Thread thread) {
    void cancel() {
      lease.end();
      thread.interrupt();
    }
  }

  public ScheduleRunner(Dependencies dependencies) {
    this.dependencies = dependencies;
    this.heartbeats = newThread("schedule", this::sendHeartbeats);
  }

  /// Starts the heartbeats.
  public void start() {
    heartbeats.start();
  }

  private Thread newThread(String name, Runnable task) {
    return Thread.ofPlatform()
        .name("store-" + dependencies.storeId() + "-backup-" + name)
        .daemon()
        .unstarted(task);
  }

  private void sendHeartbeats() {
    while (!closed) {
      try {
        BackupRound.sleep(HEARTBEAT_INTERVAL);
        heartbeat();
        lastRefusal = "";
      } catch (PdRefusedException e) {
        if (!e.reason().equals(lastRefusal)) {
          lastRefusal = e.reason();
          log.atWarn()
              .addKeyValue("reason", e.reason())
              .log("this store cannot run scheduled backups");
        }
      } catch (CairnException e) {
        log.atDebug().addKeyValue("reason", e.getMessage()).log("backup schedule heartbeat failed");
      }
    }
  }

  /// A store offers itself only after its last run has ended, so PD can then grant the next at
  /// once.
  private void heartbeat() {
    var run = active;
    if (run != null && run.thread().isAlive()) {
      if (!run.lease().renew()) {
        run.cancel();
      }
      return;
    }
    var response = send(BackupScheduleHeartbeatRequest.newBuilder());
    if (response.hasGrant()) {
      var grant = response.getGrant();
      var lease = new ScheduleLease(grant, dependencies.env().clock(), this::send);
      var thread = newThread("run", () -> execute(grant, lease));
      active = new ActiveRun(lease, thread);
      thread.start();
    }
  }

  private BackupScheduleHeartbeatResponse send(BackupScheduleHeartbeatRequest.Builder request) {
    var signed = dependencies.token().addTo(request.setStoreId(dependencies.storeId()).build());
    var call =
        new PdCall<>(
            BackupSchedulesGrpc.getBackupScheduleHeartbeatMethod(),
            header -> signed.toBuilder().setHeader(header).build(),
            BackupScheduleHeartbeatResponse::getHeader);
    return PdClient.await(dependencies.pd().call(call));
  }

  private void execute(BackupRunGrant grant, ScheduleLease lease) {
    try {
      lease.finish(attempt(grant, lease));
    } catch (ScheduleLease.LostException | CairnException e) {
      log.atInfo()
          .addKeyValue("reason", e.getMessage())
          .log("this store stops its run of the backup schedule; PD grants the next one");
    }
  }

  /// Returns why the run failed, or an empty string.
  private String attempt(BackupRunGrant grant, ScheduleLease lease) {
    try (var cluster = connect()) {
      return ScheduledRun.execute(cluster, dependencies.env(), grant, lease, dependencies.claims());
    } catch (ScheduleLease.LostException e) {
      throw e;
    } catch (CairnException | OtherHistoryException e) {
      return String.valueOf(e.getMessage());
    } catch (RuntimeException e) {
      log.atError().setCause(e).log("a run of the backup schedule failed; it is retried later");
      return "unexpected " + e.getClass().getSimpleName() + "; see the store's log";
    }
  }

  private ClusterConnection connect() {
    var endpoints =
        PdClient.await(dependencies.pd().members()).getMembersList().stream()
            .flatMap(member -> member.getClientUrlsList().stream())
            .toList();
    return ClusterConnection.connect(endpoints, CALL_TIMEOUT, 1, dependencies.tls());
  }

  /// Interrupts the run, which another store then continues.
  @Override
  public void close() {
    closed = true;
    heartbeats.interrupt();
    Uninterruptibles.joinUninterruptibly(heartbeats, CLOSE_TIMEOUT);
    var run = active;
    if (run != null) {
      run.cancel();
      Uninterruptibles.joinUninterruptibly(run.thread(), CLOSE_TIMEOUT);
    }
  }
}
