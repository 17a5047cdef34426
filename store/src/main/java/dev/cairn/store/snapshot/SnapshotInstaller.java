package dev.cairn.store.snapshot;

import dev.cairn.base.env.Disk;
import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.CorruptionException;
import dev.cairn.base.error.ErrorCode;
import dev.cairn.base.error.Invariant;
import dev.cairn.engine.ColumnFamily;
import dev.cairn.engine.Engine;
import dev.cairn.engine.WriteBatch;
import dev.cairn.engine.replicated.Region;
import dev.cairn.multiraft.transport.ReceivedSnapshot;
import dev.cairn.store.lifecycle.PeerRemoval;
import dev.cairn.store.region.ApplyState;
import dev.cairn.store.region.DataKeys;
import dev.cairn.store.region.LocalStates;
import dev.cairn.store.region.PeerState;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Installs a snapshot's data. Blocks on the disk, so it runs on the snapshot pool.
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
  public record Replaced(@Nullable Region old, List<PeerState> absorbed) {}

  /// Installs the files in `received`, and takes ownership of that directory.
  public void install(
      SnapshotHeader header, ApplyState at, long peerId, Replaced replaced, Path received)
      throws IOException {
    verify(header, received);
    var home = home(header.region().id());
    disk.deleteRecursively(home);
    writePlan(received.resolve(PLAN), header, at);
    disk.createDirectories(root);
    disk.syncDirectory(
        Invariant.present(root.toAbsolutePath().getParent(), "parent directory of " + root));
    disk.syncDirectory(received);
    disk.rename(received, home);
    disk.syncDirectory(root);
    try (var batch = engine.batch()) {
      // No files are dropped yet: until the applying state is durable, the peer needs its old data.
      if (replaced.old() != null) {
        deleteRange(batch, replaced.old());
      }
      for (var gone : replaced.absorbed()) {
        deleteRange(batch, gone.region());
        PeerRemoval.putMerged(batch, gone, header.region());
      }
      LocalStates.putPeer(batch, new PeerState(PeerState.Phase.APPLYING, header.region(), peerId));
      LocalStates.deleteApplied(batch, header.region().id());
      engine.write(batch);
    }
    engine.flush();
    finish(header, at, peerId, home);
  }

  /// Finishes all interrupted installations and deletes leftover files.
  void recover() throws IOException {
    for (var state : LocalStates.all(engine)) {
      if (state.phase() == PeerState.Phase.APPLYING) {
        resume(state);
      }
    }
    deleteRemains();
  }

  /// Finishes an installation that a crash interrupted.
  public void resume(PeerState applying) throws IOException {
    var home = home(applying.region().id());
    var plan = home.resolve(PLAN);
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
    var at = new ApplyState(content.getLong(), content.getLong());
    byte[] header = new byte[content.remaining()];
    content.get(header);
    var decoded = SnapshotHeader.decode(header);
    verify(decoded, home);
    finish(decoded, at, applying.peerId(), home);
  }

  /// Deletes the files of installations that never began or have finished. Call it at startup,
  /// after the interrupted ones are resumed.
  public void deleteRemains() throws IOException {
    disk.deleteRecursively(root);
  }

  private void finish(SnapshotHeader header, ApplyState at, long peerId, Path home)
      throws IOException {
    var region = header.region();
    try (var batch = engine.batch()) {
      var range = DataKeys.encode(region.range());
      FAMILIES.forEach(family -> engine.deleteFilesIn(family, range));
      deleteRange(batch, region);
      engine.write(batch);
    }
    // Ingesting moves files: copies are ingested, so that a crash finds the originals.
    var work = root.resolve("ingest-" + region.id());
    disk.deleteRecursively(work);
    disk.createDirectories(work);
    for (var family : FAMILIES) {
      var files = new ArrayList<Path>();
      for (int place = 0; place < header.files().size(); place++) {
        if (header.files().get(place).family() == family) {
          var copy = ReceivedSnapshot.fileIn(work, place);
          copy(ReceivedSnapshot.fileIn(home, place), copy);
          files.add(copy);
        }
      }
      if (!files.isEmpty()) {
        engine.ingest(family, files);
      }
    }
    try (var batch = engine.batch()) {
      LocalStates.putPeer(
          batch, new PeerState(PeerState.Phase.NORMAL, region, peerId, null, header.absorbed()));
      LocalStates.putRestored(batch, region.id(), at);
      engine.write(batch);
    }
    engine.flush();
    disk.deleteRecursively(work);
    disk.deleteRecursively(home);
  }

  private static void deleteRange(WriteBatch batch, Region region) {
    var range = DataKeys.encode(region.range());
    FAMILIES.forEach(family -> batch.deleteRange(family, range));
  }

  private void verify(SnapshotHeader header, Path directory) throws IOException {
    for (int place = 0; place < header.files().size(); place++) {
      var expected = header.files().get(place);
      var path = ReceivedSnapshot.fileIn(directory, place);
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

  private void writePlan(Path path, SnapshotHeader header, ApplyState at) throws IOException {
    byte[] encoded = header.encode();
    var buffer = ByteBuffer.allocate(16 + encoded.length);
    buffer.putLong(at.index()).putLong(at.term()).put(encoded).flip();
    try (var file = disk.openForWrite(path)) {
      file.truncate(0);
      file.write(buffer, 0);
      file.sync();
    }
  }

  private void copy(Path from, Path to) throws IOException {
    try (var source = disk.openForRead(from);
        var target = disk.openForWrite(to)) {
      var buffer = SnapshotBuilder.bufferFor(source);
      long position = 0;
      while (source.read(buffer.clear(), position) > 0) {
        buffer.flip();
        int length = buffer.remaining();
        target.write(buffer, position);
        position += length;
      }
      target.sync();
    }
  }

  private Path home(long region) {
    return root.resolve("region-" + region);
  }
}
