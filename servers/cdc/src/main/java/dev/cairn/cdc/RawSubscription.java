package dev.cairn.cdc;

import dev.cairn.base.bytes.Key;
import dev.cairn.base.bytes.KeyRange;
import dev.cairn.base.history.HistoryBreak;
import dev.cairn.engine.replicated.Receipt;
import dev.cairn.engine.replicated.RegionView;
import java.util.List;
import java.util.Set;
import java.util.function.BooleanSupplier;
import kvproto.cdcpb.ChangeDataRequest;
import kvproto.cdcpb.RawEvent;
import kvproto.cdcpb.RawPosition;
import org.jspecify.annotations.Nullable;

/// A subscription to raw keys. It begins with an image of its range, unless it is from now on or
/// has missed nothing since an earlier one.
///
/// A key's image must be sent before its later changes. So the changes after a snapshot are held
/// until the scan of that snapshot ends. If they take too much memory, the scan ends early: the
/// changes of the keys that it has passed are sent, and the other keys are read from a new
/// snapshot.
///
/// Thread: the worker's loop.
final class RawSubscription extends FeedSubscription {
  /// The other causes of a break either are in the Raft log or concern only other clusters.
  private static final Set<HistoryBreak.Cause> UNLOGGED =
      Set.of(
          HistoryBreak.Cause.RANGE_DESTRUCTION,
          HistoryBreak.Cause.UNSAFE_RECOVERY,
          HistoryBreak.Cause.PD_RECOVERY,
          HistoryBreak.Cause.COLLECTED);

  /// A new position without changes is sent only after this many rounds.
  private static final int POSITION_ROUNDS = 20;

  private final RawEncoder encoder;
  private final HeldWrites held;
  private final boolean isFromNow;
  private final boolean wantsReceipts;
  private final RawEvent.Builder unsent = RawEvent.newBuilder();
  private @Nullable RawPosition resumeAfter;

  /// The data key at which the scan of the receipts goes on; null if none is left to send.
  private @Nullable Key nextReceipt;

  /// The keys that have had their image or need none: a prefix of the range, or null for no keys.
  private @Nullable KeyRange covered;

  /// Whether the store has destroyed a range since the last snapshot was requested.
  private BooleanSupplier hasDestroyed = () -> false;

  private boolean isHolding;
  private boolean hasNews;
  private long unsentBytes;
  private long index;
  private long sentIndex;
  private int roundsSinceSent;

  RawSubscription(
      FeedStream stream, ChangeDataRequest request, KeyRange range, FeedContext context) {
    super(stream, request, range);
    var raw = request.getCairnRaw();
    this.encoder = new RawEncoder(context.classifier().format());
    this.held = new HeldWrites(context.observed(), context.limits());
    this.isFromNow = request.getCairnFromNow();
    this.wantsReceipts = raw.getWithReceipts();
    this.nextReceipt = wantsReceipts ? Key.EMPTY : null;
    this.resumeAfter = raw.hasResumeAfter() ? raw.getResumeAfter() : null;
  }

  @Override
  boolean hasShortScan() {
    return isFromNow || resumeAfter != null;
  }

  /// Its snapshot has the effect of all breaks that ended before the first check.
  @Override
  boolean canStart() {
    return isChecked();
  }

  @Override
  void beforeSnapshot(FeedContext context) {
    hasDestroyed = context.store().trackDestructions();
  }

  /// A partly destroyed range can show older values, and those of transactions without their
  /// records.
  boolean isSnapshotIntact() {
    return !hasDestroyed.getAsBoolean();
  }

  @Override
  @Nullable FeedScan openScan(AppliedQueue.Start start, FeedContext context) {
    index = start.index();
    if (isFromNow || hasMissedNothing(start)) {
      covered = range();
      enter(State.INITIALIZED);
      return null;
    }
    if (resumeAfter != null) {
      resumeAfter = null;
      return null;
    }
    enter(State.SCANNING);
    isHolding = true;
    var rest = covered == null ? range() : new KeyRange(covered.end(), range().end());
    var images = new ImageScan(this, start, rest, context);
    return nextReceipt == null
        ? images
        : new ReceiptScan(this, start.snapshot(), nextReceipt, images);
  }

