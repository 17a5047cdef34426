package dev.cairn.client;

import com.google.protobuf.ByteString;
import dev.cairn.client.error.RejectedException;
import dev.cairn.client.feed.FeedTransport;
import dev.cairn.client.feed.RawFeedReader;
import dev.cairn.client.internal.TxnContext;
import dev.cairn.client.routing.KeyCodec;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Consumer;
import kvproto.cairnpb.CallReceipt;
import kvproto.cdcpb.RawEvent;
import org.jspecify.annotations.Nullable;

/// The changes of a range of raw keys. A copy that applies them in order converges to the range,
/// and none of its keys goes back to an older value.
///
/// ```
/// try (var watch = client.watchRaw(Range.prefix("sensor/"))) {
///   watch.poll(Duration.ofSeconds(1)).ifPresent(set -> System.out.println(set.changes()));
/// }
/// ```
///
/// Raw keys have no history. So the watch replaces the changes that it may have missed, as after a
/// split or a failover, with [images][RawChange.Image], and it cannot be resumed once it is closed.
/// It waits for as long as the cluster is unavailable. If it is refused, as for the caller's role,
/// it throws [RejectedException] from then on. For one thread at a time, except for [#close].
public final class RawWatch implements AutoCloseable {
  private static final Duration STEP = Duration.ofMillis(500);

  /// How many messages that have already arrived are still handled once a set is due.
  private static final int LATE_MESSAGES_MAX = 256;

  private static final int SET_BYTES = 1 << 20;

  private final TxnContext context;
  private final KeyCodec codec;
  private final FeedTransport transport;
  private final RawFeedReader reader;
  private final @Nullable Consumer<CallReceipt> receipts;
  private @Nullable RejectedException failure;
  private long checkpoint;
  private volatile boolean isClosed;

  /// Not a public API. Applications use [CairnClient#watchRaw(Range, RawWatchOptions)].
  ///
  /// @param codec of the raw keys
  public RawWatch(
      Transactions transactions,
      KeyCodec codec,
      FeedTransport transport,
      Range range,
      RawWatchOptions options) {
    var keys = range.cursor(codec, false);
    if (keys.isDone()) {
      throw new IllegalArgumentException("the range " + range + " is empty");
    }
    this.context = transactions.context();
    this.codec = codec;
    this.transport = transport;
    this.receipts = options.receipts;
    this.reader =
        options.hasSnapshot
            ? RawFeedReader.withImages(
                context, codec, transport, keys, transactions.timestamp(), receipts != null)
            : RawFeedReader.fromNow(context, codec, transport, keys, transactions.timestamp());
  }

  /// The next set; empty after `timeout` or once the watch is closed. A request to PD can take
  /// longer. While nothing changes, sets with only a checkpoint come several times a second.
  public Optional<RawChangeSet> poll(Duration timeout) {
    if (failure != null) {
      throw failure;
    }
    try {
      receive(timeout);
    } catch (RejectedException e) {
      failure = e;
      transport.close();
      throw e;
    }
    if (isClosed || !hasSet()) {
      return Optional.empty();
    }
    long advanced = reader.checkpoint() > checkpoint ? reader.checkpoint() : 0;
    checkpoint = reader.checkpoint();
    var changes = new ArrayList<RawChange>();
    for (var change : reader.take()) {
      if (!change.hasReceipt()) {
        changes.add(toChange(change));
      } else if (receipts != null) {
        var receipt = change.getReceipt();
        receipts.accept(receipt.toBuilder().setKey(codec.toUser(receipt.getKey())).build());
      }
    }
    return Optional.of(new RawChangeSet(List.copyOf(changes), advanced));
  }

  /// A timestamp from PD. The sets so far reflect every write in the range that was acknowledged
  /// before PD issued it, and perhaps later ones. Empty until a set has had a checkpoint.
  public OptionalLong checkpoint() {
    return checkpoint == 0 ? OptionalLong.empty() : OptionalLong.of(checkpoint);
  }

  /// Why the checkpoint does not advance, if it has not for a few seconds.
  public Optional<String> obstacle() {
    return reader.obstacle();
  }

  private void receive(Duration timeout) {
    var deadline = context.router().deadlineIn(timeout);
    int late = 0;
    while (!isClosed && reader.receivedBytes() < SET_BYTES && late < LATE_MESSAGES_MAX) {
      context.calls().checkOpen();
      if (!hasSet() && !deadline.expired()) {
        reader.receive(deadline.remainingAtMost(STEP));
      } else if (reader.receive(Duration.ZERO)) {
        late++;
      } else {
        return;
      }
    }
  }

  private boolean hasSet() {
    return reader.receivedBytes() > 0 || reader.checkpoint() > checkpoint;
  }

  private RawChange toChange(RawEvent.Change change) {
    return switch (change.getKindCase()) {
      case PUT -> toPut(change.getPut());
      case DELETED_KEY -> new RawChange.Delete(codec.toUser(change.getDeletedKey()));
      case DELETED_RANGE -> new RawChange.DeleteRange(toRange(change.getDeletedRange()));
      case IMAGE ->
          new RawChange.Image(
              toRange(change.getImage().getRange()),
              change.getImage().getPairsList().stream().map(this::toPut).toList());
      case RECEIPT, KIND_NOT_SET ->
          throw new IllegalStateException("the reader passed an unknown change");
    };
  }

  private RawChange.Put toPut(RawEvent.Pair pair) {
    return new RawChange.Put(codec.toUser(pair.getKey()), pair.getValue(), pair.getExpiry());
  }

  private Range toRange(kvproto.kvrpcpb.KeyRange wire) {
    ByteString end = wire.getEndKey();
    boolean isBounded = !end.isEmpty() && end.startsWith(codec.prefix());
    return new Range(codec.toUser(wire.getStartKey()), isBounded ? codec.toUser(end) : null);
  }

  /// Ends the subscriptions, and wakes a thread that waits for a set. Any thread.
  @Override
  public void close() {
    isClosed = true;
    transport.close();
  }
}
