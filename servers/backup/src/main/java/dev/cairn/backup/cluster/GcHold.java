package dev.cairn.backup.cluster;

import dev.cairn.base.env.Clock;
import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.ErrorCode;
import dev.cairn.net.channel.Deadline;
import java.time.Duration;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Holds back GC in all keyspaces at a backup's timestamp, with a global GC barrier that expires if
/// the command dies. For one thread.
final class GcHold {
  private static final Logger LOG = LoggerFactory.getLogger(GcHold.class);

  /// Also how long a backup that failed is sure to be resumable.
  private static final Duration TTL = Duration.ofMinutes(30);

  private static final Duration RENEW_INTERVAL = Duration.ofMinutes(1);

  private final PdLeaderCalls pd;
  private final Clock clock;
  private final long run;
  private final long backupTs;
  private Deadline nextRenewal;

  GcHold(PdLeaderCalls pd, Clock clock, long run, long backupTs) {
    this.pd = pd;
    this.clock = clock;
    this.run = run;
    this.backupTs = backupTs;
    this.nextRenewal = Deadline.in(RENEW_INTERVAL, clock);
  }

  /// Throws [CairnException] if GC has passed the timestamp.
  void acquire(String location) {
    var refusal = pd.setGcBarrier(id(run), backupTs, TTL);
    if (refusal != null) {
      throw new CairnException(
          ErrorCode.REQUEST_FAILED,
          run == backupTs
              ? "cannot hold back GC for the backup: " + refusal
              : "cannot resume the backup in %s, because GC has passed its timestamp (%s); delete it or use another location"
                  .formatted(location, refusal));
    }
  }

  /// A failure is only logged: the stores refuse to read once GC has passed the timestamp.
  void renewIfDue() {
    if (nextRenewal.expired()) {
      try {
        var refusal = pd.setGcBarrier(id(run), backupTs, TTL);
        if (refusal != null) {
          warn("renew", refusal);
        }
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
    try {
      pd.deleteGcBarrier(id(owner));
    } catch (CairnException e) {
      warn("remove", e.getMessage());
    }
  }

  private static void warn(String action, @Nullable String reason) {
    LOG.atWarn()
        .addKeyValue("action", action)
        .addKeyValue("reason", reason)
        .log("cannot update the GC barrier of the backup");
  }

  private static String id(long run) {
    return "full-backup-" + Long.toUnsignedString(run);
  }
}
