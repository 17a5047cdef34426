package dev.cairn.testkit.cluster;

import static dev.cairn.testkit.cluster.ClusterSetup.growToThree;
import static dev.cairn.testkit.cluster.ClusterSetup.until;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.cairn.backup.cluster.RestoredPairs;
import dev.cairn.backup.format.BackupRecord;
import dev.cairn.backup.format.FileRef;
import dev.cairn.backup.format.FlushManifest;
import dev.cairn.backup.format.LogHeader;
import dev.cairn.backup.format.LogInventory;
import dev.cairn.backup.format.RecordBatch;
import dev.cairn.backup.format.RecordFile;
import dev.cairn.backup.log.FlushResult;
import dev.cairn.backup.log.LogBackupLimits;
import dev.cairn.backup.log.LogReport;
import dev.cairn.backup.log.RegionCheckpoint;
import dev.cairn.backup.restore.LogBackupIndex;
import dev.cairn.engine.ColumnFamily;
import dev.cairn.engine.replicated.Mutation;
import dev.cairn.engine.replicated.WriteCommand;
import dev.cairn.engine.replicated.WriteOutcome;
import dev.cairn.mvcc.record.Lock;
import dev.cairn.mvcc.record.StoredKeys;
import dev.cairn.mvcc.record.WriteRecord;
import dev.cairn.store.message.SplitOutcome;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// Tests the log backup worker, and above all its force flush, on a real store.
final class LogBackupTest extends StoreClusterFixture {
  private static final List<FlushResult> SUCCESS = List.of(new FlushResult("task", true, ""));

  private LogBackupFixture backup;

  @BeforeEach
  void start() {
    put("before", "0");
    backup = new LogBackupFixture(cluster.store(1));
  }

  @Override
  @AfterEach
  void stop() {
    backup.gate.complete(null);
    backup.scanGate.complete(null);
    backup.worker.close();
    super.stop();
    assertThat(backup.failures).isEmpty();
  }

  @Override
  void put(String key, String value) {
    until(() -> cluster.put(1, key, value) instanceof WriteOutcome.Applied);
  }

  private List<FlushResult> flush() {
    return backup.worker.forceFlush().join();
  }

  private static String errorOf(List<FlushResult> results) {
    assertThat(results).singleElement().matches(result -> !result.success());
    return results.getFirst().error();
  }

  /// Starts a flush and holds it just before its manifest is written.
  private CompletableFuture<List<FlushResult>> holdFlush() {
    int writes = backup.manifestWrites.get();
    backup.gate = new CompletableFuture<>();
    var held = backup.worker.forceFlush();
    until(() -> backup.manifestWrites.get() > writes);
    return held;
  }

  @Test
  void aFlushHasTheDataFromBeforeTheTaskAndEveryLaterChangeOnce() {
    assertThat(flush()).isEqualTo(SUCCESS);
    put("a", "1");
    cluster.write(
        1,
        new WriteCommand.CompareAndSwap(ColumnFamily.DEFAULT, bytes("a"), bytes("1"), bytes("2")));
    cluster.write(
        1,
        new WriteCommand.CompareAndSwap(ColumnFamily.DEFAULT, bytes("a"), bytes("1"), bytes("no")));
    cluster.write(
        1,
        new WriteCommand.Mutate(
            List.of(new Mutation.Delete(ColumnFamily.DEFAULT, bytes("before")))));
    long beforeFlush = backup.tso.get();

    assertThat(flush()).isEqualTo(SUCCESS);

    assertThat(backup.rawRecords()).containsExactly("before=0", "a=1", "a=2", "before=deleted");
    assertThat(backup.reports.getLast().checkpoints())
        .singleElement()
        .matches(checkpoint -> checkpoint.ts() > beforeFlush);
  }

  @Test
  void anIngestIsLoggedWithoutANewScan() {
    assertThat(flush()).isEqualTo(SUCCESS);
    var pairs = new ArrayList<Mutation.Put>();
    pairs.add(new Mutation.Put(ColumnFamily.DEFAULT, bytes("raw"), bytes("1")));
    for (var key : List.of("a", "b")) {
      pairs.addAll(RestoredPairs.ofVersion(StoredKeys.of(bytes(key)), new byte[300_000], 500));
    }
    var outcome = new CompletableFuture<WriteOutcome>();
    cluster.store(1).ingest(cluster.context(1, false), pairs, outcome::complete);
    assertThat(outcome.join()).isEqualTo(WriteOutcome.Applied.INSTANCE);

    assertThat(flush()).isEqualTo(SUCCESS);

    assertThat(backup.rawRecords()).containsExactly("before=0", "raw=1");
    assertThat(
            backup.flushes().stream()
                .flatMap(flush -> flush.files().stream())
                .flatMap(file -> RecordFile.read(backup.objects, file).stream())
                .flatMap(batch -> batch.records().stream()))
        .filteredOn(record ->
            record instanceof BackupRecord.Version version && version.value().length == 300_000)
        .hasSize(2);
  }

