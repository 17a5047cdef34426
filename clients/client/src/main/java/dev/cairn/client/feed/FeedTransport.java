package dev.cairn.client.feed;

import java.time.Duration;
import kvproto.cdcpb.ChangeDataEvent;
import kvproto.cdcpb.ChangeDataRequest;
import org.jspecify.annotations.Nullable;

/// The `EventFeedV2` streams of one reader, with `stream-multiplexing`.
public interface FeedTransport extends AutoCloseable {
  /// Opens a stream to a store, or throws `CairnException`.
  Stream open(long store, Duration timeout);

  /// The next delivery of any stream, in order for each; null after `timeout`.
  @Nullable Delivery poll(Duration timeout);

  /// Cancels all streams. Any thread.
  @Override
  void close();

  /// One call.
  interface Stream {
    void send(ChangeDataRequest request);

    void cancel();
  }

  /// A message, or the end of its stream.
  ///
  /// @param message null at the end
  /// @param failure why it has ended
  /// @param isDenied whether another attempt would fail too
  record Delivery(
      Stream stream, @Nullable ChangeDataEvent message, String failure, boolean isDenied) {}
}
