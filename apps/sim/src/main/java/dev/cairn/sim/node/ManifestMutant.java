package dev.cairn.sim.node;

import dev.cairn.backup.format.FileRef;
import dev.cairn.backup.format.FlushManifest;
import dev.cairn.backup.format.JsonFile;
import dev.cairn.backup.format.RecordFile;
import dev.cairn.backup.storage.ExternalStorage;
import dev.cairn.backup.storage.ForwardingStorage;
import dev.cairn.backup.storage.MemoryStorage;
import java.util.List;
import java.util.Objects;

/// Implements [Mutant#CHECKPOINT_AHEAD_OF_DATA] and [Mutant#NO_INITIAL_SCAN] by changing each flush
/// manifest on its way to the storage.
final class ManifestMutant extends ForwardingStorage {
  private final Mutant mutant;
  private final DurableLog log;

  ManifestMutant(ExternalStorage target, Mutant mutant, DurableLog log) {
    super(target);
    this.mutant = mutant;
    this.log = log;
  }

  @Override
  public void write(String name, byte[] data) {
    if (!name.startsWith(FlushManifest.DIRECTORY)) {
      super.write(name, data);
      return;
    }
    var copy = new MemoryStorage();
    copy.write(name, data);
    var flush = Objects.requireNonNull(JsonFile.read(copy, name, FlushManifest.class));
    // The first scans are kept, so that only a change of leader or Region loses data.
    boolean omitsScans = mutant == Mutant.NO_INITIAL_SCAN && log.checkpoint() != 0;
    JsonFile.write(
        target(),
        name,
        new FlushManifest(
            flush.taskStartTs(),
            flush.store(),
            flush.flushTs(),
            flush.maxTs(),
            flush.files().stream().filter(file -> !omitsScans || !isScan(file)).toList(),
            omitsScans ? List.of() : flush.images(),
            mutant == Mutant.CHECKPOINT_AHEAD_OF_DATA ? atFlushTs(flush) : flush.checkpoints(),
            flush.previous(),
            flush.scannedFromTs()));
  }

  /// Only in a snapshot do all records share one position.
  private boolean isScan(FileRef file) {
    return RecordFile.read(log.storage(), file).stream()
        .allMatch(batch -> batch.position().plus(1).equals(batch.position()));
  }

  private static List<FlushManifest.Checkpoint> atFlushTs(FlushManifest flush) {
    return flush.checkpoints().stream()
        .map(one -> new FlushManifest.Checkpoint(one.range(), Math.max(one.ts(), flush.flushTs())))
        .toList();
  }
}
