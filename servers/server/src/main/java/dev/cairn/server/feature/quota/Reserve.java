package dev.cairn.server.feature.quota;

import com.google.protobuf.Message;
import dev.cairn.server.handler.Cost.Weight;
import org.jspecify.annotations.Nullable;

/// A part of a quota's rate with which some requests pass while the tenant is in debt.
///
/// They are still charged to the quota, and the parts add up to less than the whole. So the debt
/// shrinks whatever a client claims about its requests.
enum Reserve {
  /// Lease renewals, and requests that keep or end the locks of a transaction. It saves enough for
  /// many leases that are due together.
  LOCKS(0.5, 5),

  /// Other reads and writes of a few small keys. A flood of them leaves [#LOCKS] untouched.
  SMALL_REQUESTS(0.25, 1);

  /// Enough for the renewal of a lock with the longest prefix and name.
  private static final int REQUEST_BYTES_MAX = 8 << 10;

  final double partOfRate;
  final double burstSeconds;

  Reserve(double partOfRate, double burstSeconds) {
    this.partOfRate = partOfRate;
    this.burstSeconds = burstSeconds;
  }

  /// The reserve that a request may use, if any.
  static @Nullable Reserve of(Message request, Weight weight) {
    if (request.getSerializedSize() > REQUEST_BYTES_MAX) {
      return null;
    }
    return switch (weight) {
      case SETTLES_LOCKS, RENEWS_LEASE -> LOCKS;
      case SMALL -> SMALL_REQUESTS;
      case LARGE -> null;
    };
  }
}
