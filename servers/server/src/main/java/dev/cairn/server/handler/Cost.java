package dev.cairn.server.handler;

import com.google.protobuf.Message;
import dev.cairn.rpc.txn.RequestSources;
import java.util.function.Function;
import kvproto.kvrpcpb.Context;

/// The column of the RPC table that quotas read. Prices are not part of it.
///
/// @param weight how a request is treated while its tenant is beyond a quota
/// @param work what a request has used besides its own size, as its response shows
public record Cost<Q, R extends Message>(Function<Q, Weight> weight, Function<R, Work> work) {
  /// Which requests may pass ahead of a tenant's other work.
  public enum Weight {
    /// Only ends or keeps the locks of a transaction, which may block other tenants.
    SETTLES_LOCKS,
    /// A step in the renewal of a lease.
    RENEWS_LEASE,
    /// Reads or writes a few keys.
    SMALL,
    /// Any other request.
    LARGE;

    private static final int SMALL_KEYS_MAX = 16;

    /// The weight of a request for this many keys. `count` is unsigned.
    public static Weight ofKeys(int count) {
      return Integer.toUnsignedLong(count) <= SMALL_KEYS_MAX ? SMALL : LARGE;
    }

    /// The weight of a request of the kind that clients also send to renew a lease.
    public static Weight ofSource(Context context) {
      return context.getRequestSource().equals(RequestSources.LEASE_RENEWAL) ? RENEWS_LEASE : SMALL;
    }
  }

  /// The resources that a request has used.
  public record Work(long readBytes, long writtenBytes, long cpuNanos) {
    public static Work reading(long bytes) {
      return new Work(bytes, 0, 0);
    }
  }

  /// A large request that reads as much as it returns.
  static <Q, R extends Message> Cost<Q, R> ordinary() {
    return new Cost<>(_ -> Weight.LARGE, response -> Work.reading(response.getSerializedSize()));
  }
}
