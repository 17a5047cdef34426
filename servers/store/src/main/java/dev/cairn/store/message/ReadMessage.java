package dev.cairn.store.message;

import dev.cairn.engine.replicated.ReadIntent;
import dev.cairn.engine.replicated.ReadOutcome;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// The messages of reads that no lease covers.

public sealed interface ReadMessage extends PeerMessage {
  /// Calls back once a read is linearizable.
  ///
  /// @param version the epoch version that the read was validated against
  /// @param intent for a follower read, what the leader must check for locks
  record ReadIndex(long version, @Nullable ReadIntent intent, Consumer<ReadOutcome> callback)
      implements ReadMessage {}

  /// The leader's store has rejected a follower read because of a lock.
  @SuppressWarnings("ArrayRecordComponent") // read once, into a response
  record Blocked(long readId, byte[] lock) implements ReadMessage {}
}
