package dev.cairn.store.snapshot;

import dev.cairn.base.bytes.KeyRange;
import dev.cairn.base.env.Disk;
import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.CorruptionException;
import dev.cairn.base.error.ErrorCode;
import dev.cairn.base.error.Invariant;
import dev.cairn.engine.ColumnFamily;
import dev.cairn.engine.CorruptDataException;
import dev.cairn.engine.Engine;
import dev.cairn.engine.WriteBatch;
import dev.cairn.engine.replicated.Region;
import dev.cairn.multiraft.transport.ReceivedSnapshot;
import dev.cairn.store.lifecycle.PeerRemoval;
import dev.cairn.store.region.ApplyState;
import dev.cairn.store.region.DataKeys;
import dev.cairn.store.region.LocalPeerState;
import dev.cairn.store.region.LocalStateStorage;
import dev.cairn.store.region.StoredReceipts;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Installs a snapshot's data. Blocks on the disk, so it runs on a pool.
///
/// Each step is durable before the next: (1) the files are stored with a plan file that describes
/// them, and the peer is marked as applying; (2) the old data is deleted; (3) the files are
/// ingested; (4) the peer is marked as normal at the snapshot's index. After a crash in between,
/// [#resume] repeats (2) to (4). Before (1) the peer is unchanged; after (4) the log may still be
/// the old one, and is reset at the next start.
public final class SnapshotInstaller {
  private static final List<ColumnFamily> FAMILIES =
      List.of(ColumnFamily.DEFAULT, ColumnFamily.LOCK, ColumnFamily.WRITE);
  private static final String PLAN = "plan";

  private final Engine engine;
  private final Disk disk;
  private final Path root;

  /// @param root holds the files of installations in progress, in one directory per Region
  public SnapshotInstaller(Engine engine, Disk disk, Path root) {
    this.engine = engine;
    this.disk = disk;
    this.root = root;
  }

  /// The peers whose data a snapshot replaces.
  ///
  /// @param old the Region's previous local state; null for an uninitialized peer
  /// @param absorbed the stopped local peers of Regions that were merged into it
  public record Replaced(@Nullable Region old, List<LocalPeerState> absorbed) {}

  /// A snapshot to install.
  ///
  /// @param received the directory of its files, of which the installer takes ownership
  record Installation(
      SnapshotHeader header, ApplyState position, long peerId, Replaced replaced, Path received) {}

  /// Installs the snapshots of different Regions, which share the flushes of the engine. Takes
  /// ownership of the directories with the received files.
  void install(List<Installation> batch) throws IOException {
    for (var one : batch) {
      begin(one.header, one.position, one.peerId, one.replaced, one.received);
    }
    engine.flush();
    for (var one : batch) {
      replaceData(one.header, one.position, one.peerId);
    }
    engine.flush();
    for (var one : batch) {
      deleteFiles(one.header.region().id());
    }
  }

  private void begin(
      SnapshotHeader header, ApplyState position, long peerId, Replaced replaced, Path received)
      throws IOException {
    verify(header, received);
    var regionDir = regionDir(header.region().id());
    disk.deleteRecursively(regionDir);
    writePlan(received.resolve(PLAN), header, position);
    disk.createDirectories(root);
    disk.syncDirectory(
        Invariant.present(root.toAbsolutePath().getParent(), "parent directory of " + root));
    disk.syncDirectory(received);
    disk.rename(received, regionDir);
    disk.syncDirectory(root);
    try (var batch = engine.batch()) {
      // No files are dropped yet: until the applying state is durable, the peer needs its old data.
      if (replaced.old() != null) {
        deleteRange(batch, replaced.old());
      }
      for (var source : replaced.absorbed()) {
        deleteRange(batch, source.region());
        PeerRemoval.stageMergedTombstone(batch, source, header.region());
      }
      LocalStateStorage.putPeer(
          batch, new LocalPeerState(LocalPeerState.Phase.APPLYING, header.region(), peerId));
      LocalStateStorage.deleteApplied(batch, header.region().id());
      engine.write(batch);
    }
  }

  /// Finishes all interrupted installations and deletes leftover files.
  void recover() throws IOException {
    for (var state : LocalStateStorage.allPeers(engine)) {
      if (state.phase() == LocalPeerState.Phase.APPLYING) {
        resume(state);
      }
    }
    deleteLeftovers();
  }

