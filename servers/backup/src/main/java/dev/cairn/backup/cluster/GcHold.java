package dev.cairn.backup.cluster;

import dev.cairn.base.env.Clock;
import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.ErrorCode;
import dev.cairn.rpc.channel.Deadline;
import dev.cairn.rpc.placement.PdCall;
import dev.cairn.rpc.placement.PdClient;
import dev.cairn.rpc.placement.PdRefusedException;
import dev.cairn.rpc.placement.PdRetries;
import java.time.Duration;
import kvproto.pdpb.DeleteGlobalGCBarrierRequest;
import kvproto.pdpb.DeleteGlobalGCBarrierResponse;
import kvproto.pdpb.PDGrpc;
import kvproto.pdpb.SetGlobalGCBarrierRequest;
import kvproto.pdpb.SetGlobalGCBarrierResponse;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Holds back GC in all keyspaces at a backup's timestamp, with a global GC barrier that expires if
/// the command dies. For one thread.
final class GcHold {
  private static final Logger log = LoggerFactory.getLogger(GcHold.class);

  /// Also how long a backup that failed is sure to be resumable.
  private static final Duration TTL = Duration.ofMinutes(30);

  private static final Duration RENEW_INTERVAL = Duration.ofMinutes(1);

  private final PdClient pd;
  private final PdRetries retries;
  private final Clock clock;
  private final long run;
  private final long backupTs;
  private Deadline nextRenewal;

  GcHold(PdClient pd, PdRetries retries, Clock clock, long run, long backupTs) {
    this.pd = pd;
    this.retries = retries;
    this.clock = clock;
    this.run = run;
    this.backupTs = backupTs;
    this.nextRenewal = Deadline.in(RENEW_INTERVAL, clock);
  }

  /// Throws [CairnException] if GC has passed the timestamp.
  void acquire(String location) {
    try {
      setBarrier();
    } catch (PdRefusedException e) {
      throw new CairnException(
          ErrorCode.REQUEST_FAILED,
          run == backupTs
              ? "cannot hold back GC for the backup: " + e.reason()
              : "cannot resume the backup in %s, because GC has passed its timestamp (%s); delete it or use another location"
                  .formatted(location, e.reason()),
          e);
    }
  }

  /// A failure is only logged: the stores refuse to read once GC has passed the timestamp.
  void renewIfDue() {
    if (nextRenewal.expired()) {
      try {
        setBarrier();
      } catch (CairnException e) {
        warn("renew", e.getMessage());
      }
      nextRenewal = Deadline.in(RENEW_INTERVAL, clock);
    }
  }

  void release() {
    releaseOf(run);
  }

  /// Removes the barrier of a run. After a failure it expires by itself.
  void releaseOf(long owner) {
    var request = DeleteGlobalGCBarrierRequest.newBuilder().setBarrierId(id(owner));
    try {
      call(
          new PdCall<>(
              PDGrpc.getDeleteGlobalGCBarrierMethod(),
              header -> request.setHeader(header).build(),
              DeleteGlobalGCBarrierResponse::getHeader));
    } catch (CairnException e) {
      warn("remove", e.getMessage());
    }
  }

  private void setBarrier() {
    var request =
        SetGlobalGCBarrierRequest.newBuilder()
            .setBarrierId(id(run))
            .setBarrierTs(backupTs)
            .setTtlSeconds(TTL.toSeconds());
    call(
        new PdCall<>(
            PDGrpc.getSetGlobalGCBarrierMethod(),
            header -> request.setHeader(header).build(),
            SetGlobalGCBarrierResponse::getHeader));
  }

  private void call(PdCall<?, ?> call) {
    var _ = PdClient.await(pd.call(call, retries));
  }

  private static void warn(String action, @Nullable String reason) {
    log.atWarn()
        .addKeyValue("action", action)
        .addKeyValue("reason", reason)
        .log("cannot update the GC barrier of the backup");
  }

  private static String id(long run) {
    return "full-backup-" + Long.toUnsignedString(run);
  }
}
