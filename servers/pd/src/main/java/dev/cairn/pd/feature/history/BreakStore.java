package dev.cairn.pd.feature.history;

import static com.google.common.base.Preconditions.checkArgument;

import com.google.protobuf.InvalidProtocolBufferException;
import dev.cairn.base.bytes.KeyRange;
import dev.cairn.base.env.Clock;
import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.ErrorCode;
import dev.cairn.base.history.BreakGateway.Stage;
import dev.cairn.base.history.HistoryBreak;
import dev.cairn.base.history.HistoryBreak.Cause;
import dev.cairn.base.history.HistoryBreak.Ending;
import dev.cairn.pd.metadata.kv.MetaBatch;
import dev.cairn.pd.metadata.kv.MetaKeys;
import dev.cairn.pd.metadata.kv.MetaStore;
import dev.cairn.rpc.placement.BreakCodec;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.SequencedSet;
import java.util.TreeMap;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import kvproto.cairnpb.BreakInfo;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Keeps the breaks in history during a PD leader's term.
///
/// | record | `OPEN` | `ENDED` | `CANCELLED` | no report for [#LEASE] |
/// |---|---|---|---|---|
/// | none | open | reported | none | |
/// | open | open | reported | none | timed out |
/// | timed out | open | reported | none | |
/// | reported | unchanged | unchanged | unchanged | |
///
/// Thread-safe. The synchronized methods may block on PD's Raft log.
public final class BreakStore {
  /// An open break ends this long after its store's last report.
  public static final Duration LEASE = Duration.ofSeconds(30);

  private static final Logger log = LoggerFactory.getLogger(BreakStore.class);
  private static final long COLLECTED_ID = 0;
  private static final int CANCELLED_MAX = 4_096;

  /// A round of unsafe recovery with more Regions than this gets one break for all.
  private static final int RECOVERED_RANGES_MAX = 64;

  private final MetaStore meta;
  private final Clock clock;
  private final LongSupplier timestamps;
  private final Map<Long, HistoryBreak> byId = new TreeMap<>();
  private final Map<Long, Long> reportedNanos = new HashMap<>();

  /// So that a delayed `OPEN` does not bring one back.
  private final SequencedSet<Long> cancelled = new LinkedHashSet<>();

  /// The open breaks, and then the others from the latest end. All are durable.
  private volatile List<HistoryBreak> newestFirst = List.of();

  /// Loads the record from `meta`. `timestamps` allocates fresh timestamps.
  public BreakStore(MetaStore meta, Clock clock, LongSupplier timestamps) {
    this.meta = meta;
    this.clock = clock;
    this.timestamps = timestamps;
    for (var entry : meta.range(MetaKeys.BREAKS, Integer.MAX_VALUE)) {
      var stored = decode(entry.value());
      byId.put(stored.id(), stored);
    }
    publish();
  }

  /// The breaks that are open or ended after `timestamp`. Never blocks.
  public List<HistoryBreak> after(long timestamp) {
    return newestFirst.stream().takeWhile(one -> one.isAfter(timestamp)).toList();
  }

  /// Takes a store's report. Durable on return.
  public synchronized void report(HistoryBreak change, Stage stage) {
    long id = change.id();
    checkArgument(id != COLLECTED_ID, "a break needs an id");
    var known = byId.get(id);
    if (cancelled.contains(id)
        || (known != null && !known.isOpen() && known.ending() != Ending.TIMED_OUT)) {
      return;
    }
    var bounded = BreakMerger.withShortBounds(change);
    reportedNanos.remove(id);
    switch (stage) {
      case OPEN -> {
        if (known == null || !known.isOpen()) {
          replace(List.of(), List.of(bounded.endedAt(0, Ending.NONE)));
        }
      }
      case ENDED -> end(List.of(bounded), Ending.REPORTED);
      case CANCELLED -> {
        replace(known == null ? List.of() : List.of(known), List.of());
        cancelled.add(id);
        if (cancelled.size() > CANCELLED_MAX) {
          cancelled.removeFirst();
        }
      }
    }
  }

  /// Records that the timestamps up to now may be those of another cluster. Durable on return.
  synchronized void startHistory(Cause cause, KeyRange range) {
    checkArgument(cause.startsHistory(), "the cause must be CUT_OVER or RESTORE, not %s", cause);
    end(List.of(newBreak(cause, range)), Ending.REPORTED);
  }

