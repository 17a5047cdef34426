package dev.cairn.testkit.cluster;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.cairn.backup.format.BackupRecord;
import dev.cairn.backup.format.FlushManifest;
import dev.cairn.backup.format.JsonFile;
import dev.cairn.backup.format.LogHeader;
import dev.cairn.backup.format.RecordFile;
import dev.cairn.backup.log.LogBackupLimits;
import dev.cairn.backup.log.LogBackupWorker;
import dev.cairn.backup.log.LogReport;
import dev.cairn.backup.log.LogTask;
import dev.cairn.backup.log.LogTaskGateway;
import dev.cairn.backup.storage.ExternalStorage;
import dev.cairn.backup.storage.MemoryStorage;
import dev.cairn.backup.storage.StorageConfig;
import dev.cairn.backup.storage.StorageException;
import dev.cairn.base.env.SystemEnv;
import dev.cairn.base.history.BreakGateway;
import dev.cairn.base.history.HistoryBreak;
import dev.cairn.engine.replicated.RawFormat;
import dev.cairn.mvcc.read.ConcurrencyManager;
import dev.cairn.store.Store;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;

/// A log backup worker with a scripted PD and a storage whose manifest writes can be held or
/// failed. It flushes only when forced to.
final class LogBackupFixture implements LogTaskGateway, BreakGateway, ExternalStorage {
  static final long START_TS = 100;

  final MemoryStorage objects = new MemoryStorage();
  final List<LogReport> reports = new CopyOnWriteArrayList<>();
  final List<Throwable> failures = new CopyOnWriteArrayList<>();
  final AtomicInteger manifestWrites = new AtomicInteger();
  final AtomicLong tso = new AtomicLong(1000);
  final Map<Long, HistoryBreak> breaks = new ConcurrentHashMap<>();
  final LogBackupWorker worker;
  final AtomicInteger scanWrites = new AtomicInteger();
  volatile Optional<LogTask> task = Optional.of(task(false));
  volatile LogBackupLimits limits = new LogBackupLimits(1 << 20, Duration.ofMinutes(1), true);
  volatile CompletableFuture<Void> gate = CompletableFuture.completedFuture(null);
  volatile CompletableFuture<Void> scanGate = CompletableFuture.completedFuture(null);
  volatile Runnable duringScan = () -> {};
  volatile Runnable duringOpen = () -> {};
  volatile boolean storageFails;
  volatile boolean tsoFails;
  volatile boolean listFails;

  LogBackupFixture(Store store) {
    JsonFile.write(objects, LogHeader.NAME, new LogHeader(1, RawFormat.V1, "task", START_TS, 0));
    worker =
        new LogBackupWorker(
            new LogBackupWorker.Dependencies(
                store,
                new ConcurrencyManager(),
                RawFormat.V1,
                this,
                _ -> this,
                SystemEnv.create(),
                () -> limits,
                failures::add));
  }

  static LogTask task(boolean paused) {
    return new LogTask(
        "task", new StorageConfig("/backup", ""), START_TS, START_TS, paused, Duration.ofDays(1));
  }

  List<FlushManifest> flushes() {
    return objects.list(FlushManifest.DIRECTORY).stream()
        .map(name -> JsonFile.read(objects, name, FlushManifest.class))
        .toList();
  }

  /// The raw records of all durable flushes, as `key=value`.
  List<String> rawRecords() {
    var found = new ArrayList<String>();
    for (var flush : flushes()) {
      for (var file : flush.files()) {
        for (var batch : RecordFile.read(objects, file)) {
          for (var record : batch.records()) {
            if (record instanceof BackupRecord.Raw(_, var key, var value)) {
              found.add(
                  new String(key.bytes(), UTF_8)
                      + "="
                      + (value == null ? "deleted" : new String(value, UTF_8)));
            }
          }
        }
      }
    }
    return found;
  }

  @Override
  public CompletableFuture<Optional<LogTask>> heartbeat(LogReport report) {
    reports.add(report);
    if (report.fatal()) {
      task = Optional.of(task(true));
    }
    return CompletableFuture.completedFuture(task);
  }

  @Override
  public CompletableFuture<Long> timestamp() {
    return tsoFails
        ? CompletableFuture.failedFuture(new IllegalStateException("PD is down"))
        : CompletableFuture.completedFuture(tso.incrementAndGet());
  }

  @Override
  public CompletableFuture<?> report(HistoryBreak change, Stage stage) {
    switch (stage) {
      case OPEN -> {
        breaks.putIfAbsent(change.id(), change);
        duringOpen.run();
      }
      case ENDED ->
          breaks.put(
              change.id(), change.endedAt(tso.incrementAndGet(), HistoryBreak.Ending.REPORTED));
      case CANCELLED -> breaks.remove(change.id());
    }
    return CompletableFuture.completedFuture(null);
  }

  @Override
  public CompletableFuture<List<HistoryBreak>> after(long timestamp) {
    return CompletableFuture.completedFuture(
        breaks.values().stream().filter(one -> one.isAfter(timestamp)).toList());
  }

  @Override
  public CompletableFuture<List<HistoryBreak>> breaksAfter(long timestamp) {
    return after(timestamp);
  }

  @Override
  public void write(String name, byte[] data) {
    if (name.startsWith(FlushManifest.DIRECTORY)) {
      // Read first, so that a test can replace the gate once it has seen the count.
      var current = gate;
      manifestWrites.incrementAndGet();
      current.join();
      if (storageFails) {
        throw new StorageException("the storage is full");
      }
    } else if (Thread.currentThread().getName().contains("backup-scan")) {
      scanWrites.incrementAndGet();
      scanGate.join();
      duringScan.run();
    }
    objects.write(name, data);
  }

  @Override
  public byte[] read(String name) {
    return objects.read(name);
  }

  @Override
  public List<String> list(String directory) {
    if (listFails) {
      throw new StorageException("access is denied");
    }
    return objects.list(directory);
  }

  @Override
  public void delete(String name) {
    objects.delete(name);
  }

  @Override
  public String location() {
    return "/backup";
  }

  @Override
  public void close() {}
}
