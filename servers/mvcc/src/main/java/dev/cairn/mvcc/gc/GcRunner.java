package dev.cairn.mvcc.gc;

import dev.cairn.base.bytes.KeyRange;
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
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.IntSupplier;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Runs MVCC GC: deletes obsolete versions whenever PD's safe point advances.
///
/// A round scans the ranges that [GarbageIndex] reports in the Regions that this store leads, one
/// [GcBatch] at a time, with pauses. A Region that is busy, has split or has moved is left to the
/// next round. A round of a large store can take hours, so it fetches new safe points on its way,
/// and then visits the [FrequentKeys] before it goes on.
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
/// **Only the order within a key matters.** Any write may be rejected while a later one is applied.
/// So several batches are in flight, but a key is resumed only after all of them have been applied.
///
/// Runs on its loop, except [#start], [#close] and the getters.
public final class GcRunner implements AutoCloseable {
  private static final Logger log = LoggerFactory.getLogger(GcRunner.class);
  private static final Duration PAUSE = Duration.ofMillis(50);

  /// The cost of starting a batch, counted in records.
  private static final int BATCH_COST_RECORDS = 32;

  /// A deleted record counts this many times less towards a pause, so that GC keeps up with writes.
  private static final int DELETED_COST_DIVISOR = 4;

  static final int WRITES_IN_FLIGHT_MAX = 4;

  private final Dependencies dependencies;
  private final IntSupplier batchesPerPause;
  private final ArrayDeque<GcCursor> pending = new ArrayDeque<>();
  private final AtomicLong reclaimed = new AtomicLong();
  private final AtomicLong scanned = new AtomicLong();
  private final AtomicLong regionsVisited = new AtomicLong();
  private volatile GcSafePoints safePoints = GcSafePoints.NONE;
  private GcSafePoints roundStartSafePoints = GcSafePoints.NONE;
  private Duration pausedSinceFetch = Duration.ZERO;
  private int recordsUntilPause = GcBatch.RECORDS_MAX;
  private int writesInFlight;
  private boolean waitsForWrite;

  /// The runner's dependencies.
  ///
  /// @param leaderViews returns the Regions that this store currently leads
  /// @param index notified of every write record that enters the engine
  /// @param interval between safe point requests to PD
  /// @param safePoints gets the safe points from PD
  /// @param loop owned and closed by the runner
  /// @param format decides whether deletions may carry the safe points
  public record Dependencies(
      Supplier<List<RegionView>> leaderViews,
      ReplicatedKv kv,
      GarbageIndex index,
      Duration interval,
      Supplier<? extends CompletionStage<GcSafePoints>> safePoints,
      Loop loop,
      FormatGate format) {}

  /// @param batchesPerPause how fast to scan at the moment; at least 1
  public GcRunner(Dependencies dependencies, IntSupplier batchesPerPause) {
    this.batchesPerPause = batchesPerPause;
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

  /// The number of write records read since the start.
  public long scanned() {
    return scanned.get();
  }

  /// The number of Regions in all rounds since the start.
  public long regionsVisited() {
    return regionsVisited.get();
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
                    .execute(() -> onSafePoints(failure == null ? fetched : GcSafePoints.NONE)));
  }

  private void onSafePoints(GcSafePoints fetched) {
    pausedSinceFetch = Duration.ZERO;
    var merged = safePoints.merge(fetched);
    safePoints = merged;
    dependencies.index().separateFrequentKeys();
    if (!pending.isEmpty()) {
      dependencies.leaderViews().get().forEach(this::visitFrequentKeysFirst);
    } else if (!merged.equals(roundStartSafePoints)) {
      roundStartSafePoints = merged;
      var views = dependencies.leaderViews().get();
      views.forEach(view -> pending.add(GcCursor.of(view)));
      regionsVisited.addAndGet(views.size());
    }
    runNextBatch();
  }

