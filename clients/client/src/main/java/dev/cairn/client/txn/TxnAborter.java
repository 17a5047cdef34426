package dev.cairn.client.txn;

import dev.cairn.client.routing.KeyCodec;
import dev.cairn.client.routing.Router;
import dev.cairn.rpc.txn.TxnStatus;
import io.opentelemetry.api.trace.TracerProvider;
import java.time.Duration;
import java.util.List;
import java.util.OptionalLong;
import java.util.stream.LongStream;
import kvproto.kvrpcpb.LockInfo;

/// Ends another client's transaction, as if its locks had expired. Locks can expire at any moment,
/// so this cannot undo a commit. Thread-safe.
public final class TxnAborter {
  private final RegionRequestSender sender;
  private final LockResolver resolver;
  private final Duration timeout;

  public TxnAborter(TxnCluster cluster, Router router, KeyCodec codec, Duration timeout) {
    this.sender = new RegionRequestSender(cluster, router, codec, TracerProvider.noop().get(""));
    this.resolver = new LockResolver(sender);
    this.timeout = timeout;
  }

  /// Decides the transaction that holds or held `locks`, and removes them. Returns its commit ts, 0
  /// if it is rolled back, or nothing if the locks are outdated and must be looked up again.
  ///
  /// A pessimistic transaction can change its primary key. So each lock follows the decision at its
  /// own primary key, and a commit at any of them counts.
  public OptionalLong abort(List<LockInfo> locks) {
    var outcomes = LongStream.builder();
    for (var txn : TxnLocks.byTransaction(locks)) {
      var deadline = sender.deadlineIn(timeout);
      if (resolver.expire(txn, deadline) instanceof TxnStatus.Decided decided) {
        outcomes.add(decided.commitTs());
      } else {
        var unused = resolver.resolve(txn, deadline);
      }
    }
    return outcomes.build().max();
  }
}
