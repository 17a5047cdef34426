package dev.cairn.cli.backup;

import dev.cairn.backup.cluster.ProgressListener;
import dev.cairn.base.error.CairnException;
import dev.cairn.base.tso.Timestamps;
import dev.cairn.rpc.placement.JobLog;
import dev.cairn.rpc.placement.PdClient;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import kvproto.cairnpb.JobRecord;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Records a command's progress in the [JobLog]. A failure to do so does not affect the command.
/// Thread-safe.
final class RecordedJob implements ProgressListener, AutoCloseable {
  private static final Logger log = LoggerFactory.getLogger(RecordedJob.class);
  private static final long INTERVAL_SECONDS = 5;

  private final JobLog jobs;
  private final ProgressListener shown;
  private final long startTs;
  private final long startNanos = System.nanoTime();
  private final JobRecord.Builder job = JobRecord.newBuilder();
  private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();
  private long total;
  private long done;

  /// Passes all progress on to `shown`.
  RecordedJob(PdClient pd, String kind, String subject, ProgressListener shown) {
    this.jobs = new JobLog(pd);
    this.shown = shown;
    this.startTs = PdClient.await(pd.timestamp());
    job.setKind(kind).setSubject(subject).setStartUnixMs(Timestamps.physicalMillis(startTs));
  }

  @Override
  public synchronized void begin(String name, long totalUnits) {
    if (job.getPhase().isEmpty()) {
      var _ = timer.scheduleWithFixedDelay(this::save, 0, INTERVAL_SECONDS, TimeUnit.SECONDS);
    }
    job.setPhase(name);
    total = totalUnits;
    done = 0;
    shown.begin(name, totalUnits);
  }

  @Override
  public synchronized void advance(long units, long movedBytes) {
    done += units;
    shown.advance(units, movedBytes);
  }

  /// Without this call, [#close] records a failure.
  synchronized void succeeded() {
    job.setState(JobRecord.State.SUCCEEDED);
  }

  private synchronized JobRecord current() {
    if (timer.isTerminated() && job.getState() == JobRecord.State.RUNNING) {
      job.setState(JobRecord.State.FAILED);
    }
    return job.setElapsedMs(TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startNanos))
        .setPercent(Math.clamp(100 * done / Math.max(1, total), 0, 100))
        .build();
  }

  private void save() {
    try {
      jobs.put(startTs, current());
      jobs.trim();
    } catch (CairnException e) {
      log.atDebug().addKeyValue("reason", e.getMessage()).log("cannot record the job in PD");
    }
  }

  @Override
  public void close() {
    timer.close();
    save();
  }
}
