package dev.cairn.sim.node;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.cairn.base.bytes.KeyRange;
import dev.cairn.base.history.BreakGateway.Stage;
import dev.cairn.base.history.HistoryBreak;
import dev.cairn.base.history.HistoryBreak.Cause;
import dev.cairn.base.history.HistoryBreak.Ending;
import dev.cairn.mvcc.record.StoredKeys;
import dev.cairn.sim.runtime.SeededRandom;
import dev.cairn.sim.trace.Trace;
import dev.cairn.sim.trace.TraceEvent.Kind;
import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/// What all processes share in a run with breaks in history: where the breaks are, the faults of
/// their reports, and what the stores have said and heard about each.
///
/// Callable from any fiber.
public final class SimBreaks {
  private static final long DELAY_MIN_NANOS = 100_000_000;
  private static final long DELAY_MAX_NANOS = 6_000_000_000L;
  private static final double DELAY_PROBABILITY = 0.3;
  private static final int REMOVALS_BEFORE_LOSS_MAX = 6;

  private final SeededRandom random;
  private final Trace trace;
  private final LongSupplier clock;
  private final boolean isEnabled;
  private final String prefix;
  private final boolean destroys;
  private final Map<Long, Change> changes = new LinkedHashMap<>();
  private final Set<KeyRange> removed = new HashSet<>();
  private final int lostRemoval;
  private @Nullable KeyRange lostRange;

  /// One store's attempt at a change outside transactions.
  public static final class Change {
    private final HistoryBreak info;
    private Stage stage = Stage.OPEN;
    private long startedNanos = Long.MAX_VALUE;
    private long endTs;
    private boolean hasTimedOut;
    private boolean isEndLost;

    private Change(HistoryBreak info) {
      this.info = info;
    }

    public HistoryBreak info() {
      return info;
    }

    /// Whether it started after the virtual time `nanos`, and has or may have taken effect.
    public boolean wasMadeAfter(long nanos) {
      return stage == Stage.ENDED && startedNanos > nanos;
    }

    /// False if it is known to be refused, or to have ended by `timestamp`.
    public boolean mayFollow(long timestamp) {
      return (stage != Stage.CANCELLED || hasTimedOut) && (endTs == 0 || endTs > timestamp);
    }

    public boolean hasTimedOut() {
      return hasTimedOut;
    }
  }

  SimBreaks(SeededRandom random, Trace trace, LongSupplier clock, double lossProbability) {
    this.random = random;
    this.trace = trace;
    this.clock = clock;
    this.isEnabled = random.nextBoolean(0.8);
    this.prefix = (char) ('b' + random.nextInt(3)) + "/x/";
    this.destroys = isEnabled && random.nextBoolean(0.5);
    this.lostRemoval =
        random.nextBoolean(lossProbability) ? 1 + random.nextInt(REMOVALS_BEFORE_LOSS_MAX) : 0;
  }

  /// Whether a client should make breaks. None follows one whose end is lost, since a watch would
  /// fail at that one instead.
  public boolean wantsMore() {
    return isEnabled && lostRange == null;
  }

  /// Whether the client also destroys ranges.
  public boolean destroys() {
    return destroys;
  }

  /// All breaks are in the keys with this prefix, which no other workload uses.
  public String prefix() {
    return prefix;
  }

  /// The prefix of those keys that may be destroyed.
  public String destroyablePrefix() {
    return prefix + "d";
  }

  /// The stored form of a range of transactional keys.
  public static KeyRange storedRange(String low, String high) {
    return new KeyRange(StoredKeys.of(low.getBytes(UTF_8)), StoredKeys.of(high.getBytes(UTF_8)));
  }

  /// In the order of their first reports.
  public Collection<Change> changes() {
    return changes.values();
  }

  /// Notes a report that a store is about to send. Returns false if it is lost: in some runs, PD
  /// never hears of the end of one deletion or destruction, as if its stores had died.
  boolean onReport(String node, HistoryBreak info, Stage stage) {
    var change = changes.computeIfAbsent(info.id(), _ -> new Change(info));
    if (change.stage == Stage.OPEN && stage != Stage.OPEN) {
      change.stage = stage;
      if (info.cause() != Cause.IMPORT
          && removed.add(info.range())
          && removed.size() == lostRemoval) {
        lostRange = info.range();
      }
      change.isEndLost = info.range().equals(lostRange);
      trace(node, info, stage + (change.isEndLost ? ", which PD never hears" : ""));
    }
    return !change.isEndLost;
  }

  /// The store may start the change now.
  void onOpened(HistoryBreak info) {
    var change = Objects.requireNonNull(changes.get(info.id()));
    change.startedNanos = Math.min(change.startedNanos, clock.getAsLong());
  }

  /// Notes what PD has listed to a store.
  void onListed(String node, List<HistoryBreak> listed) {
    for (var info : listed) {
      var change = changes.get(info.id());
      if (change != null) {
        change.endTs = Math.max(change.endTs, info.endTs());
        if (info.ending() == Ending.TIMED_OUT && !change.hasTimedOut) {
          change.hasTimedOut = true;
          trace(node, info, "TIMED_OUT");
        }
      }
    }
  }

  /// An extra delay for a report, so that readers often start or advance while a break is open.
  long nextDelayNanos() {
    return random.nextBoolean(DELAY_PROBABILITY)
        ? random.logUniform(DELAY_MIN_NANOS, DELAY_MAX_NANOS)
        : 0;
  }

  private void trace(String node, HistoryBreak info, String state) {
    trace.event(node, Kind.ORDER, 0, 0, "break " + info.cause() + " " + info.range() + " " + state);
  }
}
