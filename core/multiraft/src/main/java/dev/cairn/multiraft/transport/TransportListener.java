package dev.cairn.multiraft.transport;

import java.io.IOException;
import java.nio.file.Path;

/// Receives messages and connection events from the transport. Thread-safe; only [#onFiles] blocks.
public interface TransportListener {
  /// Delivers a message to a peer on this store.
  void deliver(GroupMessage message);

  /// Whether this store would apply a snapshot that starts arriving now. If not, the sender retries
  /// later.
  default boolean acceptsSnapshots() {
    return true;
  }

  /// Whether this store would take the files of one of the group's log entries now.
  default boolean acceptsFiles(long group) {
    return false;
  }

  /// Moves the synced files of a log entry out of `directory`, and keeps them through a crash.
  default void onFiles(GroupMessage.EntryFiles message, Path directory) throws IOException {
    throw new IOException("this server's log entries have no files");
  }

  /// Reports that a message to a peer was dropped because its store is unreachable.
  void onUnreachable(long group, long peer);

  /// Reports that the connection to a store broke or could not be made. The store may be alive.
  default void onDisconnected(long store) {}

  /// Reports that a connection to a store was made.
  default void onConnected(long store) {}

  /// Reports that a store was permanently removed, so peers can stop sending to it. Called once for
  /// each removed store that the transport tried to send to.
  default void onStoreRemoved(long store) {}
}
