package dev.cairn.testkit.cluster;

import static dev.cairn.testkit.cluster.ClusterSetup.until;
import static org.assertj.core.api.Assertions.assertThat;

import dev.cairn.backup.cluster.RestoredPairs;
import dev.cairn.backup.format.BackupRecord;
import dev.cairn.backup.format.DestroyedRange;
import dev.cairn.backup.format.FileRef;
import dev.cairn.backup.format.LogEvents;
import dev.cairn.backup.format.RecordFile;
import dev.cairn.backup.log.FlushResult;
import dev.cairn.backup.log.LogBackupLimits;
import dev.cairn.backup.log.RangeDeletionGuard;
import dev.cairn.backup.restore.LogBackupIndex;
import dev.cairn.backup.restore.LogInspection;
import dev.cairn.base.bytes.Key;
import dev.cairn.base.bytes.KeyRange;
import dev.cairn.base.env.Loop;
import dev.cairn.base.env.SystemEnv;
import dev.cairn.base.history.BreakGateway.Stage;
import dev.cairn.base.history.HistoryBreak;
import dev.cairn.base.history.HistoryBreak.Cause;
import dev.cairn.engine.ColumnFamily;
import dev.cairn.engine.replicated.Mutation;
import dev.cairn.engine.replicated.RawFormat;
import dev.cairn.engine.replicated.WriteCommand;
import dev.cairn.engine.replicated.WriteOutcome;
import dev.cairn.mvcc.history.BreakRecorder;
import dev.cairn.mvcc.history.BreakRecordingKv;
import dev.cairn.mvcc.record.PairClassifier;
import dev.cairn.mvcc.record.StoredKeys;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// The log backup of one store, and changes outside transactions.
final class LogBackupBreakTest extends StoreClusterFixture {
  private static final KeyRange RANGE = new KeyRange(Key.of("a"), Key.of("b"));

  private LogBackupFixture backup;
  private Loop loop;
  private RangeDeletionGuard guard;

  @BeforeEach
  void start() {
    until(() -> cluster.put(1, "before", "0") instanceof WriteOutcome.Applied);
    backup = new LogBackupFixture(cluster.store(1));
    var env = SystemEnv.create();
    loop = env.loops().open("breaks", backup.failures::add);
    var recorder = new BreakRecorder(backup, loop, env.random());
    guard =
        new RangeDeletionGuard(
            new BreakRecordingKv(cluster.store(1), recorder, new PairClassifier(RawFormat.V1)));
    guard.attach(backup.worker);
  }

  @Override
  @AfterEach
  void stop() {
    backup.gate.complete(null);
    backup.scanGate.complete(null);
    backup.worker.close();
    loop.close();
    super.stop();
    assertThat(backup.failures).isEmpty();
  }

  private static byte[] bytes(String text) {
    return Key.of(text).bytes();
  }

  private FlushResult flush() {
    return backup.worker.forceFlush().join().getFirst();
  }

  /// Returns the checkpoint in the storage.
  private long flushed() {
    assertThat(flush().error()).isEmpty();
    return LogBackupIndex.read(backup).checkpoint();
  }

  private CompletableFuture<WriteOutcome> deleteVersions() {
    var deletion = new Mutation.DeleteRange(ColumnFamily.WRITE, bytes("a"), bytes("b"));
    var outcome = new CompletableFuture<WriteOutcome>();
    guard.write(
        cluster.context(1, false), new WriteCommand.Mutate(List.of(deletion)), outcome::complete);
    return outcome;
  }

  /// Starts a deletion, and holds the flush after it just before its manifest is written.
  private CompletableFuture<WriteOutcome> deleteAndHoldSecondFlush() {
    flushed();
    int writes = backup.manifestWrites.get();
    var beforeDeletion = new CompletableFuture<Void>();
    backup.gate = beforeDeletion;
    var outcome = deleteVersions();
    until(() -> backup.manifestWrites.get() == writes + 1);
    backup.gate = new CompletableFuture<>();
    beforeDeletion.complete(null);
    until(() -> backup.manifestWrites.get() == writes + 2 || outcome.isDone());
    return outcome;
  }

  @Test
  void aDeletionOfVersionsIsAcknowledgedOnlyOnceItIsFlushed() {
    var outcome = deleteAndHoldSecondFlush();
    assertThat(outcome).isNotDone();

    backup.gate.complete(null);

    assertThat(outcome.join()).isInstanceOf(WriteOutcome.Applied.class);
    assertThat(backup.flushes().getLast().files()).anyMatch(FileRef::hasRangeDeletions);
    long afterDeletion = backup.tso.get();
    assertThat(flushed()).isGreaterThan(afterDeletion);
  }

