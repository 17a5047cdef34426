package dev.cairn.multiraft.transport;

import java.util.function.Consumer;

/// Sends messages to other stores. Thread-safe; never blocks.
///
/// Messages may be lost, delayed, duplicated or reordered, which Raft tolerates. A message that
/// cannot be sent is dropped and reported to [TransportListener#onUnreachable].
public interface Transport {
  /// Queues a message; it may not be sent until the next [#flush].
  void send(GroupMessage message);

  /// Sends the queued messages.
  void flush();

  /// Streams a snapshot in checksummed chunks, with its InstallSnapshot `message`. `done` is called
  /// with the result on a transport thread.
  void sendSnapshot(
      GroupMessage.OfRaft message, OutgoingSnapshot snapshot, Consumer<SnapshotResult> done);

  /// Streams the files of a log entry to [TransportListener#onFiles], as a snapshot is streamed.
  default void sendFiles(
      GroupMessage.EntryFiles message, OutgoingSnapshot files, Consumer<SnapshotResult> done) {
    done.accept(SnapshotResult.FAILED);
  }

  /// Calls `found` with a store's address (host:port) on any thread, or never if it is unknown.
  default void locate(long store, Consumer<String> found) {}

  /// The result of sending a snapshot.
  enum SnapshotResult {
    /// The receiver has the complete snapshot.
    DELIVERED,
    /// The receiver is not accepting snapshots now.
    RECEIVER_BUSY,
    /// The snapshot did not arrive.
    FAILED
  }
}
