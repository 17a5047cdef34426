package dev.cairn.backup.full;

import dev.cairn.backup.br.BrFiles;
import dev.cairn.backup.format.RecordFile;
import dev.cairn.backup.storage.ExternalStorage;
import dev.cairn.backup.storage.OutageWait;
import dev.cairn.backup.storage.StreamingStorage;
import dev.cairn.base.env.Env;
import dev.cairn.base.env.Loop;
import dev.cairn.base.env.Loops;
import dev.cairn.engine.replicated.RawFormat;
import dev.cairn.mvcc.concurrency.MaxTsLimit;
import dev.cairn.mvcc.read.ConcurrencyManager;
import dev.cairn.store.Store;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Backs up the Regions that a store leads. Thread-safe.
///
/// A loop coordinates the jobs, and a small pool reads and writes. A pool thread holds one data
/// file at a time, so memory does not depend on the size of a Region. Without a rate limit, a
/// backup in Cairn's own format never waits for another thread.
public final class FullBackupWorker implements AutoCloseable {
  /// The most Regions that a store reads at once, over all jobs.
  public static final int THREADS = 4;

  /// A store gives the worker one of this many shares of its heap.
  public static final int HEAP_SHARES = 8;

  private static final int JOBS_MAX = 8;

  /// What the worker uses from its store.
  ///
  /// @param memoryBytes the heap for the files that are being written
  /// @param onFailure receives unexpected exceptions, such as those of a corrupt engine
  public record Dependencies(
      ConcurrencyManager locks,
      MaxTsLimit maxTsLimit,
      RawFormat format,
      Env env,
      long memoryBytes,
      Consumer<RuntimeException> onFailure,
      Consumer<Throwable> onFatal) {}

  private final Dependencies dependencies;
  private final Loop loop;
  private final Loops.Pool pool;
  private final Set<BackupJob> jobs = new HashSet<>();
  private boolean closed;

  public FullBackupWorker(Dependencies dependencies) {
    this.dependencies = dependencies;
    var loops = dependencies.env().loops();
    this.loop = loops.open("backup", dependencies.onFatal());
    this.pool = loops.pool("backup-scan", THREADS, JOBS_MAX * THREADS, dependencies.onFatal());
  }

  /// Starts a job for the parts of `spec`'s ranges that `store` leads now. Other parts get no
  /// outcome.
  ///
  /// @param storage opens the storage, on the pool; the job closes it
  /// @return an action that cancels the job, or null if the worker is busy or closed
  public @Nullable Runnable start(
      Store store,
      BackupSpec spec,
      Function<OutageWait, ExternalStorage> storage,
      BackupListener listener) {
    return submit(store, spec, wait -> segmentTarget(store, spec, storage.apply(wait)), listener);
  }

  private BackupJob.Target segmentTarget(Store store, BackupSpec spec, ExternalStorage storage) {
    return new BackupJob.Target(
        storage,
        (snapshot, throttle) -> {
          var prefix =
              "data/%d/%d-%016x"
                  .formatted(
                      store.id(),
                      snapshot.view().region().id(),
                      dependencies.env().random().nextLong());
          return new SegmentWriter(snapshot, spec, dependencies.format(), throttle)
              .write(storage, prefix, RecordFile.targetBytes(dependencies.memoryBytes()));
        });
  }

  /// Like [#start], but writes BR's format.
  public @Nullable Runnable export(
      Store store,
      BackupSpec spec,
      SstSpec sst,
      SstScratch scratch,
      Function<OutageWait, StreamingStorage> storage,
      BackupListener listener) {
    Function<OutageWait, BackupJob.Target> opener =
        wait -> {
          var files = new BrFiles(storage.apply(wait), sst.cipher(), dependencies.env().disk());
          var job = new SstExporter.Job(store.id(), spec, sst, scratch, files);
          return new BackupJob.Target(
              files.storage(),
              (snapshot, throttle) -> new SstExporter(job, snapshot, throttle).write());
        };
    return submit(store, spec, opener, listener);
  }

  private synchronized @Nullable Runnable submit(
      Store store,
      BackupSpec spec,
      Function<OutageWait, BackupJob.Target> opener,
      BackupListener listener) {
    jobs.removeIf(BackupJob::isFinished);
    if (closed || jobs.size() >= JOBS_MAX) {
      return null;
    }
    var job = new BackupJob(dependencies, loop, pool, store, spec, listener);
    jobs.add(job);
    loop.execute(() -> job.start(opener));
    return job::cancel;
  }

  /// Cancels all jobs and waits until they have released their snapshots.
  @Override
  public void close() {
    List<BackupJob> running;
    synchronized (this) {
      closed = true;
      running = List.copyOf(jobs);
    }
    running.forEach(BackupJob::cancel);
    pool.close();
    loop.close();
    running.forEach(BackupJob::closeStorage);
  }
}
