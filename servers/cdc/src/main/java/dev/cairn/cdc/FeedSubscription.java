package dev.cairn.cdc;

import dev.cairn.base.bytes.Key;
import dev.cairn.base.bytes.KeyRange;
import dev.cairn.base.history.HistoryBreak;
import dev.cairn.base.tso.Timestamps;
import dev.cairn.engine.replicated.RegionView;
import dev.cairn.mvcc.command.SafePointCheck;
import dev.cairn.mvcc.resolved.ResolvedTsRound;
import java.util.ArrayList;
import java.util.List;
import kvproto.cdcpb.ChangeDataRequest;
import kvproto.cdcpb.Error;
import kvproto.cdcpb.Event;
import kvproto.cdcpb.Event.Row;

/// One client's interest in a range of one Region. Thread: the worker's loop.
final class FeedSubscription {
  /// The bits of `txn_source` that TiCDC sets in the transactions that it replicates.
  private static final long REPLICATED_SOURCE = 0xff;

  /// A larger message would stay in the transport of a client that has stopped reading.
  private static final int MESSAGE_BYTES = 32 << 10;

  private static final int OWN_BYTES = 1 << 10;

  private final FeedStream stream;
  private final Id id;
  private final long checkpoint;
  private final int bytes;
  private final boolean filtersLoops;
  private final List<Row> rows = new ArrayList<>();
  private KeyRange range;
  private State state = State.WAITING;
  private long rowBytes;
  private long resolvedTs;
  private long newestCommitTs;

  /// It has missed no break up to this timestamp; 0 before the first check.
  private long checkedTs;

  /// Whether the scan had finished when the running check began.
  private boolean isCheckComplete;

  /// The lowest start ts of a lock in the range; 0 if that may have changed.
  private long oldestLock;

  record Id(long request, long region) {}

  /// The states follow each other in this order, and any may end.
  enum State {
    WAITING,
    SCANNING,
    INITIALIZED,
    ENDED
  }

  FeedSubscription(FeedStream stream, ChangeDataRequest request, KeyRange range) {
    this.stream = stream;
    this.id = new Id(request.getRequestId(), request.getRegionId());
    this.checkpoint = request.getCheckpointTs();
    this.filtersLoops = request.getFilterLoop();
    this.range = range;
    this.bytes = OWN_BYTES + range.start().length() + range.end().length();
  }

  FeedStream stream() {
    return stream;
  }

  Id id() {
    return id;
  }

  /// An upper estimate of its memory.
  int bytes() {
    return bytes;
  }

  long checkpoint() {
    return checkpoint;
  }

  KeyRange range() {
    return range;
  }

  boolean hasEnded() {
    return state == State.ENDED;
  }

  /// 0 until there is one.
  long resolvedTs() {
    return resolvedTs;
  }

  /// Where the client would resume.
  long position() {
    return Timestamps.max(checkpoint, resolvedTs);
  }

  /// Limits the range to that of the Region, which it must overlap.
  void clip(KeyRange region) {
    boolean endsEarlier = !range.end().isEmpty() && region.contains(range.end());
    range =
        new KeyRange(
            region.contains(range.start()) ? range.start() : region.start(),
            endsEarlier ? range.end() : region.end());
  }

  void startScan() {
    state = State.SCANNING;
  }

  void finishScan() {
    if (state == State.SCANNING) {
      state = State.INITIALIZED;
      add(RowReader.INITIALIZED);
    }
  }

  boolean observes(Key key) {
    return (state == State.SCANNING || state == State.INITIALIZED) && range.contains(key);
  }

  /// Ends the subscription unless what was read for it so far is valid: GC may have removed old
  /// values, and a removed replica loses its data.
  void confirmReads(RegionView view) {
    var tooOld = SafePointCheck.range(view, range, position());
    if (view.confirm() != null) {
      end(FeedErrors.notFound(id.region));
    } else if (tooOld != null) {
      end(FeedErrors.refused(tooOld.getAbort()));
    }
  }

  /// Adds a row of a write that is being applied.
  void addLive(Row row, RegionView view) {
    oldestLock = 0;
    boolean isImport = row.getCommitTs() == row.getStartTs();
    if (!isImport || Timestamps.isAfter(row.getCommitTs(), position())) {
      add(row, view);
    }
  }

  void add(Row row, RegionView view) {
    add(row);
    if (rowBytes >= MESSAGE_BYTES) {
      flush(view);
    }
  }

  private void add(Row row) {
    if (!hasEnded() && (!filtersLoops || (row.getTxnSource() & REPLICATED_SOURCE) == 0)) {
      rows.add(row);
      rowBytes += row.getSerializedSize();
      newestCommitTs = Timestamps.max(newestCommitTs, row.getCommitTs());
    }
  }

  void flush(RegionView view) {
    if (rows.isEmpty()) {
      return;
    }
    confirmReads(view);
    if (!hasEnded()) {
      var entries = Event.Entries.newBuilder().addAllEntries(rows).build();
      rows.clear();
      rowBytes = 0;
      stream.sendRows(id, entries);
    }
  }

  /// Returns the timestamp after which [#finishCheck] needs the breaks.
  long beginCheck() {
    isCheckComplete = state == State.INITIALIZED;
    return Timestamps.max(checkpoint, checkedTs);
  }

  /// Ends the subscription if it has missed a break, and else lets it resolve up to `now`, unless a
  /// break is still open.
  ///
  /// @param breaks listed after `now` was allocated
  void finishCheck(List<HistoryBreak> breaks, long now) {
    boolean waits = !isCheckComplete;
    for (var one : breaks) {
      if (one.isAfter(checkedTs) && stream.heeds(one.cause()) && range.overlaps(one.range())) {
        if (one.isMissedFrom(position())) {
          end(FeedErrors.gap(one.describe()));
        }
        waits |= one.isAfter(now);
      }
    }
    checkedTs = waits ? checkedTs : now;
  }

  void onBypass(Bypass bypass) {
    if (stream.refusesGaps()
        && range.overlaps(bypass.range())
        && !Timestamps.isAfter(bypass.commitTs(), position())) {
      end(FeedErrors.gap(bypass.describe()));
    }
  }

  /// Advances the resolved ts, at most to the last check for breaks. All rows must have been
  /// flushed.
  void resolve(ResolvedTsRound.MemoryLocks memoryLocks, LockTable locks) {
    if (state != State.INITIALIZED) {
      return;
    }
    if (oldestLock == 0) {
      oldestLock = locks.oldestIn(range);
    }
    long next = Math.min(memoryLocks.resolve(range, oldestLock), checkedTs);
    if (next > resolvedTs) {
      stream.onResolved(resolvedTs == 0 || Timestamps.isAfter(newestCommitTs, resolvedTs));
      resolvedTs = next;
    }
  }

  void end(Error error) {
    if (!hasEnded()) {
      state = State.ENDED;
      rows.clear();
      stream.onEnded(this, error);
    }
  }
}
