package dev.cairn.client.feed;

import dev.cairn.base.error.CairnException;
import dev.cairn.client.error.UnavailableException;
import dev.cairn.client.internal.TxnContext;
import dev.cairn.client.routing.KeyCodec;
import dev.cairn.client.routing.ScanCursor;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import kvproto.cdcpb.RawEvent;

/// Collects the changes of a range of raw keys in the order of their arrival. That is each key's
/// order, because a key has one subscription at a time, which starts no earlier than the last one
/// ended. Not thread-safe.
public final class RawFeedReader {

  private static final Duration STEP = Duration.ofMillis(100);

  /// For the changes that arrive while a watch from now on is being opened.
  private static final long OPENING_BYTES_MAX = 64 << 20;

  private static final int CHANGE_BYTES = 128;

  private final RangeFeed feed;
  private final StallTimer stall;
  private final long startTs;
  private List<RawEvent.Change> received = new ArrayList<>();
  private long receivedBytes;

  private RawFeedReader(
      TxnContext context,
      KeyCodec codec,
      FeedTransport transport,
      ScanCursor range,
      Span.Start start,
      boolean withReceipts) {
    var keys =
        new RangeFeed.Keys(
            codec,
            true,
            "a range is being destroyed or recovered, or the stores cannot reach PD",
            (gap, target) -> new RawSpan(gap, target, codec, withReceipts, this::add));
    this.feed = new RangeFeed(context, transport, keys, range, start);
    this.stall = new StallTimer(context.router().clock(), () -> {});
    this.startTs = start.position();
  }

  /// A reader that begins with images of the whole range.
  ///
  /// @param now a new timestamp
  public static RawFeedReader withImages(
      TxnContext context,
      KeyCodec codec,
      FeedTransport transport,
      ScanCursor range,
      long now,
      boolean withReceipts) {
    return new RawFeedReader(context, codec, transport, range, Span.Start.after(now), withReceipts);
  }

  /// A reader of all later writes. It closes the transport and throws if it cannot subscribe to
  /// every Region in time.
  ///
  /// @param now a new timestamp
  public static RawFeedReader fromNow(
      TxnContext context, KeyCodec codec, FeedTransport transport, ScanCursor range, long now) {
    var reader =
        new RawFeedReader(context, codec, transport, range, Span.Start.fromNow(now), false);
    var deadline = context.router().deadlineIn(context.timeout());
    try {
      while (reader.feed.skippingParts() > 0) {
        if (deadline.expired() || reader.receivedBytes > OPENING_BYTES_MAX) {
          throw new UnavailableException(
              "cannot subscribe to all Regions of the range: " + reader.feed.obstacle(), null);
        }
        context.calls().checkOpen();
        reader.feed.step(deadline.remainingAtMost(STEP));
      }
    } catch (CairnException | IllegalStateException e) {
      transport.close();
      throw e;
    }
    return reader;
  }

  private void add(RawEvent.Change change) {
    received.add(change);
    receivedBytes += CHANGE_BYTES + change.getSerializedSize();
  }

  /// Every write that was acknowledged before this timestamp has been received; 0 until all Regions
  /// have reported one.
  public long checkpoint() {
    return feed.resolvedTs() > startTs ? feed.resolvedTs() : 0;
  }

  /// Why the checkpoint does not advance, if it has not for a few seconds.
  public Optional<String> obstacle() {
    return stall.obstacle(feed);
  }

  /// Handles one message. Returns false if none came in time.
  public boolean receive(Duration timeout) {
    long before = feed.resolvedTs();
    boolean hasReceived = stall.step(feed, timeout);
    if (feed.resolvedTs() > before) {
      stall.onAdvanced();
    }
    return hasReceived;
  }

  /// The memory of the changes that were not taken; 0 if there are none.
  public long receivedBytes() {
    return receivedBytes;
  }

  /// Removes the changes that were received.
  public List<RawEvent.Change> take() {
    var taken = received;
    received = new ArrayList<>();
    receivedBytes = 0;
    return taken;
  }
}