  @Test
  void callersDuringAFlushShareOneMoreFlushThatHasTheirWrites() {
    var first = holdFlush();
    put("late", "1");
    var callers = Stream.generate(backup.worker::forceFlush).limit(50).toList();
    until(() -> backup.worker.stats().waiters() == 51);
    assertThat(callers).noneMatch(CompletableFuture::isDone);

    backup.gate.complete(null);

    assertThat(first.join()).isEqualTo(SUCCESS);
    assertThat(callers).allSatisfy(caller -> assertThat(caller.join()).isEqualTo(SUCCESS));
    assertThat(backup.rawRecords()).contains("late=1");
    assertThat(backup.flushes()).hasSize(2);
  }

  @Test
  void aStorageErrorIsReportedAndTheRetryHasTheDataOnce() {
    assertThat(flush()).isEqualTo(SUCCESS);
    put("a", "1");
    backup.storageFails = true;
    assertThat(errorOf(flush())).contains("the storage is full");
    assertThat(backup.flushes()).hasSize(1);

    backup.storageFails = false;

    assertThat(flush()).isEqualTo(SUCCESS);
    assertThat(backup.rawRecords()).containsExactly("before=0", "a=1");
  }

  @Test
  void withoutTimestampsAFlushFailsAndLosesNothing() {
    assertThat(flush()).isEqualTo(SUCCESS);
    backup.tsoFails = true;
    put("a", "1");
    assertThat(errorOf(flush())).contains("PD is down");
    put("b", "2");

    backup.tsoFails = false;

    assertThat(flush()).isEqualTo(SUCCESS);
    assertThat(backup.rawRecords()).containsExactly("before=0", "a=1", "b=2");
  }

  @Test
  void aTimeoutSaysHowFarTheFlushCameAndDoesNotCancelIt() {
    var held = holdFlush();
    backup.limits = new LogBackupLimits(1 << 20, Duration.ofMillis(100), true);

    assertThat(errorOf(flush())).contains("timed out after 100ms", "writing to the storage");

    backup.gate.complete(null);
    assertThat(held.join()).isEqualTo(SUCCESS);
  }

  @Test
  void aCancelledCallerIsForgottenAndCausesNoFlush() {
    var held = holdFlush();
    var cancelled = backup.worker.forceFlush();
    until(() -> backup.worker.stats().waiters() == 2);

    cancelled.cancel(false);

    until(() -> backup.worker.stats().waiters() == 1);
    backup.gate.complete(null);
    assertThat(held.join()).isEqualTo(SUCCESS);
    until(() -> backup.worker.stats().waiters() == 0);
    assertThat(backup.manifestWrites).hasValue(1);
  }

  @Test
  void theNonBlockingSettingFailsOnlyDuringAFlush() {
    backup.limits = new LogBackupLimits(1 << 20, Duration.ofMinutes(1), false);
    var held = holdFlush();

    assertThat(errorOf(flush())).isEqualTo("task is flushing");

    backup.gate.complete(null);
    assertThat(held.join()).isEqualTo(SUCCESS);
  }

  @Test
  void stoppingTheTaskAnswersAllCallers() {
    backup.worker.start();
    var held = holdFlush();
    var queued = backup.worker.forceFlush();
    until(() -> backup.worker.stats().waiters() == 2);

    backup.task = Optional.empty();

    assertThat(errorOf(held.join())).contains("stopped");
    assertThat(errorOf(queued.join())).contains("stopped");
    assertThat(flush()).isEmpty();
  }

