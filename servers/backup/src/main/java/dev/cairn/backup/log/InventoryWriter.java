package dev.cairn.backup.log;

import dev.cairn.backup.format.DefinitionsFile;
import dev.cairn.backup.format.DestroyedRange;
import dev.cairn.backup.format.FlushManifest;
import dev.cairn.backup.format.JsonFile;
import dev.cairn.backup.format.LogInventory;
import dev.cairn.backup.storage.ExternalStorage;
import dev.cairn.base.tso.Timestamps;
import java.util.ArrayList;
import java.util.List;

/// Keeps the [LogInventory] of one session up to date. Add a file only once it is durable.
///
/// Thread: the flush thread; [#hasWritten] from any.
final class InventoryWriter {
  /// With this many events, the next flush starts a new inventory, since each is rewritten whole.
  static final int EVENTS_MAX = 256;

  private final ExternalStorage storage;
  private final long taskStartTs;
  private final long store;
  private final List<LogInventory.Definitions> definitions = new ArrayList<>();
  private final List<DestroyedRange> destroyed = new ArrayList<>();
  private long sinceTs;
  private long flushTs;
  private long maxTs;
  private volatile boolean hasWritten;

  InventoryWriter(ExternalStorage storage, long taskStartTs, long store) {
    this.storage = storage;
    this.taskStartTs = taskStartTs;
    this.store = store;
  }

  /// Writes the session's first inventory, unless that is done. Call it before adding a file.
  ///
  /// @param ts a timestamp from PD that no flush of the session precedes
  void open(long ts) {
    if (!hasWritten) {
      sinceTs = sinceTs == 0 ? ts : sinceTs;
      write(flushTs);
      hasWritten = true;
    }
  }

  /// Whether the storage has accepted a write of this session.
  boolean hasWritten() {
    return hasWritten;
  }

  void add(DefinitionsFile file) {
    definitions.add(new LogInventory.Definitions(file.sinceTs(), file.ts()));
    write(flushTs);
  }

  void add(DestroyedRange range) {
    destroyed.add(range);
    write(flushTs);
  }

  void add(FlushManifest flush) {
    maxTs = Timestamps.max(maxTs, flush.maxTs());
    write(flush.flushTs());
    flushTs = flush.flushTs();
    if (definitions.size() + destroyed.size() >= EVENTS_MAX) {
      sinceTs = flushTs;
      definitions.clear();
      destroyed.clear();
    }
  }

  private void write(long lastFlushTs) {
    var inventory =
        new LogInventory(taskStartTs, store, sinceTs, lastFlushTs, maxTs, definitions, destroyed);
    JsonFile.write(storage, inventory.objectName(), inventory);
  }
}
