package dev.cairn.client.txn;

import dev.cairn.base.env.Clock;
import dev.cairn.base.env.RandomSource;
import dev.cairn.client.routing.KeyCodec;
import dev.cairn.client.routing.Router;
import dev.cairn.rpc.txn.TxnStatus;
import io.opentelemetry.api.trace.TracerProvider;
import java.time.Duration;
import java.util.OptionalLong;
import kvproto.kvrpcpb.LockInfo;

/// Resolves locks for readers that do not use a [Snapshot], such as a backup. Thread-safe.
public final class ReadLockResolver {
  private final RegionRequestSender sender;
  private final LockResolver resolver;

  /// Creates a resolver for the locks of `cluster`.
  ///
  /// @param codec decides the API version of the requests; its keyspace does not matter
  public ReadLockResolver(TxnCluster cluster, KeyCodec codec, Clock clock, RandomSource random) {
    this.sender =
        new RegionRequestSender(
            cluster, new Router(clock, random), codec, TracerProvider.noop().get(""));
    this.resolver = new LockResolver(sender);
  }

  /// Checks the lock's transaction, and removes the lock in the background if it has finished.
  /// Throws `CairnException` after `timeout`.
  ///
  /// @return the commit ts if it committed at or before `readTs`; 0 if it commits later or never;
  ///   empty if the reader must wait for it
  public OptionalLong resolve(LockInfo lock, long readTs, Duration timeout) {
    var status = resolver.resolveForRead(TxnLocks.of(lock), readTs, sender.deadlineIn(timeout));
    if (status instanceof TxnStatus.Decided decided) {
      return OptionalLong.of(decided.isVisibleAt(readTs) ? decided.commitTs() : 0);
    }
    return status instanceof TxnStatus.Alive ? OptionalLong.empty() : OptionalLong.of(0);
  }
}