  /// Opens breaks for the ranges that an unsafe recovery is about to change. Durable on return.
  synchronized void beginUnsafeRecovery(List<KeyRange> ranges) {
    var open = matching(BreakStore::isRunningRecovery);
    var added =
        ranges.stream()
            .filter(range -> open.stream().noneMatch(one -> one.range().contains(range)))
            .toList();
    if (added.size() > RECOVERED_RANGES_MAX) {
      added = added.stream().reduce(KeyRange::span).stream().toList();
    }
    replace(
        List.of(), added.stream().map(range -> newBreak(Cause.UNSAFE_RECOVERY, range)).toList());
  }

  /// Ends those breaks, if there are any.
  synchronized void endUnsafeRecovery() {
    end(matching(BreakStore::isRunningRecovery), Ending.REPORTED);
  }

  private static boolean isRunningRecovery(HistoryBreak one) {
    return one.isOpen() && one.cause() == Cause.UNSAFE_RECOVERY;
  }

  /// Adds to `batch` a break of all keys, for metadata that may have lost breaks.
  ///
  /// @param firstTs at most the first timestamp that PD will issue, and above all earlier ones
  public static void putPdRecovery(MetaBatch batch, long firstTs) {
    var lost = HistoryBreak.open(firstTs, Cause.PD_RECOVERY, KeyRange.ALL, 0);
    put(batch, lost.endedAt(firstTs, Ending.REPORTED));
  }

  /// Ends the abandoned breaks, and shortens the record. Call it periodically.
  ///
  /// @param safePoint the lowest GC safe point of any scope
  /// @param logCheckpoint that of the log backup task; `Timestamps.MAX` without one
  public synchronized void tick(long safePoint, long logCheckpoint) {
    long now = clock.monotonicNanos();
    // A lease starts at the first tick after a report, or after a change of PD's leader.
    var abandoned =
        matching(HistoryBreak::isPending).stream()
            .filter(
                one -> now - reportedNanos.computeIfAbsent(one.id(), _ -> now) > LEASE.toNanos())
            .toList();
    end(abandoned, Ending.TIMED_OUT);
    collect(safePoint);
    var merged = BreakMerger.shorten(newestFirst, logCheckpoint);
    replace(merged.removed(), merged.added());
  }

  /// One record stays in their place, since a store may not know the safe point yet.
  private void collect(long safePoint) {
    var old = matching(one -> !one.isAfter(safePoint));
    if (old.stream().anyMatch(one -> one.id() != COLLECTED_ID)) {
      var all = HistoryBreak.open(COLLECTED_ID, Cause.COLLECTED, KeyRange.ALL, 0);
      replace(old, List.of(all.endedAt(old.getFirst().endTs(), Ending.MERGED)));
    }
  }

  private HistoryBreak newBreak(Cause cause, KeyRange range) {
    return BreakMerger.withShortBounds(HistoryBreak.open(timestamps.getAsLong(), cause, range, 0));
  }

  private List<HistoryBreak> matching(Predicate<HistoryBreak> condition) {
    return newestFirst.stream().filter(condition).toList();
  }

  private void end(List<HistoryBreak> open, Ending how) {
    var ended = open.stream().map(one -> one.endedAt(timestamps.getAsLong(), how)).toList();
    replace(List.of(), ended);
    for (var one : ended) {
      reportedNanos.remove(one.id());
      // A load has thousands.
      if (one.cause() != Cause.IMPORT || how == Ending.TIMED_OUT) {
        log.atInfo()
            .addKeyValue("cause", one.cause())
            .addKeyValue("ending", how)
            .addKeyValue("timestamp", one.endTs())
            .log("break in history recorded; change feeds cannot continue across it");
      }
    }
  }

  private void replace(List<HistoryBreak> removed, List<HistoryBreak> added) {
    if (removed.isEmpty() && added.isEmpty()) {
      return;
    }
    var batch = new MetaBatch();
    removed.forEach(one -> batch.delete(MetaKeys.historyBreak(one.id())));
    added.forEach(one -> put(batch, one));
    meta.apply(batch);
    removed.forEach(one -> byId.remove(one.id()));
    added.forEach(one -> byId.put(one.id(), one));
    publish();
  }

  private void publish() {
    newestFirst =
        byId.values().stream()
            .sorted(
                Comparator.comparing(HistoryBreak::isOpen)
                    .thenComparingLong(HistoryBreak::endTs)
                    .reversed())
            .toList();
  }

  private static void put(MetaBatch batch, HistoryBreak one) {
    batch.put(MetaKeys.historyBreak(one.id()), BreakCodec.encode(one).toByteArray());
  }

  private static HistoryBreak decode(byte[] stored) {
    try {
      return BreakCodec.decode(BreakInfo.parseFrom(stored));
    } catch (InvalidProtocolBufferException | IllegalArgumentException e) {
      throw new CairnException(ErrorCode.FILE_CORRUPT, "corrupt break in PD metadata", e);
    }
  }
}
