package dev.cairn.cdc;

import dev.cairn.base.bytes.KeyRange;
import dev.cairn.base.history.HistoryBreak;
import dev.cairn.base.tso.Timestamps;
import dev.cairn.engine.replicated.RegionView;
import java.util.List;
import kvproto.cdcpb.ChangeDataRequest;
import kvproto.cdcpb.Error;
import org.jspecify.annotations.Nullable;

/// One client's interest in a range of one Region. Thread: the worker's loop.
abstract sealed class FeedSubscription permits TxnSubscription, RawSubscription {
  /// A larger message would stay in the transport of a client that has stopped reading.
  static final int MESSAGE_BYTES = 32 << 10;

  private static final int OWN_BYTES = 1 << 10;

  private final FeedStream stream;
  private final Id id;
  private final long checkpoint;
  private final int bytes;
  private KeyRange range;
  private State state = State.WAITING;
  private long resolvedTs;

  /// It has missed no break up to this timestamp; 0 before the first check.
  private long checkedTs;

  /// Whether the scan had finished when the running check began.
  private boolean isCheckComplete;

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
    this.range = range;
    this.bytes = OWN_BYTES + range.start().length() + range.end().length();
  }

  /// Whether its scan reads no data, so that it need not wait for a turn.
  abstract boolean hasShortScan();

  /// Whether it may get a snapshot.
  boolean canStart() {
    return true;
  }

  /// Called before each snapshot is requested for it.
  abstract void beforeSnapshot(FeedContext context);

  /// Called when some of its live changes may have been dropped for lack of memory.
  void onCongested() {
    end(FeedErrors.congested(id.region));
  }

  /// Opens a scan that takes over the snapshot. Returns null if the subscription is initialized
  /// without one, or if it has to wait for a turn after all.
  abstract @Nullable FeedScan openScan(AppliedQueue.Start start, FeedContext context);

  /// Ends the subscription unless what was read for it so far is valid. A removed replica loses its
  /// data.
  void confirmReads(RegionView view) {
    if (view.confirm() != null) {
      end(FeedErrors.notFound(id.region));
    }
  }

  /// Acts on the breaks that overlap its range and that no earlier check has covered.
  abstract void check(List<HistoryBreak> breaks, long now);

  /// Drops what it has not sent.
  abstract void discard();

  final FeedStream stream() {
    return stream;
  }

  final Id id() {
    return id;
  }

  /// An upper estimate of its memory.
  final int bytes() {
    return bytes;
  }

  final long checkpoint() {
    return checkpoint;
  }

  final KeyRange range() {
    return range;
  }

  final State state() {
    return state;
  }

  final boolean hasEnded() {
    return state == State.ENDED;
  }

  /// 0 until there is one.
  final long resolvedTs() {
    return resolvedTs;
  }

  /// Where the client would resume.
  final long position() {
    return Timestamps.max(checkpoint, resolvedTs);
  }

  /// Limits the range to that of the Region, which it must overlap.
  final void clip(KeyRange region) {
    range = range.intersection(region);
  }

  /// Does nothing once it has ended.
  final void enter(State next) {
    if (!hasEnded()) {
      state = next;
    }
  }

  /// Returns the timestamp after which [#finishCheck] needs the breaks.
  final long beginCheck() {
    isCheckComplete = state == State.INITIALIZED;
    return Timestamps.max(checkpoint, checkedTs);
  }

  /// @param breaks listed after `now` was allocated
  final void finishCheck(List<HistoryBreak> breaks, long now) {
    check(
        breaks.stream()
            .filter(one -> one.isAfter(checkedTs) && range.overlaps(one.range()))
            .toList(),
        now);
  }

  final boolean isChecked() {
    return checkedTs != 0;
  }

  final boolean isCheckComplete() {
    return isCheckComplete;
  }

  /// Lets it resolve up to `now`.
  final void passCheck(long now) {
    checkedTs = now;
  }

  /// Advances the resolved ts, at most to the last check for breaks. All changes must have been
  /// sent. Returns whether it has advanced.
  ///
  /// @param hasNews whether the client waits for it
  final boolean resolveTo(long timestamp, boolean hasNews) {
    long next = Math.min(timestamp, checkedTs);
    if (state != State.INITIALIZED || next <= resolvedTs) {
      return false;
    }
    stream.onResolved(resolvedTs == 0 || hasNews);
    resolvedTs = next;
    return true;
  }

  final void end(Error error) {
    if (!hasEnded()) {
      state = State.ENDED;
      discard();
      stream.onEnded(this, error);
    }
  }
}
