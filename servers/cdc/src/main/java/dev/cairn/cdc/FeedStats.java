package dev.cairn.cdc;

/// The state of a store's change feeds.
///
/// @param scans the subscriptions whose incremental scan is running or waiting
/// @param lagMillis the age of the oldest resolved ts, or checkpoint if there is none yet
/// @param rows sent or queued since the start
/// @param congestions the subscriptions that have ended for lack of memory or a stalled client
public record FeedStats(
    long streams,
    long subscriptions,
    long scans,
    long bufferedBytes,
    long lagMillis,
    long rows,
    long congestions) {
  public static final FeedStats NONE = new FeedStats(0, 0, 0, 0, 0, 0, 0);
}
