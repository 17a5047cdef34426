package dev.cairn.server.ttl;

import dev.cairn.base.env.Clock;
import dev.cairn.base.env.Loop;
import dev.cairn.base.tso.Timestamps;
import dev.cairn.engine.CorruptDataException;
import dev.cairn.engine.replicated.RawFormat;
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
import java.util.function.Supplier;

/// Deletes expired raw pairs in the background to reclaim their space.
///
/// A round scans all Regions led by this store in [TtlScanBatch]s, and pauses after each batch's
/// worth of pairs to limit the effect on clients. Expired keys are proposed as one
/// [WriteCommand.DeleteExpired], which checks the expiry again on apply: a pair overwritten
/// meanwhile stays, and all replicas delete the same keys. So the scan need not confirm leadership
/// and may read stale data.
///
/// A pair is deleted only if it has expired by PD's time too, so a store whose clock jumps forward
/// destroys nothing early. A round is skipped while PD is unavailable.
///
/// Clients never see an expired pair, deleted or not. A range that a round skips because its Region
/// was busy, split or moved is left to the next round.
///
/// Runs on its loop, except [#start], [#close] and [#reclaimed].
public final class TtlChecker implements AutoCloseable {
  private static final Duration PAUSE = Duration.ofMillis(50);
  private static final long MILLIS_PER_SECOND = 1_000;

  /// The cost of opening a cursor, counted in pairs.
  private static final int SEEK_COST_PAIRS = 16;

  private final RawFormat format;
  private final Duration interval;
  private final Supplier<List<RegionView>> leaderRegions;
  private final ReplicatedKv kv;
  private final Clock clock;
  private final Supplier<? extends CompletionStage<Long>> timestamps;
  private final Loop loop;
  private final ArrayDeque<TtlScanCursor> pending = new ArrayDeque<>();
  private final AtomicLong reclaimed = new AtomicLong();
  private long pdMillis;
  private int pairsSincePause;
  private long bytesSincePause;

  /// What the checker uses.
  ///
  /// @param leaderRegions supplies the Regions that this store currently leads
  /// @param clock decides whether a pair has expired
  /// @param timestamps gets a new timestamp from PD
  /// @param loop owned by the checker and closed with it
  public record Dependencies(
      Supplier<List<RegionView>> leaderRegions,
      ReplicatedKv kv,
      Clock clock,
      Supplier<? extends CompletionStage<Long>> timestamps,
      Loop loop) {}

  /// Creates a checker that waits `interval` between rounds.
  public TtlChecker(Dependencies dependencies, RawFormat format, Duration interval) {
    this.leaderRegions = dependencies.leaderRegions();
    this.kv = dependencies.kv();
    this.clock = dependencies.clock();
    this.timestamps = dependencies.timestamps();
    this.loop = dependencies.loop();
    this.format = format;
    this.interval = interval;
  }

  /// Schedules the first round after one interval. Does nothing if the format has no TTL.
  public void start() {
    if (format.hasExpiry()) {
      loop.schedule(interval, this::beginRound);
    }
  }

  /// The number of expired pairs deleted since the start.
  public long reclaimed() {
    return reclaimed.get();
  }

  private void beginRound() {
    var _ =
        timestamps
            .get()
            .whenComplete((timestamp, failure) ->
                loop.execute(failure == null ? () -> scanRegions(timestamp) : this::scanNext));
  }

  private void scanRegions(long timestamp) {
    pdMillis = Timestamps.physicalMillis(timestamp);
    for (RegionView view : leaderRegions.get()) {
      pending.addAll(TtlScanCursor.of(view, format));
    }
    scanNext();
  }

  private void scanNext() {
    var cursor = pending.poll();
    if (cursor == null) {
      loop.schedule(interval, this::beginRound);
    } else if (cursor.view().confirm() != null) {
      loop.execute(this::scanNext);
    } else {
      scan(cursor);
    }
  }

  private void scan(TtlScanCursor cursor) {
    long now = Math.min(clock.wallMillis(), pdMillis) / MILLIS_PER_SECOND;
    TtlScanBatch batch;
    try {
      batch = TtlScanBatch.scan(cursor, format, now);
    } catch (CorruptDataException _) {
      // The rest of this range is left to the next round.
      pause();
      return;
    }
    pairsSincePause += SEEK_COST_PAIRS + batch.pairs();
    bytesSincePause += batch.bytes();
    if (batch.expired().isEmpty()) {
      finishBatch(batch);
      return;
    }
    var region = cursor.view().region();
    var context = new RegionContext(region.id(), 0, 0, region.epoch(), 0, false);
    var delete = new WriteCommand.DeleteExpired(cursor.family(), batch.expired(), format, now);
    kv.write(context, delete, outcome -> loop.execute(() -> onDeleted(batch, outcome)));
  }

  private void onDeleted(TtlScanBatch batch, WriteOutcome outcome) {
    if (outcome instanceof WriteOutcome.Applied) {
      reclaimed.addAndGet(batch.expired().size());
      finishBatch(batch);
    } else {
      pause();
    }
  }

  /// Queues the remainder of the batch's range ahead of the other ranges.
  private void finishBatch(TtlScanBatch batch) {
    var remainder = batch.remainder();
    if (remainder != null) {
      pending.addFirst(remainder);
    }
    if (pairsSincePause >= TtlScanBatch.PAIRS_MAX || bytesSincePause >= TtlScanBatch.BYTES_MAX) {
      pause();
    } else {
      loop.execute(this::scanNext);
    }
  }

  private void pause() {
    pairsSincePause = 0;
    bytesSincePause = 0;
    loop.schedule(PAUSE, this::scanNext);
  }

  @Override
  public void close() {
    loop.close();
  }
}
