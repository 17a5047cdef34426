package dev.cairn.store.message;

import dev.cairn.engine.replicated.WriteListener;
import dev.cairn.store.command.IngestCommand;
import java.util.List;

/// The messages of file ingestion.
public sealed interface IngestMessage extends PeerMessage {
  /// Proposes an ingest whose files a quorum has, only in `readTerm` unless that is 0.
  record Propose(IngestCommand command, long readTerm, WriteListener callback)
      implements IngestMessage {}

  /// Another store has delivered files for this Region.
  record FilesArrived() implements IngestMessage {}

  /// A follower needs the files of the entry at `index`, which this store no longer has.
  record FilesLost(long index) implements IngestMessage {}

  /// The entry at `index` is applied. Apply is paused until this is handled.
  record Applied(long index, List<WriteListener> callbacks) implements IngestMessage {}
}
