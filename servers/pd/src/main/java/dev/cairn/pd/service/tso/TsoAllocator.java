package dev.cairn.pd.service.tso;

import dev.cairn.base.env.Clock;
import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.ErrorCode;
import dev.cairn.base.tso.Timestamps;
import dev.cairn.pd.metadata.kv.MetaBatch;
import dev.cairn.pd.metadata.kv.MetaKeys;
import dev.cairn.pd.metadata.kv.MetaNumberCodec;
import dev.cairn.pd.metadata.kv.MetaStore;
import java.time.Duration;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;

/// The TSO allocator. Its timestamps strictly increase across restarts, PD leader changes and wall
/// clock jumps.
///
/// The physical part follows a [TsoClock], and is used only while it is below a durable bound,
/// which is kept a window ahead of that clock. When the logical part overflows, the physical part
/// is incremented; [TsoThrottle] limits how far clients can move it that way.
///
/// A new allocator starts at the bound, but its clock starts a window earlier, where the previous
/// one was when it saved the bound. The physical part stays fixed until the clock reaches it, so
/// restarts and leader changes do not each add a window to the skew.
///
/// Two PDs therefore never allocate the same timestamp. Ordering also needs a leadership check
/// after each allocation, so that a deposed leader returns nothing once its successor may have
/// started at the bound. Thread-safe.
public final class TsoAllocator {
  private static final Duration RESET_GAP_MAX = Duration.ofDays(1);

  /// The bound's least lead over a physical part that is ahead of the clock; five million
  /// timestamps.
  private static final long LEAD_MILLIS = 20;

  private final MetaStore meta;
  private final TsoClock clock;
  private final long windowMillis;
  private final BooleanSupplier isLeader;
  private final long startMillis;
  private final long startNanos;

  private volatile long lastOverrunMillis;
  private long physical;
  private long nextLogical;
  private long bound;
  private long boundsSaved;
  private long slowClockChecks;
  private CompletableFuture<Void> boundUpdate = CompletableFuture.completedFuture(null);

  /// Creates an allocator that starts above all earlier timestamps. `window` is how far ahead the
  /// bound is kept, and `isLeader` returns whether this PD is certainly still the leader.
  public TsoAllocator(MetaStore meta, Clock clock, Duration window, BooleanSupplier isLeader) {
    this.meta = meta;
    this.windowMillis = Math.max(1, window.toMillis());
    this.isLeader = isLeader;
    this.bound = MetaNumberCodec.read(meta, MetaKeys.TSO_BOUND, 0);
    this.physical = bound;
    this.clock = new TsoClock(clock, bound - windowMillis);
    this.startMillis = bound;
    this.startNanos = clock.monotonicNanos();
  }

  /// The clock that the timestamps follow. Expiry times that PD stores should use it too, because
  /// the next leader continues it whatever its own wall clock reads.
  public TsoClock clock() {
    return clock;
  }

  /// Allocates `count` consecutive timestamps and returns the last. They share the physical part,
  /// and the first has `logical - count + 1`. Blocks if the bound must be advanced first. Throws
  /// [IllegalArgumentException] if `count` is not between 1 and 2^18, and [CairnException] if the
  /// bound cannot be saved, timestamps are exhausted, or another PD may be leader; no timestamp is
  /// issued then.
  public long next(int count) {
    while (true) {
      var timestamp = tryNext(count);
      if (timestamp.isPresent()) {
        return timestamp.getAsLong();
      }
      MetaStore.await(advanceBound());
    }
  }

  /// Like [#next], but returns nothing instead of blocking.
  public OptionalLong tryNext(int count) {
    if (count < 1 || count > Timestamps.LOGICAL_LIMIT) {
      throw new IllegalArgumentException(
          count < 1
              ? "tso count should be positive"
              : "tso count " + count + " exceeds " + Timestamps.LOGICAL_LIMIT);
    }
    var timestamp = generate(count);
    if (timestamp.isPresent() && !isLeader.getAsBoolean()) {
      throw new CairnException(
          ErrorCode.PD_NOT_LEADING, "not leader: this PD cannot confirm its leadership");
    }
    return timestamp;
  }

  private synchronized OptionalLong generate(int count) {
    long physicalMillis = physical;
    long first = nextLogical;
    long now = clock.wallMillis();
    if (now > physicalMillis) {
      physicalMillis = now;
      first = 0;
    }
    if (first + count > Timestamps.LOGICAL_LIMIT) {
      physicalMillis++;
      first = 0;
    }
    if (physicalMillis >= bound) {
      return OptionalLong.empty();
    }
    physical = physicalMillis;
    nextLogical = first + count;
    lastOverrunMillis = physicalMillis - Math.max(now, startMillis);
    return OptionalLong.of(Timestamps.of(physicalMillis, nextLogical - 1));
  }

