package dev.cairn.store.snapshot;

import dev.cairn.base.env.Disk;
import dev.cairn.engine.ColumnFamily;
import dev.cairn.engine.Cursor;
import dev.cairn.engine.Engine;
import dev.cairn.engine.Snapshot;
import dev.cairn.engine.SstWriter;
import dev.cairn.engine.replicated.Receipt;
import dev.cairn.engine.replicated.Region;
import dev.cairn.multiraft.transport.OutgoingSnapshot;
import dev.cairn.multiraft.transport.ReceivedSnapshot;
import dev.cairn.raft.log.SnapshotMeta;
import dev.cairn.store.region.ApplyState;
import dev.cairn.store.region.LocalPeerState;
import dev.cairn.store.region.LocalStateStorage;
import dev.cairn.store.region.RaftConfigurationMapper;
import dev.cairn.store.region.RegionCursors;
import dev.cairn.store.region.StoreSafePoints;
import dev.cairn.store.region.StoredReceipts;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.zip.CRC32C;

/// Builds Region snapshots. Blocks on the disk, so it runs on a pool.
///
/// The data, the Region state and the applied index are written in one batch and read from one
/// engine snapshot, so they are consistent without coordination with the apply worker.
public final class SnapshotBuilder {
  private static final long FILE_BYTES_MAX = 128L << 20;
  private static final int READ_BYTES = 128 << 10;

  private final Engine engine;
  private final Disk disk;

  public SnapshotBuilder(Engine engine, Disk disk) {
    this.engine = engine;
    this.disk = disk;
  }

  /// A snapshot that is ready to be sent.
  public record Built(SnapshotMeta meta, OutgoingSnapshot files) {}

  /// Builds a snapshot of the Region in a new directory. Empty if the Region is absent, is merging
  /// or is installing a snapshot.
  public Optional<Built> build(long region, Path directory) throws IOException {
    try (var snapshot = engine.snapshot()) {
      var state = LocalStateStorage.peer(snapshot, region);
      if (state.isEmpty() || state.get().phase() != LocalPeerState.Phase.NORMAL) {
        return Optional.empty();
      }
      var applied = LocalStateStorage.applied(snapshot, region);
      snapshot.prepareBulkScan();
      // Deleting a peer's data may drop whole files, which an engine snapshot loses but an open
      // cursor keeps. The peer's state changes first, so if it is unchanged now, the cursors see
      // all the data.
      try (var cursors = new RegionCursors(snapshot, state.get().region())) {
        if (hasChangedSince(snapshot, state.get().region())) {
          return Optional.empty();
        }
        disk.createDirectories(directory);
        return Optional.of(build(state.get(), applied, snapshot, cursors, directory));
      }
    }
  }

  /// A split counts too: the new Region can be destroyed without a change to this one's state.
  private boolean hasChangedSince(Snapshot snapshot, Region before) {
    long region = before.id();
    var now = LocalStateStorage.peer(engine, region);
    return now.isEmpty()
        || now.get().phase() != LocalPeerState.Phase.NORMAL
        || now.get().region().epoch().version() != before.epoch().version()
        || !LocalStateStorage.restoredAt(engine, region)
            .equals(LocalStateStorage.restoredAt(snapshot, region));
  }

  private Built build(
      LocalPeerState state,
      ApplyState applied,
      Snapshot snapshot,
      RegionCursors cursors,
      Path directory)
      throws IOException {
    var region = state.region();
    var files = new ArrayList<SnapshotHeader.FileInfo>();
    for (var family : RegionCursors.FAMILIES) {
      writeFamily(family, cursors.of(family), directory, files);
    }
    for (int slot = 0; slot < Receipt.SLOTS; slot++) {
      try (var receipts =
          snapshot.cursor(ColumnFamily.RAFT, StoredReceipts.range(slot, region.range()))) {
        writeFamily(ColumnFamily.RAFT, receipts, directory, files);
      }
    }
    var header =
        new SnapshotHeader(region, state.mergedSources(), files, StoreSafePoints.read(engine));
    return new Built(
        new SnapshotMeta(applied.index(), applied.term(), RaftConfigurationMapper.of(region)),
        new OutgoingSnapshot(directory, files.size(), header.encode()));
  }

  private void writeFamily(
      ColumnFamily family, Cursor cursor, Path directory, List<SnapshotHeader.FileInfo> files)
      throws IOException {
    boolean more = cursor.seekToFirst();
    while (more) {
      var path = ReceivedSnapshot.fileIn(directory, files.size());
      try (SstWriter writer = engine.sstWriter(path)) {
        while (more && writer.sizeBytes() < FILE_BYTES_MAX) {
          writer.put(cursor.key(), cursor.value());
          more = cursor.next();
        }
        writer.finish();
      }
      try (var file = disk.openForRead(path)) {
        files.add(new SnapshotHeader.FileInfo(family, file.size(), checksum(file)));
      }
    }
  }

  /// CRC-32C of a whole file.
  public static int checksum(Disk.File file) throws IOException {
    var crc = new CRC32C();
    var buffer = ByteBuffer.allocate(Math.clamp(file.size(), 1, READ_BYTES));
    long position = 0;
    while (true) {
      buffer.clear();
      int read = file.read(buffer, position);
      if (read == 0) {
        return (int) crc.getValue();
      }
      crc.update(buffer.flip());
      position += read;
    }
  }
}