  private boolean hasMissedNothing(AppliedQueue.Start start) {
    return resumeAfter != null
        && resumeAfter.getRegionId() == start.region().id()
        && resumeAfter.getEpochVersion() == start.region().epoch().version()
        && resumeAfter.getIndex() >= start.lastWriteIndex();
  }

  /// Sends the image of the keys after the covered ones and before `end`.
  void addImage(RawEvent.Image image, Key end, RegionView view) {
    covered = new KeyRange(range().start(), end);
    add(RawEvent.Change.newBuilder().setImage(image).build(), view);
    flush(view);
  }

  /// Sends a part of the stored receipts.
  ///
  /// @param next where the rest begins; null if there is none
  void addStoredReceipts(List<Receipt> receipts, @Nullable Key next, RegionView view) {
    nextReceipt = next;
    receipts.forEach(receipt -> addReceipt(receipt, view));
    flush(view);
  }

  /// Receipts have no order, so they are never held.
  void addReceipt(Receipt receipt, RegionView view) {
    if (wantsReceipts && state() != State.WAITING && range().contains(receipt.anchor())) {
      add(encoder.receipt(receipt), view);
    }
  }

  /// Adds a write that is being applied.
  void addLive(RawWrite write, RegionView view) {
    if (!isHolding) {
      addIfCovered(write, view);
    } else if (write.overlaps(range()) && !held.tryAdd(write)) {
      end(FeedErrors.congested(id().region()));
    }
  }

  boolean holdsTooMuch() {
    return held.isTooLarge();
  }

  /// Sends the held changes of the covered keys. The next snapshot has those of the other keys.
  void releaseHeld(RegionView view) {
    isHolding = false;
    held.take().forEach(write -> addIfCovered(write, view));
    flush(view);
  }

  private void addIfCovered(RawWrite write, RegionView view) {
    if (covered != null && write.overlaps(covered)) {
      add(write.within(covered, encoder), view);
    }
  }

  private void add(RawEvent.Change change, RegionView view) {
    if (hasEnded()) {
      return;
    }
    unsent.addChanges(change);
    unsentBytes += change.getSerializedSize();
    hasNews = true;
    if (unsentBytes >= MESSAGE_BYTES) {
      flush(view);
    }
  }

  private void flush(RegionView view) {
    if (unsent.getChangesCount() == 0 && !unsent.hasPosition()) {
      return;
    }
    var event = unsent.build();
    unsent.clear();
    unsentBytes = 0;
    confirmReads(view);
    if (!hasEnded()) {
      stream().sendRaw(id(), event);
    }
  }

  @Override
  void discard() {
    isHolding = false;
    unsent.clear();
    var _ = held.take();
  }

  /// After a break that is not in the Raft log, only a new image is right. It waits for an open
  /// one.
  @Override
  void check(List<HistoryBreak> breaks, long now) {
    var missed =
        breaks.stream()
            .filter(one -> UNLOGGED.contains(one.cause()) && one.isAfter(checkpoint()))
            .toList();
    if (missed.stream().anyMatch(one -> one.isAfter(now))) {
      return;
    }
    if (!isChecked()) {
      resumeAfter = missed.isEmpty() ? resumeAfter : null;
      passCheck(now);
    } else if (!missed.isEmpty()) {
      end(FeedErrors.busy(id().region(), missed.getFirst().describe()));
    } else if (isCheckComplete()) {
      passCheck(now);
    }
  }

  /// Sends the remaining changes, and advances the resolved ts.
  ///
  /// @param appliedIndex all writes up to it have been added
  /// @param now allocated before the writes were taken
  void finishRound(RegionView view, long appliedIndex, long now) {
    index = Math.max(index, appliedIndex);
    roundsSinceSent++;
    boolean isDue =
        sentIndex == 0
            || unsent.getChangesCount() > 0
            || (index > sentIndex && roundsSinceSent >= POSITION_ROUNDS);
    if (state() == State.INITIALIZED && isDue) {
      unsent.setPosition(
          RawPosition.newBuilder()
              .setRegionId(id().region())
              .setEpochVersion(view.region().epoch().version())
              .setIndex(index));
      sentIndex = index;
      roundsSinceSent = 0;
    }
    flush(view);
    if (resolveTo(now, hasNews)) {
      hasNews = false;
    }
  }
}