  /// How far logical overflows have moved the physical part ahead of the clock. The lead that this
  /// allocator started with does not count: until the clock has caught up, overflows may use half
  /// of the elapsed time.
  synchronized long overrunMillis() {
    long elapsedMillis = Duration.ofNanos(clock.monotonicNanos() - startNanos).toMillis();
    return physical - Math.max(clock.wallMillis(), startMillis + elapsedMillis / 2);
  }

  /// An upper bound of [#overrunMillis] as of the last allocation, which costs no lock.
  long lastOverrunMillis() {
    return lastOverrunMillis;
  }

  /// Durably ensures that all future timestamps, under any leader, are greater than `timestamp`.
  /// Returns an error message if `timestamp` has already passed or is more than a day ahead, unless
  /// `isForced`, or if it is too large to leave any timestamps. Throws like [#next].
  public Optional<String> resetTimestamp(long timestamp, boolean isForced) {
    long latest = next(1);
    if (Long.compareUnsigned(timestamp, latest) <= 0) {
      return isForced
          ? Optional.empty()
          : Optional.of(
              "timestamp " + timestamp + " has already passed; all new timestamps are greater");
    }
    long physicalMillis = Timestamps.physicalMillis(timestamp);
    if (physicalMillis + 1 >= Timestamps.PHYSICAL_LIMIT - windowMillis) {
      return Optional.of("no timestamps are left after " + Long.toUnsignedString(timestamp));
    }
    var ahead = Duration.ofMillis(physicalMillis - Timestamps.physicalMillis(latest));
    if (!isForced && ahead.compareTo(RESET_GAP_MAX) > 0) {
      return Optional.of(
          "timestamp %d is %d hours ahead, and the reset cannot be undone; if it is correct, send force-use-larger"
              .formatted(timestamp, ahead.toHours()));
    }
    skipTo(physicalMillis, Timestamps.logical(timestamp));
    // Allocate and discard one, which forces the durable bound past the new time.
    var _ = next(1);
    return Optional.empty();
  }

  private synchronized void skipTo(long physicalMillis, long logical) {
    if (physicalMillis > physical || (physicalMillis == physical && logical >= nextLogical)) {
      physical = physicalMillis;
      nextLogical = logical + 1;
      clock.skipTo(physicalMillis);
    }
  }

  /// Advances the bound before it is reached, so that allocations do not block. Call several times
  /// per window.
  public synchronized void updateBoundIfNeeded() {
    // Read twice, because a pause of this thread during one reading looks like a skew.
    var skew = clock.skew();
    if (skew.isPositive() && clock.skew().isPositive()) {
      slowClockChecks++;
    }
    long now = clock.wallMillis();
    // While the physical part waits for the clock, every advance is saved. Otherwise time would
    // stand still under leaders that each last less than half a window.
    long reserve = physical > now ? windowMillis : windowMillis / 2;
    if (bound - now < reserve || bound - physical < leadMillis() / 2) {
      var _ = advanceBound();
    }
  }

  private synchronized CompletableFuture<Void> advanceBound() {
    if (!boundUpdate.isDone()) {
      return boundUpdate;
    }
    long now = clock.wallMillis();
    // A logical overflow needs the next millisecond.
    long physicalMillis = Math.max(physical + 1, now);
    if (physicalMillis >= Timestamps.PHYSICAL_LIMIT - windowMillis) {
      return CompletableFuture.failedFuture(
          new CairnException(
              ErrorCode.REQUEST_FAILED,
              "timestamps are exhausted: the wall clock reads "
                  + now
                  + " ms since the Unix epoch"));
    }
    long newBound = Math.max(bound, Math.max(now + windowMillis, physicalMillis + leadMillis()));
    boundUpdate =
        meta.submit(new MetaBatch().put(MetaKeys.TSO_BOUND, newBound))
            .thenRun(() -> onBoundSaved(newBound))
            .toCompletableFuture();
    return boundUpdate;
  }

  private long leadMillis() {
    return Math.min(LEAD_MILLIS, windowMillis);
  }

  private synchronized void onBoundSaved(long newBound) {
    bound = newBound;
    boundsSaved++;
  }

  /// How often this allocator has saved its bound.
  public synchronized long boundsSaved() {
    return boundsSaved;
  }

  /// How often [#updateBoundIfNeeded] has found the wall clock behind the timestamps' clock.
  public synchronized long slowClockChecks() {
    return slowClockChecks;
  }
}
