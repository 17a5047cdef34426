package dev.cairn.client;

import dev.cairn.client.feed.ReceiptListener;
import org.jspecify.annotations.Nullable;

/// Where a [RawWatch] starts. Immutable.
public final class RawWatchOptions {
  final boolean hasSnapshot;
  final @Nullable ReceiptListener receipts;

  private RawWatchOptions(boolean hasSnapshot, @Nullable ReceiptListener receipts) {
    this.hasSnapshot = hasSnapshot;
    this.receipts = receipts;
  }

  /// The writes that begin after [CairnClient#watchRaw(Range, RawWatchOptions)] has returned, and
  /// perhaps some earlier ones. That call waits until every Region of the range is subscribed.
  public static RawWatchOptions fromNow() {
    return new RawWatchOptions(false, null);
  }

  /// Begins with [images][RawChange.Image] of the whole range. The first checkpoint follows the
  /// last of them. Opening such a watch does not wait for the stores.
  public RawWatchOptions withSnapshot() {
    return new RawWatchOptions(true, receipts);
  }

  /// Not a public API. Like [#withSnapshot], and each poll first passes the receipts of function
  /// calls to `consumer`.
  public RawWatchOptions withSnapshotAndReceipts(ReceiptListener consumer) {
    return new RawWatchOptions(true, consumer);
  }
}
