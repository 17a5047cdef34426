package dev.cairn.client.feed;

import dev.cairn.base.error.ReleasedMessages;
import dev.cairn.client.error.RejectedException;
import kvproto.cdcpb.Compatibility;

/// The cause of a [RejectedException] from a watch that may lack changes after its checkpoint. The
/// message says why.
public final class FeedGapException extends RuntimeException {
  private static final long serialVersionUID = 1;

  private FeedGapException(String gap) {
    super(gap, null, false, false);
  }

  /// The failure of a watch that must start again with a snapshot.
  public static RejectedException rejection(String gap) {
    return new RejectedException(gap + ReleasedMessages.FEED_GAP, new FeedGapException(gap));
  }

  /// The failure of a watch that a store has refused, with this cause if the reason is a gap.
  static RejectedException rejection(Compatibility refusal) {
    var text = refusal.getRequiredVersion();
    var gap = refusal.getCairnGap();
    if (gap.isEmpty() && text.endsWith(ReleasedMessages.FEED_GAP)) {
      gap = text.substring(0, text.length() - ReleasedMessages.FEED_GAP.length());
    }
    return gap.isEmpty()
        ? new RejectedException("cannot watch: " + text, null)
        : rejection("cannot watch: " + gap);
  }
}
