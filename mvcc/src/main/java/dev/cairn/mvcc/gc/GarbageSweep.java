package dev.cairn.mvcc.gc;

import dev.cairn.base.env.Loop;
import dev.cairn.base.format.FormatGate;
import dev.cairn.base.format.FormatLevel;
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
/// A round scans every Region that this store leads, one [Piece] at a time, and pauses after each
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
public final class GarbageSweep implements AutoCloseable {
  private static final Logger log = LoggerFactory.getLogger(GarbageSweep.class);
  private static final Duration REST = Duration.ofMillis(50);

  /// The cost of starting a batch, counted in records.
  private static final int PLACE_RECORDS = 32;

  private final Parts parts;
  private final ArrayDeque<Place> ahead = new ArrayDeque<>();
  private final AtomicLong reclaimed = new AtomicLong();
  private volatile GcSafePoints safePoints = GcSafePoints.NONE;
  private int recordsSinceRest;

  /// The runner's dependencies.
  ///
  /// @param led returns the Regions that this store currently leads
  /// @param interval between safe point requests to PD
  /// @param safePoints gets the safe points from PD
  /// @param loop owned and closed by the runner
  /// @param format decides whether deletions may carry the safe points
  public record Parts(
      Supplier<List<RegionView>> led,
      ReplicatedKv kv,
      Duration interval,
      Supplier<? extends CompletionStage<GcSafePoints>> safePoints,
      Loop loop,
      FormatGate format) {}

  public GarbageSweep(Parts parts) {
    this.parts = parts;
  }

  /// Schedules the first request to PD after one interval.
  public void start() {
    parts.loop().schedule(parts.interval(), this::ask);
  }

  /// The number of write records and values deleted since the start.
  public long reclaimed() {
    return reclaimed.get();
  }

  /// The cluster-wide safe point of the current or last round.
  public long safePoint() {
    return safePoints.clusterWide();
  }

  private void ask() {
    var _ =
        parts
            .safePoints()
            .get()
            .whenComplete((known, failure) ->
                parts
                    .loop()
                    .execute(() -> beginRound(failure == null ? known : GcSafePoints.NONE)));
  }

  private void beginRound(GcSafePoints known) {
    var merged = safePoints.merge(known);
    if (!merged.equals(safePoints)) {
      safePoints = merged;
      parts.led().get().forEach(view -> ahead.add(Place.of(view)));
    }
    goOn();
  }

  private void goOn() {
    var place = ahead.poll();
    if (place == null) {
      parts.loop().schedule(parts.interval(), this::ask);
    } else if (place.view().confirm() != null) {
      parts.loop().execute(this::goOn);
    } else {
      look(place);
    }
  }

  private void look(Place place) {
    Piece piece;
    try {
      piece = Piece.of(place, safePoints);
    } catch (RecordException unreadable) {
      log.atWarn()
          .addKeyValue("region", place.view().region().id())
          .setCause(unreadable)
          .log("corrupt write record; GC skips the rest of this region until it is repaired");
      rest();
      return;
    }
    recordsSinceRest += PLACE_RECORDS + piece.records();
    if (piece.deletions().isEmpty()) {
      finish(piece);
    } else if (place.isGranted()) {
      delete(place, piece);
    } else {
      parts
          .kv()
          .read(context(place), outcome -> parts.loop().execute(() -> granted(place, outcome)));
    }
  }

  private void granted(Place place, ReadOutcome outcome) {
    if (outcome instanceof ReadOutcome.Granted(var view)) {
      look(place.granted(view));
    } else {
      rest();
    }
  }

  private void delete(Place place, Piece piece) {
    if (place.view().confirm() != null) {
      rest();
      return;
    }
    parts
        .kv()
        .write(
            context(place).restingOn(place.view()),
            command(piece),
            outcome -> parts.loop().execute(() -> hear(piece, outcome)));
  }

  private WriteCommand command(Piece piece) {
    var deletions = new WriteCommand.Mutate(piece.deletions());
    return parts.format().allows(FormatLevel.LEVEL_2)
        ? new WriteCommand.CollectGarbage(safePoints, deletions)
        : deletions;
  }

  private static RegionContext context(Place place) {
    var region = place.view().region();
    return new RegionContext(region.id(), 0, 0, region.epoch(), 0, false);
  }

  private void hear(Piece piece, WriteOutcome outcome) {
    if (outcome instanceof WriteOutcome.Applied) {
      reclaimed.addAndGet(piece.deletions().size());
      finish(piece);
    } else {
      rest();
    }
  }

  /// Finishes the current Region before moving to the next.
  private void finish(Piece piece) {
    var rest = piece.rest();
    if (rest != null) {
      ahead.addFirst(rest);
    }
    if (recordsSinceRest >= Piece.RECORDS_MAX) {
      rest();
    } else {
      parts.loop().execute(this::goOn);
    }
  }

  private void rest() {
    recordsSinceRest = 0;
    parts.loop().schedule(REST, this::goOn);
  }

  @Override
  public void close() {
    parts.loop().close();
  }
}