  @Test
  void versionsAreNotDeletedWhileTheTaskIsPaused() {
    backup.task = Optional.of(LogBackupFixture.task(true));

    assertThat(deleteVersions().join())
        .isInstanceOfSatisfying(
            WriteOutcome.Refused.class,
            refused -> assertThat(refused.error().toString()).contains("ServerBusy", "paused"));
    assertThat(backup.breaks).isEmpty();

    backup.task = Optional.empty();
    assertThat(deleteVersions().join()).isInstanceOf(WriteOutcome.Applied.class);
    assertThat(backup.breaks.values()).singleElement().matches(one -> one.loggedBy() == 0);
  }

  @Test
  void aDeletionWhoseFlushFailsOnceDoesNotEndTheLog() {
    var outcome = deleteAndHoldSecondFlush();
    backup.storageFails = true;
    backup.gate.complete(null);
    assertThat(outcome.join().toString()).contains("Undetermined", "not in the log backup");

    backup.storageFails = false;

    long afterDeletion = backup.tso.get();
    until(() -> flush().success() && LogBackupIndex.read(backup).checkpoint() > afterDeletion);
  }

  @Test
  void aDeletionThatExceedsTheQuotaIsNotAcknowledgedAndEndsTheLog() {
    flushed();
    backup.limits = new LogBackupLimits(1, Duration.ofMinutes(1), true);

    assertThat(deleteVersions().join().toString()).contains("Undetermined");

    until(() -> !flush().success() && backup.task.orElseThrow().paused());
    assertThat(LogEvents.BREAKS.list(backup)).hasSize(1);
  }

  @Test
  void aDeletionIsRefusedIfItsRegionHasLostItsSubscriptionSinceTheFirstFlush() {
    flushed();
    backup.limits = new LogBackupLimits(1_000, Duration.ofSeconds(5), true);
    backup.scanGate = new CompletableFuture<>();
    backup.duringOpen = () -> cluster.put(1, "large", "x".repeat(2_000));

    assertThat(deleteVersions().join().toString()).contains("ServerBusy", "being scanned");

    backup.duringOpen = () -> {};
    backup.limits = new LogBackupLimits(1 << 20, Duration.ofMinutes(1), true);
    backup.scanGate.complete(null);
    assertThat(deleteVersions().join()).isEqualTo(WriteOutcome.Applied.INSTANCE);
    long afterDeletion = backup.tso.get();
    assertThat(flushed()).isGreaterThan(afterDeletion);
  }

  @Test
  void aDeletionOfAStoreThatDiedHoldsTheCheckpointAndThenEndsTheLog() {
    long before = flushed();
    var lost = HistoryBreak.open(1, Cause.RANGE_DELETION, RANGE, 0);
    var _ = backup.report(lost, Stage.OPEN);
    assertThat(flushed()).isEqualTo(before);

    var _ = backup.report(lost, Stage.ENDED);

    assertThat(flush().error()).contains("a range of keys was deleted", "take a full backup");
    until(() -> backup.task.orElseThrow().paused());
    // A PD that was recovered from older metadata knows of neither.
    backup.breaks.clear();
    backup.task = Optional.of(LogBackupFixture.task(false));
    until(() -> !flush().success() && backup.task.orElseThrow().paused());
    // Nor may the store be able to list the storage.
    backup.listFails = true;
    backup.task = Optional.of(LogBackupFixture.task(false));
    until(() -> flush().success());
    backup.listFails = false;
    assertThat(flushed()).isGreaterThan(before);
    var found = LogInspection.of(backup, LogBackupIndex.read(backup));
    assertThat(found.isIntact()).isFalse();
    assertThat(found.window().to()).isEqualTo(before);
    assertThat(found.window().describeBreak().orElseThrow())
        .contains("a range of keys was deleted");
  }

  @Test
  void aRangeThatAStoreDestroyedBeforeItDiedIsCopiedFromTheRecord() {
    flushed();
    var _ = backup.report(HistoryBreak.open(1, Cause.RANGE_DESTRUCTION, RANGE, 0), Stage.ENDED);
    long end = backup.breaks.get(1L).endTs();

    assertThat(flushed()).isGreaterThan(end);

    assertThat(LogEvents.DESTROYED.read(backup, end)).isEqualTo(new DestroyedRange(RANGE, end));
  }

  @Test
  void anImportDatedBeforeTheTaskIsFoundByALaterScan() {
    var key = StoredKeys.of(bytes("a"));
    var outcome = new CompletableFuture<WriteOutcome>();
    var pairs = RestoredPairs.ofVersion(key, bytes("1"), LogBackupFixture.START_TS - 50);
    guard.ingest(cluster.context(1, false), pairs, outcome::complete);
    assertThat(outcome.join()).isEqualTo(WriteOutcome.Applied.INSTANCE);

    flushed();

    assertThat(
            backup.flushes().stream()
                .flatMap(flush -> flush.files().stream())
                .flatMap(file -> RecordFile.read(backup, file).stream())
                .flatMap(batch -> batch.records().stream()))
        .anyMatch(
            record -> record instanceof BackupRecord.Version version && version.key().equals(key));
  }
}
