package dev.cairn.cdc;

import dev.cairn.base.bytes.Key;
import dev.cairn.base.bytes.KeyRange;
import dev.cairn.engine.ColumnFamily;
import dev.cairn.engine.replicated.RegionView;
import dev.cairn.mvcc.read.RawPairScan;
import kvproto.cdcpb.RawEvent;
import org.jspecify.annotations.Nullable;

/// Reads the live raw pairs of a range, as images of adjacent parts.
final class ImageScan implements FeedScan {
  private final RawSubscription subscription;
  private final AppliedQueue.Start start;
  private final KeyRange range;
  private final FeedContext context;
  private final RawEncoder encoder;
  private @Nullable RawPairScan scan;
  private RawEvent.Image image = RawEvent.Image.getDefaultInstance();

  /// Where the last image ends and the next begins.
  private Key bound;

  /// Takes over the snapshot.
  ImageScan(
      RawSubscription subscription, AppliedQueue.Start start, KeyRange range, FeedContext context) {
    this.subscription = subscription;
    this.start = start;
    this.range = range;
    this.context = context;
    this.encoder = new RawEncoder(context.classifier().format());
    this.bound = range.start();
  }

  /// Between steps, the scan stands on the first pair of the next image.
  @Override
  public boolean read() {
    boolean hasMore = true;
    if (scan == null) {
      scan =
          new RawPairScan(
              start.snapshot(),
              ColumnFamily.DEFAULT,
              range,
              start.region().range(),
              context.classifier());
      hasMore = scan.next();
    }
    long nowSeconds = context.clusterTime().wallMillis() / 1_000;
    var pairs = RawEvent.Image.newBuilder();
    long bytes = 0;
    for (int i = 0; hasMore && i < STEP_RECORDS && bytes < STEP_BYTES; i++) {
      var pair = scan.isRaw() ? encoder.pair(scan.key(), scan.value(), nowSeconds) : null;
      if (pair != null) {
        pairs.addPairs(pair);
        bytes += pair.getSerializedSize();
      }
      hasMore = scan.next();
    }
    var part = new KeyRange(bound, hasMore ? Key.of(scan.key()) : range.end());
    image = pairs.setRange(encoder.range(part)).build();
    bound = part.end();
    return !hasMore;
  }

  @Override
  public boolean isIntact() {
    return subscription.isSnapshotIntact();
  }

  @Override
  public void send(RegionView view, boolean isLast) {
    subscription.addImage(image, bound, view);
    image = RawEvent.Image.getDefaultInstance();
    if (isLast) {
      subscription.releaseHeld(view);
      subscription.enter(FeedSubscription.State.INITIALIZED);
    }
  }

  @Override
  public boolean isOutdated() {
    return subscription.holdsTooMuch();
  }

  @Override
  public void abandon(RegionView view) {
    subscription.releaseHeld(view);
  }

  @Override
  public void close() {
    if (scan != null) {
      scan.close();
    }
    start.snapshot().close();
  }
}
