package dev.cairn.cdc;

import kvproto.cdcpb.ChangeDataEvent;

/// The client's end of a [FeedStream]. No method may block. Thread: the worker's loop.
public interface FeedSink {
  /// Whether the transport has sent nearly all earlier messages. When this becomes true again, call
  /// [FeedWorker#onReady].
  boolean isReady();

  void send(ChangeDataEvent message);

  /// Asks for the client's next request.
  void requestNext();

  /// Closes the connection, which frees the messages that the client has not read.
  void disconnect();
}
