package dev.cairn.cdc;

import dev.cairn.base.bytes.Key;
import dev.cairn.base.bytes.KeyRange;
import dev.cairn.engine.ColumnFamily;
import dev.cairn.engine.Reads;
import dev.cairn.engine.replicated.Receipt;
import dev.cairn.engine.replicated.RegionView;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Reads the receipts of function calls in a raw subscription's range, and then its images.
final class ReceiptScan implements FeedScan {
  private final RawSubscription subscription;
  private final Reads snapshot;
  private final KeyRange anchors;
  private final ImageScan images;
  private final List<Receipt> part = new ArrayList<>();
  private @Nullable Key next;
  private boolean isImage;

  /// @param from the first data key to read
  /// @param images reads the same snapshot, and closes it
  ReceiptScan(RawSubscription subscription, Reads snapshot, Key from, ImageScan images) {
    this.subscription = subscription;
    this.snapshot = snapshot;
    this.anchors = subscription.range();
    this.next = from;
    this.images = images;
  }

  @Override
  public boolean read() {
    if (next == null) {
      isImage = true;
      return images.read();
    }
    next = readFrom(next);
    return false;
  }

  /// Returns the first key that did not fit, or null.
  private @Nullable Key readFrom(Key from) {
    long bytes = 0;
    for (int slot = 0; slot < Receipt.SLOTS; slot++) {
      var keys = Receipt.inSlot(slot, anchors);
      if (from.compareTo(keys.end()) >= 0) {
        continue;
      }
      try (var cursor =
          snapshot.cursor(
              ColumnFamily.RAFT, keys.contains(from) ? new KeyRange(from, keys.end()) : keys)) {
        for (boolean more = cursor.seekToFirst(); more; more = cursor.next()) {
          if (bytes >= STEP_BYTES) {
            return Key.of(cursor.key());
          }
          var receipt = Receipt.ofData(cursor.key(), cursor.value());
          part.add(receipt);
          bytes += (long) receipt.key().length() + receipt.value().length;
        }
      }
    }
    return null;
  }

  @Override
  public boolean isIntact() {
    return images.isIntact();
  }

  @Override
  public void send(RegionView view, boolean isLast) {
    if (isImage) {
      images.send(view, isLast);
    } else {
      subscription.addStoredReceipts(part, next, view);
      part.clear();
    }
  }

  @Override
  public boolean isOutdated() {
    return images.isOutdated();
  }

  @Override
  public void abandon(RegionView view) {
    images.abandon(view);
  }

  @Override
  public void close() {
    images.close();
  }
}
