package dev.cairn.server.expiry;

import dev.cairn.base.env.Clock;
import dev.cairn.base.env.Loop;
import dev.cairn.engine.replicated.RawFormat;
import dev.cairn.engine.replicated.RegionContext;
import dev.cairn.engine.replicated.RegionView;
import dev.cairn.engine.replicated.ReplicatedKv;
import dev.cairn.engine.replicated.WriteCommand;
import dev.cairn.engine.replicated.WriteOutcome;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;

/// Deletes expired raw pairs in the background to reclaim their space.
///
/// A round scans all Regions led by this store in [Piece]s, and pauses after each batch's worth of
/// pairs to limit the effect on clients. Expired keys are proposed as one
/// [WriteCommand.DeleteExpired], which checks the expiry again on apply: a pair overwritten
/// meanwhile stays, and all replicas delete the same keys. So the scan need not confirm leadership
/// and may read stale data.
///
/// Clients never see an expired pair, deleted or not. A range that a round skips because its Region
/// was busy, split or moved is left to the next round.
///
/// Runs on its loop, except [#start], [#close] and [#reclaimed].
public final class ExpirySweep implements AutoCloseable {
  private static final Duration REST = Duration.ofMillis(50);
  private static final long MILLIS_PER_SECOND = 1_000;

  /// The cost of opening a cursor, counted in pairs.
  private static final int PLACE_PAIRS = 16;

  private final RawFormat format;
  private final Duration interval;
  private final Supplier<List<RegionView>> led;
  private final ReplicatedKv kv;
  private final Clock clock;
  private final Loop loop;
  private final ArrayDeque<Place> ahead = new ArrayDeque<>();
  private final AtomicLong reclaimed = new AtomicLong();
  private int pairsSinceRest;
  private long bytesSinceRest;

  /// What the checker uses.
  ///
  /// @param led supplies the Regions that this store currently leads
  /// @param clock decides whether a pair has expired
  /// @param loop owned by the checker and closed with it
  public record Parts(Supplier<List<RegionView>> led, ReplicatedKv kv, Clock clock, Loop loop) {}

  /// Creates a checker that waits `interval` between rounds.
  public ExpirySweep(Parts parts, RawFormat format, Duration interval) {
    this.led = parts.led();
    this.kv = parts.kv();
    this.clock = parts.clock();
    this.loop = parts.loop();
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
    for (RegionView view : led.get()) {
      ahead.addAll(Place.of(view, format));
    }
    goOn();
  }

  private void goOn() {
    var place = ahead.poll();
    if (place == null) {
      loop.schedule(interval, this::beginRound);
    } else if (place.view().confirm() != null) {
      loop.execute(this::goOn);
    } else {
      look(place);
    }
  }

  private void look(Place place) {
    long now = clock.wallMillis() / MILLIS_PER_SECOND;
    var piece = Piece.of(place, format, now);
    pairsSinceRest += PLACE_PAIRS + piece.pairs();
    bytesSinceRest += piece.bytes();
    if (piece.ended().isEmpty()) {
      finish(piece);
      return;
    }
    var region = place.view().region();
    var context = new RegionContext(region.id(), 0, 0, region.epoch(), 0, false);
    var delete = new WriteCommand.DeleteExpired(place.family(), piece.ended(), format, now);
    kv.write(context, delete, outcome -> loop.execute(() -> hear(piece, outcome)));
  }

  private void hear(Piece piece, WriteOutcome outcome) {
    if (outcome instanceof WriteOutcome.Applied) {
      reclaimed.addAndGet(piece.ended().size());
      finish(piece);
    } else {
      rest();
    }
  }

  /// Queues the remainder of the batch's range ahead of the other ranges.
  private void finish(Piece piece) {
    var rest = piece.rest();
    if (rest != null) {
      ahead.addFirst(rest);
    }
    if (pairsSinceRest >= Piece.PAIRS_MAX || bytesSinceRest >= Piece.BYTES_MAX) {
      rest();
    } else {
      loop.execute(this::goOn);
    }
  }

  private void rest() {
    pairsSinceRest = 0;
    bytesSinceRest = 0;
    loop.schedule(REST, this::goOn);
  }

  @Override
  public void close() {
    loop.close();
  }
}
