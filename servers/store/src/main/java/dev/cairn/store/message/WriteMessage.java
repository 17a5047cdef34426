package dev.cairn.store.message;

import dev.cairn.engine.replicated.Region;
import dev.cairn.engine.replicated.WriteListener;
import dev.cairn.multiraft.transport.GroupMessage;
import java.util.List;

/// The messages of writes and of the commands that are ordered with them.

public sealed interface WriteMessage extends PeerMessage {
  /// Proposes a client's write.
  record Write(WriteRequest request) implements WriteMessage {}

  /// Proposes that all replicas compute a checksum at the same log index.
  record ComputeChecksum(WriteListener callback) implements WriteMessage {}

  /// Proposes the deletion of all data in a range, unless the request is outdated. There is no
  /// response; the sender watches its replica.
  record DestroyRange(GroupMessage.DestroyRange request) implements WriteMessage {}

  /// The entry at `index` has started or finished a flashback. Apply is paused until `region` is
  /// published.
  record FlashbackApplied(long index, Region region, List<WriteListener> callbacks)
      implements WriteMessage {}
}
