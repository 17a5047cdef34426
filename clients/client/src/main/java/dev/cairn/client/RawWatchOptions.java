package dev.cairn.client;

/// Where a [RawWatch] starts. Immutable.
public final class RawWatchOptions {
  final boolean hasSnapshot;

  private RawWatchOptions(boolean hasSnapshot) {
    this.hasSnapshot = hasSnapshot;
  }

  /// The writes that begin after [CairnClient#watchRaw(Range, RawWatchOptions)] has returned, and
  /// perhaps some earlier ones. That call waits until every Region of the range is subscribed.
  public static RawWatchOptions fromNow() {
    return new RawWatchOptions(false);
  }

  /// Begins with [images][RawChange.Image] of the whole range. The first checkpoint follows the
  /// last of them. Opening such a watch does not wait for the stores.
  public RawWatchOptions withSnapshot() {
    return new RawWatchOptions(true);
  }
}
