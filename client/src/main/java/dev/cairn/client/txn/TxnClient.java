package dev.cairn.client.txn;

import com.google.protobuf.ByteString;
import dev.cairn.base.env.Clock;
import dev.cairn.base.env.Dice;
import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.ErrorCode;
import dev.cairn.client.txn.Regions.Attempt;
import io.opentelemetry.api.trace.Tracer;
import io.opentelemetry.api.trace.TracerProvider;
import java.time.Duration;
import kvproto.kvrpcpb.DeleteRangeRequest;
import kvproto.kvrpcpb.DeleteRangeResponse;

/// Begins transactions on one cluster. Thread-safe.
///
/// ```
/// var transaction = client.begin();
/// var balance = transaction.get(account);
/// transaction.put(account, less(balance));
/// switch (transaction.commit()) { ... }
/// ```
///
/// An operation that times out throws [CairnException].
public final class TxnClient {
  private final TxnConfig config;
  private final Regions regions;
  private final LockResolver locks;

  /// Creates a client without tracing.
  public TxnClient(TxnCluster cluster, Clock clock, Dice dice, TxnConfig config) {
    this(cluster, clock, dice, config, TracerProvider.noop().get(""));
  }

  /// Creates a client that records a span for each request, as a child of the caller's span. Stores
  /// with a trace collector add their own spans.
  public TxnClient(TxnCluster cluster, Clock clock, Dice dice, TxnConfig config, Tracer tracer) {
    this.config = config;
    this.regions = new Regions(cluster, clock, dice, tracer);
    this.locks = new LockResolver(regions);
  }

  /// Begins a transaction, which sees everything committed before its first read.
  public Transaction begin() {
    return new Transaction(regions, locks, config);
  }

  /// Returns a new PD timestamp, greater than that of every earlier commit.
  public long now() {
    return regions.timestamp(regions.within(config.patience()));
  }

  /// Returns a snapshot at `timestamp`, which may be in the past but not in the future.
  public Snapshot at(long timestamp) {
    return new Snapshot(regions, locks, config.patience(), timestamp, Duration.ZERO);
  }

  /// Deletes all keys from `from` (inclusive) to `to` (exclusive) with their versions and locks,
  /// Region by Region. Not transactional and irreversible; use it only on ranges no longer in use.
  public void deleteRange(ByteString from, ByteString to) {
    var deadline = regions.within(config.patience());
    var backoff = regions.backoff();
    var next = from;
    while (ByteString.unsignedLexicographicalComparator().compare(next, to) < 0) {
      var start = next;
      var place = regions.locate(StoredKeys.of(start), deadline);
      var bound = place.range().end();
      boolean isLast = bound.isEmpty() || bound.compareTo(StoredKeys.of(to)) >= 0;
      var end = isLast ? to : StoredKeys.firstFrom(bound);
      var attempt =
          regions.ask(
              place,
              Rpc.DELETE_RANGE,
              context ->
                  DeleteRangeRequest.newBuilder()
                      .setContext(context)
                      .setStartKey(start)
                      .setEndKey(end)
                      .build(),
              deadline);
      if (!(attempt instanceof Attempt.Answered<DeleteRangeResponse>(var answer))) {
        regions.pause(backoff.next(), deadline);
      } else if (answer.getError().isEmpty()) {
        next = end;
      } else {
        throw new CairnException(ErrorCode.REQUEST_FAILED, "cannot delete: " + answer.getError());
      }
    }
  }
}
