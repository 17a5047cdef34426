package dev.cairn.multiraft.transport.grpc;

import dev.cairn.base.env.Disk;
import dev.cairn.multiraft.transport.GroupMessage;
import dev.cairn.multiraft.transport.Inbound;
import dev.cairn.multiraft.transport.ReceivedSnapshot;
import dev.cairn.raft.Message;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import kvproto.raft_serverpb.RaftMessage;
import kvproto.raft_serverpb.SnapshotChunk;
import org.jspecify.annotations.Nullable;

/// Receives one snapshot: writes its files, then delivers its InstallSnapshot message.
///
/// Runs on the [RaftReceiver]'s loop.
final class SnapshotArrival {
  private final Disk disk;
  private final Path directory;
  private final Inbound inbound;
  private final Runnable onEnd;
  private @Nullable RaftMessage message;
  private Disk.@Nullable File file;
  private int place = -1;
  private long position;
  private boolean ended;

  SnapshotArrival(Disk disk, Path directory, Inbound inbound, Runnable onEnd) {
    this.disk = disk;
    this.directory = directory;
    this.inbound = inbound;
    this.onEnd = onEnd;
  }

  /// Writes a chunk. Returns an error message, or null on success.
  @Nullable String add(SnapshotChunk chunk) {
    if (ended) {
      return "snapshot transfer was aborted";
    }
    try {
      return chunk.hasMessage() ? begin(chunk.getMessage()) : write(chunk);
    } catch (IOException e) {
      throw new UncheckedIOException("cannot write a snapshot to " + directory, e);
    }
  }

  private @Nullable String begin(RaftMessage first) throws IOException {
    message = first;
    disk.createDirectories(directory);
    return null;
  }

  private @Nullable String write(SnapshotChunk chunk) throws IOException {
    var piece = ChunkCodec.decode(chunk.getData());
    if (piece == null) {
      abort();
      return "snapshot chunk checksum mismatch";
    }
    if (message == null || piece.file() < place || piece.file() > place + 1) {
      abort();
      return "out-of-order snapshot chunk: file " + piece.file() + " after file " + place;
    }
    if (piece.file() != place) {
      endFile();
      place = piece.file();
      position = 0;
      file = disk.openForWrite(ReceivedSnapshot.fileIn(directory, place));
    }
    var open = file;
    if (open != null) {
      int length = piece.bytes().remaining();
      open.write(piece.bytes(), position);
      position += length;
    }
    return null;
  }

  private void endFile() throws IOException {
    var open = file;
    if (open != null) {
      open.sync();
      open.close();
      file = null;
    }
  }

  /// Delivers the snapshot after the last chunk. Returns an error message, or null on success.
  @Nullable String complete() {
    if (ended) {
      return "snapshot transfer was aborted";
    }
    var first = message;
    if (first == null) {
      abort();
      return "snapshot stream has no Raft message";
    }
    byte[] header = first.getMessage().getSnapshot().getData().toByteArray();
    var decoded = MessageCodec.decode(first, new ReceivedSnapshot(directory, header));
    if (!(decoded instanceof GroupMessage.OfRaft raft
        && raft.message() instanceof Message.InstallSnapshot)) {
      abort();
      return "snapshot stream's Raft message is not a valid MsgSnapshot";
    }
    try {
      endFile();
    } catch (IOException e) {
      throw new UncheckedIOException("cannot write a snapshot to " + directory, e);
    }
    end();
    inbound.deliver(decoded);
    return null;
  }

  /// Abandons the transfer and deletes its files.
  void abort() {
    if (ended) {
      return;
    }
    end();
    try {
      if (file != null) {
        file.close();
      }
      disk.deleteRecursively(directory);
    } catch (IOException e) {
      throw new UncheckedIOException("cannot delete the incomplete snapshot " + directory, e);
    }
  }

  private void end() {
    ended = true;
    onEnd.run();
  }
}