  private void visitFrequentKeysFirst(RegionView view) {
    for (var key : dependencies.index().frequentKeys().in(view.region().range())) {
      pending.addFirst(GcCursor.ofKey(view, key));
    }
  }

  private void runNextBatch() {
    var next = pending.peek();
    boolean needsAllApplied = next == null || next.keyState() != null;
    if (writesInFlight >= (needsAllApplied ? 1 : WRITES_IN_FLIGHT_MAX)) {
      waitsForWrite = true;
    } else if (next == null) {
      dependencies.loop().schedule(dependencies.interval(), this::fetchSafePoints);
    } else if (recordsUntilPause <= 0) {
      // The time for frequent keys does not count, or they could keep the round from advancing.
      if (next.coversRestOfRegion()) {
        pausedSinceFetch = pausedSinceFetch.plus(PAUSE);
      }
      pause();
    } else if (next.keyState() == null
        && pausedSinceFetch.compareTo(dependencies.interval()) >= 0) {
      fetchSafePoints();
    } else {
      scanBatch(pending.remove());
    }
  }

  private void scanBatch(GcCursor cursor) {
    var index = dependencies.index();
    var range = cursor.restOfKey();
    if (range == null) {
      range = index.beginScan(cursor.remaining(), safePoints);
    }
    if (range == null || cursor.view().confirm() != null) {
      dependencies.loop().execute(this::runNextBatch);
      return;
    }
    GcBatch batch;
    try {
      batch = GcBatch.scan(cursor, range, safePoints, index.spanRecords());
    } catch (CorruptDataException unreadable) {
      log.atWarn()
          .addKeyValue("region", cursor.view().region().id())
          .setCause(unreadable)
          .log("corrupt data file; GC skips the rest of this region until it is repaired");
      pause();
      return;
    }
    scanned.addAndGet(batch.records());
    int deleted = batch.records() - batch.kept();
    recordsUntilPause -= BATCH_COST_RECORDS + batch.kept() + deleted / DELETED_COST_DIVISOR;
    if (batch.deletions().isEmpty()) {
      finishBatch(batch);
    } else if (cursor.isConfirmed()) {
      delete(cursor, range, batch);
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

  private void delete(GcCursor cursor, KeyRange range, GcBatch batch) {
    if (cursor.view().confirm() != null) {
      pause();
      return;
    }
    writesInFlight++;
    dependencies
        .kv()
        .write(
            context(cursor).fencedBy(cursor.view()),
            command(batch),
            outcome ->
                dependencies.loop().execute(() -> onWriteOutcome(cursor, range, batch, outcome)));
    finishBatch(batch);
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

  private void onWriteOutcome(
      GcCursor cursor, KeyRange range, GcBatch batch, WriteOutcome outcome) {
    writesInFlight--;
    if (outcome instanceof WriteOutcome.Applied) {
      reclaimed.addAndGet(batch.deletions().size());
    } else {
      dependencies.index().markDue(range, 0);
      long region = cursor.view().region().id();
      pending.removeIf(rest ->
          rest.view().region().id() == region
              && rest.coversRestOfRegion() == cursor.coversRestOfRegion());
      recordsUntilPause = 0;
    }
    if (waitsForWrite) {
      waitsForWrite = false;
      runNextBatch();
    }
  }

  /// Updates the index as if the deletions were applied; a failed write undoes that. Finishes the
  /// current Region before moving to the next.
  private void finishBatch(GcBatch batch) {
    dependencies.index().finishScan(batch.spans());
    var next = batch.next();
    if (next != null) {
      pending.addFirst(next);
    }
    dependencies.loop().execute(this::runNextBatch);
  }

  private void pause() {
    recordsUntilPause = GcBatch.RECORDS_MAX * batchesPerPause.getAsInt();
    dependencies.loop().schedule(PAUSE, this::runNextBatch);
  }

  @Override
  public void close() {
    dependencies.loop().close();
  }
}