  @Test
  void aStorageWithoutTheHeaderPausesTheTaskUntilItIsResumed() {
    byte[] header = backup.objects.read(LogHeader.NAME);
    backup.objects.delete(LogHeader.NAME);

    assertThat(errorOf(flush())).containsAnyOf("all stores must share the storage", "paused");

    until(() -> backup.task.orElseThrow().paused());
    assertThat(backup.reports)
        .filteredOn(LogReport::fatal)
        .singleElement()
        .matches(report -> report.error().contains("all stores must share the storage"));
    assertThat(backup.objects.list("")).isEmpty();
    backup.objects.write(LogHeader.NAME, header);
    backup.task = Optional.of(LogBackupFixture.task(false));
    assertThat(flush()).isEqualTo(SUCCESS);
  }

  @Test
  void aFlushOfAPausedTaskSaysThatTheStoreIsIdle() {
    backup.task = Optional.of(LogBackupFixture.task(true));
    until(() -> !backup.worker.isRunning());

    assertThat(flush()).singleElement().matches(result -> !result.success() && result.idle());
  }

  @Test
  void aChangeBeyondTheQuotaIsCopiedByANewScan() {
    backup.limits = new LogBackupLimits(1000, Duration.ofMinutes(1), true);
    assertThat(flush()).isEqualTo(SUCCESS);
    var large = "x".repeat(2000);
    put("large", large);

    assertThat(flush()).isEqualTo(SUCCESS);

    assertThat(backup.rawRecords()).contains("large=" + large);
    assertThat(backup.flushes()).flatMap(FlushManifest::images).hasSize(2);
  }

  /// Stores long values one by one, as prewrites do, and commits them all in one entry.
  private void commitLongValues(int count, int valueBytes) {
    long startTs = backup.tso.incrementAndGet();
    var versions = new ArrayList<Mutation>();
    var keys = IntStream.range(0, count).mapToObj(i -> StoredKeys.of(bytes("k" + i))).toList();
    for (var key : keys) {
      var lock = Lock.of(Lock.Kind.PUT, key, startTs).build();
      write(
          List.of(
              new Mutation.Put(ColumnFamily.LOCK, key.bytes(), lock.encode()),
              new Mutation.Put(
                  ColumnFamily.DEFAULT, StoredKeys.version(key, startTs), new byte[valueBytes])));
    }
    long commitTs = backup.tso.incrementAndGet();
    byte[] record = WriteRecord.of(WriteRecord.Kind.PUT, startTs, null).encode();
    for (var key : keys) {
      versions.add(new Mutation.Put(ColumnFamily.WRITE, StoredKeys.version(key, commitTs), record));
      versions.add(new Mutation.Delete(ColumnFamily.LOCK, key.bytes()));
    }
    write(versions);
  }

  private void write(List<Mutation> mutations) {
    until(
        () -> cluster.write(1, new WriteCommand.Mutate(mutations)) instanceof WriteOutcome.Applied);
  }

  @Test
  void aLargeCommitSpansFilesAndItsRecordsKeepTheirPositions() {
    backup.limits = new LogBackupLimits(16 << 20, Duration.ofMinutes(1), true);
    assertThat(flush()).isEqualTo(SUCCESS);

    commitLongValues(7, 512 << 10);
    assertThat(flush()).isEqualTo(SUCCESS);

    var files = backup.flushes().getLast().files();
    assertThat(files).extracting(FileRef::records).containsExactly(2L, 2L, 2L, 1L);
    var batches = files.stream().flatMap(file -> RecordFile.read(backup, file).stream()).toList();
    var first = batches.getFirst().position();
    assertThat(batches)
        .extracting(RecordBatch::position)
        .containsExactly(first, first.plus(2), first.plus(4), first.plus(6));
  }

  @Test
  void aCommitBeyondTheQuotaIsScannedIntoSmallFiles() {
    assertThat(flush()).isEqualTo(SUCCESS);

    commitLongValues(7, 512 << 10);
    long committed = backup.tso.get();
    assertThat(flush()).isEqualTo(SUCCESS);

    assertThat(backup.flushes().stream().skip(1).flatMap(flush -> flush.files().stream()))
        .allMatch(file -> file.dataBytes() < 2 << 20)
        .flatMap(file -> RecordFile.read(backup, file))
        .flatMap(RecordBatch::records)
        .filteredOn(BackupRecord.Version.class::isInstance)
        .hasSize(7);
    assertThat(LogBackupIndex.read(backup).checkpoint()).isGreaterThan(committed);
    until(() -> backup.worker.stats().bufferedBytes() == 0);
  }

