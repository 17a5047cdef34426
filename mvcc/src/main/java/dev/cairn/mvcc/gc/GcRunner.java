package dev.cairn.mvcc.gc;

import dev.cairn.base.env.Loop;
import dev.cairn.base.format.FormatGate;
import dev.cairn.base.format.FormatLevel;
import dev.cairn.engine.CorruptDataException;
import dev.cairn.engine.replicated.GcSafePoints;
import dev.cairn.engine.replicated.ReadOutcome;
import dev.cairn.engine.replicated.RegionContext;
import dev.cairn.engine.replicated.RegionView;
import dev.cairn.engine.replicated.ReplicatedKv;
import dev.cairn.engine.replicated.WriteCommand;
import dev.cairn.engine.replicated.WriteOutcome;
import dev.cairn.mvcc.record.RecordException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Runs MVCC GC: deletes obsolete versions whenever PD's safe point advances.
///
/// A round scans every Region that this store leads, one [GcBatch] at a time, and pauses after each
/// full batch of records. A Region that is busy, has split or has moved is left to the next round.
///
/// **No latches are needed.** An obsolete record stays obsolete: either a newer record at or below
/// the safe point hides it, or it changes nothing. And every transaction that could commit below
/// the safe point is resolved before PD advances it. Only one command writes there again: a late
/// rollback that overlaps a commit at the same ts. If GC had deleted that commit, it reappears with
/// a GC fence that readers respect, and the next round deletes it.
///
/// **Deletions need a consistent read.** Only a peer that has applied everything can tell that a
/// delete record hides nothing. A Region with obsolete versions is therefore rescanned under a
/// confirmed read, and the deletions are rejected if the leader has changed since.
///
/// Runs on its loop, except [#start], [#close] and the getters.
public final class GcRunner implements AutoCloseable {
  private static final Logger log = LoggerFactory.getLogger(GcRunner.class);
  private static final Duration PAUSE = Duration.ofMillis(50);

  /// The cost of starting a batch, counted in records.
  private static final int BATCH_COST_RECORDS = 32;

  private final Dependencies dependencies;
  private final ArrayDeque<GcCursor> pending = new ArrayDeque<>();
  private final AtomicLong reclaimed = new AtomicLong();
  private volatile GcSafePoints safePoints = GcSafePoints.NONE;
  private int recordsSincePause;

  /// The runner's dependencies.
  ///
  /// @param leaderViews returns the Regions that this store currently leads
  /// @param interval between safe point requests to PD
  /// @param safePoints gets the safe points from PD
  /// @param loop owned and closed by the runner
  /// @param format decides whether deletions may carry the safe points
  public record Dependencies(
      Supplier<List<RegionView>> leaderViews,
      ReplicatedKv kv,
      Duration interval,
      Supplier<? extends CompletionStage<GcSafePoints>> safePoints,
      Loop loop,
      FormatGate format) {}

  public GcRunner(Dependencies dependencies) {
    this.dependencies = dependencies;
  }

  /// Schedules the first request to PD after one interval.
  public void start() {
    dependencies.loop().schedule(dependencies.interval(), this::fetchSafePoints);
  }

  /// The number of write records and values deleted since the start.
  public long reclaimed() {
    return reclaimed.get();
  }

  /// The cluster-wide safe point of the current or last round.
  public long safePoint() {
    return safePoints.clusterWide();
  }

  private void fetchSafePoints() {
    var _ =
        dependencies
            .safePoints()
            .get()
            .whenComplete((fetched, failure) ->
                dependencies
                    .loop()
                    .execute(() -> beginRound(failure == null ? fetched : GcSafePoints.NONE)));
  }

  private void beginRound(GcSafePoints fetched) {
    var merged = safePoints.merge(fetched);
    if (!merged.equals(safePoints)) {
      safePoints = merged;
      dependencies.leaderViews().get().forEach(view -> pending.add(GcCursor.of(view)));
    }
    runNextBatch();
  }

  private void runNextBatch() {
    var cursor = pending.poll();
    if (cursor == null) {
      dependencies.loop().schedule(dependencies.interval(), this::fetchSafePoints);
    } else if (cursor.view().confirm() != null) {
      dependencies.loop().execute(this::runNextBatch);
    } else {
      scanBatch(cursor);
    }
  }

  private void scanBatch(GcCursor cursor) {
    GcBatch batch;
    try {
      batch = GcBatch.scan(cursor, safePoints);
    } catch (RecordException | CorruptDataException unreadable) {
      log.atWarn()
          .addKeyValue("region", cursor.view().region().id())
          .setCause(unreadable)
          .log("corrupt write record; GC skips the rest of this region until it is repaired");
      pause();
      return;
    }
    recordsSincePause += BATCH_COST_RECORDS + batch.records();
    if (batch.deletions().isEmpty()) {
      finishBatch(batch);
    } else if (cursor.isConfirmed()) {
      delete(cursor, batch);
    } else {
      dependencies
          .kv()
          .read(
              context(cursor),
              outcome -> dependencies.loop().execute(() -> onReadOutcome(cursor, outcome)));
    }
  }

  private void onReadOutcome(GcCursor cursor, ReadOutcome outcome) {
    if (outcome instanceof ReadOutcome.Granted(var view)) {
      scanBatch(cursor.withConfirmedView(view));
    } else {
      pause();
    }
  }

  private void delete(GcCursor cursor, GcBatch batch) {
    if (cursor.view().confirm() != null) {
      pause();
      return;
    }
    dependencies
        .kv()
        .write(
            context(cursor).restingOn(cursor.view()),
            command(batch),
            outcome -> dependencies.loop().execute(() -> onWriteOutcome(batch, outcome)));
  }

  private WriteCommand command(GcBatch batch) {
    var deletions = new WriteCommand.Mutate(batch.deletions());
    return dependencies.format().allows(FormatLevel.LEVEL_2)
        ? new WriteCommand.CollectGarbage(safePoints, deletions)
        : deletions;
  }

  private static RegionContext context(GcCursor cursor) {
    var region = cursor.view().region();
    return new RegionContext(region.id(), 0, 0, region.epoch(), 0, false);
  }

  private void onWriteOutcome(GcBatch batch, WriteOutcome outcome) {
    if (outcome instanceof WriteOutcome.Applied) {
      reclaimed.addAndGet(batch.deletions().size());
      finishBatch(batch);
    } else {
      pause();
    }
  }

  /// Finishes the current Region before moving to the next.
  private void finishBatch(GcBatch batch) {
    var next = batch.next();
    if (next != null) {
      pending.addFirst(next);
    }
    if (recordsSincePause >= GcBatch.RECORDS_MAX) {
      pause();
    } else {
      dependencies.loop().execute(this::runNextBatch);
    }
  }

  private void pause() {
    recordsSincePause = 0;
    dependencies.loop().schedule(PAUSE, this::runNextBatch);
  }

  @Override
  public void close() {
    dependencies.loop().close();
  }
}
