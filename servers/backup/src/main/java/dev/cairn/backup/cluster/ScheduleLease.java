package dev.cairn.backup.cluster;

import dev.cairn.backup.storage.ExternalStorage;
import dev.cairn.backup.storage.OutageWait;
import dev.cairn.backup.storage.StrictStorage;
import dev.cairn.base.config.DurationText;
import dev.cairn.base.env.Clock;
import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.ErrorCode;
import dev.cairn.rpc.channel.Deadline;
import java.time.Duration;
import java.util.function.Function;
import kvproto.cairnpb.BackupRunGrant;
import kvproto.cairnpb.BackupRunReport;
import kvproto.cairnpb.BackupScheduleHeartbeatRequest;
import kvproto.cairnpb.BackupScheduleHeartbeatResponse;
import kvproto.cairnpb.BackupScheduleProgress;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// A store's lease on one run of the backup schedule, and its reports to PD.
///
/// Thread: [#renew] and [#end] on any; the rest on the run's, which may wait for others that call
/// [#check].
final class ScheduleLease {
  private static final Logger log = LoggerFactory.getLogger(ScheduleLease.class);
  private static final Duration RETRY_INTERVAL = Duration.ofSeconds(1);
  private static final int INCIDENTS_MAX = 20;

  /// A run that calls neither its storage nor PD for this long is taken to hang.
  private static final Duration IDLE_MAX = Duration.ofMinutes(15);

  private final long runId;
  private final Clock clock;
  private final Function<BackupScheduleHeartbeatRequest.Builder, BackupScheduleHeartbeatResponse>
      pd;
  private final BackupRunReport.Builder report = BackupRunReport.newBuilder();
  private volatile Deadline validUntil;
  private volatile Deadline idleUntil;

  /// The last report that the run has sent, for the thread that renews the lease.
  private volatile BackupRunReport sent;

  private volatile boolean ended;

  /// The run has lost its lease, or its store is stopping. It must end without another change.
  static final class LostException extends RuntimeException {
    private static final long serialVersionUID = 1;

    LostException(@Nullable Throwable cause) {
      super("the run of the backup schedule has lost its lease", cause);
    }
  }

  /// @param pd sends a heartbeat and blocks for the response
  ScheduleLease(
      BackupRunGrant grant,
      Clock clock,
      Function<BackupScheduleHeartbeatRequest.Builder, BackupScheduleHeartbeatResponse> pd) {
    this.runId = grant.getRunId();
    this.clock = clock;
    this.pd = pd;
    this.validUntil = Deadline.in(Duration.ZERO, clock);
    this.idleUntil = Deadline.in(IDLE_MAX, clock);
    this.sent = report.setProgress(grant.getProgress()).setPhase("start").build();
  }

  /// What the next report tells PD.
  BackupScheduleProgress.Builder progress() {
    return report.getProgressBuilder();
  }

  /// Notes damage that the run works around, for the next report.
  void incident(String message) {
    log.atWarn().addKeyValue("problem", message).log("the backup schedule has found a problem");
    if (report.getIncidentsCount() < INCIDENTS_MAX) {
      report.addIncidents(message);
    }
  }

  /// Stores the progress in PD, and returns the horizon of retention. It waits as long as PD is
  /// unreachable. When it returns, no later run has begun.
  long report(String phase) {
    return deliver(report.setPhase(phase).build()).getHorizonTs();
  }

  /// Ends the run in PD. `error` is empty if it has succeeded.
  void finish(String error) {
    var _ = deliver(report.setFinished(true).setError(error).build());
  }

  private BackupScheduleHeartbeatResponse deliver(BackupRunReport content) {
    sent = content;
    while (!ended) {
      recordActivity();
      try {
        var response = send(BackupScheduleHeartbeatRequest.newBuilder().setReport(content));
        if (response.getLeaseMs() > 0) {
          return response;
        }
      } catch (CairnException e) {
        if (ended || e.code() != ErrorCode.PD_UNREACHABLE) {
          end();
          throw new LostException(e);
        }
        BackupRound.sleep(RETRY_INTERVAL);
      }
    }
    throw new LostException(null);
  }

  private void recordActivity() {
    idleUntil = Deadline.in(IDLE_MAX, clock);
  }

  /// Returns whether the run still has the lease. A run that hangs is reported as failed instead,
  /// so that another store gets the next. Throws [CairnException] if PD does not answer.
  boolean renew() {
    if (!ended && idleUntil.expired()) {
      failAsHung();
    }
    return !ended && send(BackupScheduleHeartbeatRequest.newBuilder()).getLeaseMs() > 0;
  }

  private void failAsHung() {
    var failed = sent.toBuilder().setFinished(true);
    failed.setError(
        "%s: no progress for %s; check that the stores can reach the storage"
            .formatted(failed.getPhase(), DurationText.of(IDLE_MAX)));
    var _ = pd.apply(BackupScheduleHeartbeatRequest.newBuilder().setRunId(runId).setReport(failed));
    end();
    log.atWarn()
        .addKeyValue("reason", failed.getError())
        .log("a run of the backup schedule hangs; this store takes no other until it has ended");
  }

  /// The lease counts from before the request, and for half its length, so that a change that
  /// begins within it has time to end.
  private BackupScheduleHeartbeatResponse send(BackupScheduleHeartbeatRequest.Builder request) {
    long sentNanos = clock.monotonicNanos();
    var response = pd.apply(request.setRunId(runId));
    if (response.getLeaseMs() == 0) {
      end();
    }
    var length = Duration.ofMillis(response.getLeaseMs() / 2);
    validUntil = Deadline.in(length.minusNanos(clock.monotonicNanos() - sentNanos), clock);
    return response;
  }

  void end() {
    ended = true;
  }

  /// Throws [LostException] unless the run has the lease. It asks PD if that is in doubt.
  synchronized void check() {
    if (ended || validUntil.expired()) {
      var _ = deliver(report.build());
    }
  }

  /// Waits for S3. The lease is confirmed after each pause, so that no change is repeated without
  /// it.
  OutageWait outageWait() {
    return OutageWait.forJob(time -> {
      BackupRound.sleep(time);
      check();
    });
  }

  /// A view of `storage` whose calls show that the run does not hang.
  ExternalStorage watch(ExternalStorage storage) {
    return new ObservedStorage(storage, this::recordActivity, () -> {});
  }

  /// Like [#watch], but it changes `storage` only under the lease, and is a [StrictStorage].
  ExternalStorage guard(ExternalStorage storage) {
    return new StrictStorage(new ObservedStorage(storage, this::recordActivity, this::check));
  }
}