  @Test
  void theCheckpointAdvancesAlthoughTheQuotaIsExceededDuringEveryScan() {
    backup.limits = new LogBackupLimits(1000, Duration.ofMinutes(1), true);
    assertThat(flush()).isEqualTo(SUCCESS);
    var large = "x".repeat(2000);
    backup.duringScan = () -> put("later", large);

    put("first", large);
    long written = backup.tso.get();

    until(() -> LogBackupIndex.read(backup).checkpoint() > written);
    assertThat(backup.rawRecords()).contains("first=" + large);
    backup.duringScan = () -> {};
    assertThat(flush()).isEqualTo(SUCCESS);
    assertThat(backup.rawRecords()).contains("later=" + large);
  }

  @Test
  void theCheckpointOfAScanStaysBehindAnOpenTransaction() {
    backup.limits = new LogBackupLimits(1000, Duration.ofMinutes(1), true);
    assertThat(flush()).isEqualTo(SUCCESS);
    var key = StoredKeys.of(bytes("z"));
    long startTs = backup.tso.incrementAndGet();
    var lock = Lock.of(Lock.Kind.DELETE, key, startTs).build();
    write(List.of(new Mutation.Put(ColumnFamily.LOCK, key.bytes(), lock.encode())));
    backup.duringScan = () -> put("later", "x".repeat(2000));

    backup.duringScan.run();

    until(() -> backup.flushes().size() > 2);
    assertThat(LogBackupIndex.read(backup).checkpoint()).isEqualTo(startTs);
    backup.duringScan = () -> {};
  }

  @Test
  void aLockHoldsBackTheCheckpointOfItsRegionOnly() {
    var key = StoredKeys.of(bytes("z"));
    var lock = Lock.of(Lock.Kind.DELETE, key, 500).build();
    cluster.write(
        1,
        new WriteCommand.Mutate(
            List.of(new Mutation.Put(ColumnFamily.LOCK, key.bytes(), lock.encode()))));
    assertThat(flush()).isEqualTo(SUCCESS);
    var parts = ((SplitOutcome.Done) cluster.split(1, "m")).regions();

    until(() -> flush().equals(SUCCESS) && backup.worker.checkpoints().size() == 2);

    assertThat(backup.worker.checkpoints())
        .extracting(RegionCheckpoint::region)
        .containsExactlyInAnyOrderElementsOf(parts);
    assertThat(backup.flushes().getLast().checkpoints())
        .satisfiesExactly(
            left -> assertThat(left.ts()).isGreaterThan(1000),
            right -> assertThat(right.ts()).isEqualTo(500));
  }

  /// Starts a force flush and holds the initial scan that it waits for.
  private CompletableFuture<List<FlushResult>> holdScan() {
    backup.scanGate = new CompletableFuture<>();
    var held = backup.worker.forceFlush();
    until(() -> backup.scanWrites.get() == 1);
    return held;
  }

  @Test
  void aFlushFailsIfARegionLeavesBeforeItsScanHasFinished() throws IOException {
    growToThree(cluster);
    var held = holdScan();

    until(() -> {
      cluster.requestLeaderTransfer(2);
      return cluster.leaderStore().orElse(0) == 2;
    });

    assertThat(errorOf(held.join())).contains("its new leader");
  }

  @Test
  void aStoreReportsItsTestWriteWhileItsFirstScanStillRuns() {
    backup.worker.start();
    var _ = holdScan();

    until(() -> backup.reports.getLast().writing());
    assertThat(backup.reports.getFirst().writing()).isFalse();
    assertThat(backup.objects.list(LogInventory.DIRECTORY)).hasSize(1);
    assertThat(backup.flushes()).isEmpty();
  }

  @Test
  void aFlushThatHangsIsReported() {
    backup.worker.start();
    var _ = holdFlush();
    backup.limits = new LogBackupLimits(1 << 20, Duration.ofMillis(1), true);

    until(() -> backup.reports.getLast().blocker().contains("writing to the storage"));
  }

  @Test
  void changesThatWaitForAScanCauseNoFlush() {
    backup.limits = new LogBackupLimits(4000, Duration.ofMinutes(1), true);
    var held = holdScan();
    put("a", "x".repeat(2000));
    long ticks = backup.tso.get();
    until(() -> backup.tso.get() >= ticks + 4);

    assertThat(backup.manifestWrites).hasValue(0);

    backup.scanGate.complete(null);
    assertThat(held.join()).isEqualTo(SUCCESS);
  }

  private static byte[] bytes(String text) {
    return text.getBytes(UTF_8);
  }
}
