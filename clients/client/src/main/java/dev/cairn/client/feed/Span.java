package dev.cairn.client.feed;

import com.google.protobuf.ByteString;
import dev.cairn.client.routing.Target;
import dev.cairn.rpc.channel.Backoff;
import kvproto.cdcpb.ChangeDataRequest;
import kvproto.cdcpb.Compatibility;
import kvproto.cdcpb.Event;
import kvproto.cdcpb.RawPosition;
import org.jspecify.annotations.Nullable;

/// The subscription to the part of a watched range that lies in one Region.
abstract class Span {
  private final Gap origin;
  private final Target target;
  private boolean isInitialized;
  private long resolvedTs;

  /// Wire keys without a subscription. An empty `high` is unbounded.
  ///
  /// @param dueNanos when to subscribe
  record Gap(ByteString low, ByteString high, Start start, Backoff backoff, long dueNanos) {
    long position() {
      return start.position;
    }

    Gap from(Start other) {
      return new Gap(low, high, other, backoff, dueNanos);
    }

    /// The same keys, due after the next delay.
    Gap retried(long nowNanos) {
      return new Gap(low, high, start, backoff, nowNanos + backoff.next().toNanos());
    }
  }

  /// What the reader already has of a gap.
  ///
  /// @param position all changes up to this timestamp have been received
  /// @param isFromNow whether the reader needs nothing from before the subscription
  /// @param rawPosition all raw changes up to it have been received; null if that is unknown
  record Start(long position, boolean isFromNow, @Nullable RawPosition rawPosition) {
    static Start after(long position) {
      return new Start(position, false, null);
    }

    /// @param now a recent timestamp
    static Start fromNow(long now) {
      return new Start(now, true, null);
    }
  }

  Span(Gap origin, Target target) {
    this.origin = origin;
    this.target = target;
  }

  /// Adds the fields for its kind of keys.
  abstract void describe(ChangeDataRequest.Builder request);

  /// Returns false if a commit lacks its prewrite, so that the range has to be scanned again.
  abstract boolean onEvent(Event event);

  /// Forgets what the next subscription sends again, and returns where that starts.
  abstract Start onEnd();

  /// Returns the obstacle if a refusal can pass. Otherwise throws `RejectedException`.
  String onRefused(Compatibility refusal) {
    throw FeedGapException.rejection(refusal);
  }

  /// The keys, and where it has started.
  final Gap origin() {
    return origin;
  }

  final Target target() {
    return target;
  }

  final boolean isInitialized() {
    return isInitialized;
  }

  final void onInitialized() {
    isInitialized = true;
  }

  /// Whether it has yet to begin, and will leave out all that happens until then.
  final boolean isSkipping() {
    return origin.start.isFromNow && !isInitialized;
  }

  final long resolvedTs() {
    return resolvedTs;
  }

  final long position() {
    return Math.max(origin.position(), resolvedTs);
  }

  final Gap keys() {
    return origin.from(Start.after(position()));
  }

  final void onResolved(long ts) {
    if (isInitialized) {
      resolvedTs = Math.max(resolvedTs, ts);
    }
  }

  final Gap end(long nowNanos) {
    if (resolvedTs > origin.position()) {
      origin.backoff.reset();
    }
    return origin.from(onEnd()).retried(nowNanos);
  }
}