  /// Finishes an installation that a crash interrupted.
  public void resume(LocalPeerState applying) throws IOException {
    var regionDir = regionDir(applying.region().id());
    var plan = regionDir.resolve(PLAN);
    if (!disk.exists(plan)) {
      throw new CorruptionException(
          plan,
          0,
          "missing, though region " + applying.region().id() + " is being restored from it");
    }
    ByteBuffer content;
    try (var file = disk.openForRead(plan)) {
      content = ByteBuffer.allocate(Math.toIntExact(file.size()));
      file.read(content, 0);
    }
    content.flip();
    var position = new ApplyState(content.getLong(), content.getLong());
    byte[] header = new byte[content.remaining()];
    content.get(header);
    var decoded = SnapshotHeader.decode(header);
    verify(decoded, regionDir);
    replaceData(decoded, position, applying.peerId());
    engine.flush();
    deleteFiles(applying.region().id());
  }

  /// Deletes the files of installations that never began or have finished. Call it at startup,
  /// after the interrupted ones are resumed.
  public void deleteLeftovers() throws IOException {
    disk.deleteRecursively(root);
  }

  private void replaceData(SnapshotHeader header, ApplyState position, long peerId)
      throws IOException {
    var region = header.region();
    var regionDir = regionDir(region.id());
    try (var batch = engine.batch()) {
      var range = DataKeys.encode(region.range());
      for (var family : FAMILIES) {
        engine.deleteFilesIn(family, range);
        // Files that are ingested over a range tombstone land in level 0, and are written again.
        if (!isEmpty(family, range)) {
          batch.deleteRange(family, range);
        }
      }
      engine.write(batch);
    }
    // Ingesting moves files: links are ingested, so that a crash finds the originals.
    var ingestDir = ingestDir(region.id());
    disk.deleteRecursively(ingestDir);
    disk.createDirectories(ingestDir);
    for (var family : FAMILIES) {
      var files = new ArrayList<Path>();
      for (int fileIndex = 0; fileIndex < header.files().size(); fileIndex++) {
        if (header.files().get(fileIndex).family() == family) {
          var link = ReceivedSnapshot.fileIn(ingestDir, fileIndex);
          disk.link(ReceivedSnapshot.fileIn(regionDir, fileIndex), link);
          files.add(link);
        }
      }
      if (!files.isEmpty()) {
        engine.ingest(family, files);
      }
    }
    for (int fileIndex = 0; fileIndex < header.files().size(); fileIndex++) {
      if (header.files().get(fileIndex).family() == ColumnFamily.RAFT) {
        StoredReceipts.install(engine, ReceivedSnapshot.fileIn(regionDir, fileIndex));
      }
    }
    try (var batch = engine.batch()) {
      LocalStateStorage.putPeer(
          batch,
          new LocalPeerState(LocalPeerState.Phase.NORMAL, region, peerId, null, header.absorbed()));
      LocalStateStorage.putRestored(batch, region.id(), position);
      engine.write(batch);
    }
  }

  private void deleteFiles(long region) throws IOException {
    disk.deleteRecursively(ingestDir(region));
    disk.deleteRecursively(regionDir(region));
  }

  private Path ingestDir(long region) {
    return root.resolve("ingest-" + region);
  }

  private boolean isEmpty(ColumnFamily family, KeyRange range) {
    if (engine.approximateSize(family, range) > 0) {
      return false;
    }
    try (var cursor = engine.cursor(family, range)) {
      return !cursor.seekToFirst();
    } catch (CorruptDataException _) {
      return false;
    }
  }

  private static void deleteRange(WriteBatch batch, Region region) {
    var range = DataKeys.encode(region.range());
    FAMILIES.forEach(family -> batch.deleteRange(family, range));
  }

  private void verify(SnapshotHeader header, Path directory) throws IOException {
    for (int fileIndex = 0; fileIndex < header.files().size(); fileIndex++) {
      var expected = header.files().get(fileIndex);
      var path = ReceivedSnapshot.fileIn(directory, fileIndex);
      try (var file = disk.openForRead(path)) {
        if (file.size() != expected.sizeBytes()
            || SnapshotBuilder.checksum(file) != expected.crc32c()) {
          throw new CairnException(
              ErrorCode.REQUEST_FAILED,
              "snapshot file " + path + " has the wrong size or checksum; it will be sent again");
        }
      }
    }
  }

  private void writePlan(Path path, SnapshotHeader header, ApplyState position) throws IOException {
    byte[] encoded = header.encode();
    var buffer = ByteBuffer.allocate(16 + encoded.length);
    buffer.putLong(position.index()).putLong(position.term()).put(encoded).flip();
    try (var file = disk.openForWrite(path)) {
      file.truncate(0);
      file.write(buffer, 0);
      file.sync();
    }
  }

  private Path regionDir(long region) {
    return root.resolve("region-" + region);
  }
}
