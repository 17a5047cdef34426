package dev.cairn.multiraft.transport.grpc;

import dev.cairn.base.env.Disk;
import dev.cairn.multiraft.transport.GroupMessage;
import dev.cairn.multiraft.transport.ReceivedSnapshot;
import dev.cairn.multiraft.transport.TransportListener;
import dev.cairn.raft.Message;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import kvproto.raft_serverpb.RaftMessage;
import kvproto.raft_serverpb.SnapshotChunk;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Receives one snapshot: writes its files, then delivers its InstallSnapshot message. The files of
/// a log entry arrive in the same way.
///
/// Runs on the [RaftReceiver]'s loop.
final class SnapshotReceiver {
  private static final Logger log = LoggerFactory.getLogger(SnapshotReceiver.class);

  /// Syncing a whole file at its end would delay the fdatasync of the Raft log.
  private static final int SYNC_BYTES = 4 << 20;

  private final Disk disk;
  private final Path directory;
  private final TransportListener inbound;
  private final Runnable onEnd;
  private @Nullable RaftMessage message;
  private GroupMessage.@Nullable EntryFiles entry;
  private Disk.@Nullable File file;
  private int fileIndex = -1;
  private long position;
  private boolean ended;

  SnapshotReceiver(Disk disk, Path directory, TransportListener inbound, Runnable onEnd) {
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
      if (entry != null) {
        return refuse(e);
      }
      throw new UncheckedIOException("cannot write a snapshot to " + directory, e);
    }
  }

  private @Nullable String begin(RaftMessage first) throws IOException {
    message = first;
    entry =
        MessageCodec.decode(first, null) instanceof GroupMessage.EntryFiles files ? files : null;
    disk.createDirectories(directory);
    return null;
  }

  private @Nullable String write(SnapshotChunk chunk) throws IOException {
    var fileChunk = ChunkCodec.decode(chunk.getData());
    if (fileChunk == null) {
      abort();
      return "snapshot chunk checksum mismatch";
    }
    if (message == null || fileChunk.file() < fileIndex || fileChunk.file() > fileIndex + 1) {
      abort();
      return "out-of-order snapshot chunk: file " + fileChunk.file() + " after file " + fileIndex;
    }
    if (fileChunk.file() != fileIndex) {
      syncAndCloseFile();
      fileIndex = fileChunk.file();
      position = 0;
      file = disk.openForWrite(ReceivedSnapshot.fileIn(directory, fileIndex));
    }
    var open = file;
    if (open != null) {
      int length = fileChunk.bytes().remaining();
      open.write(fileChunk.bytes(), position);
      position += length;
      if (isSnapshot() && position % SYNC_BYTES < length) {
        open.sync();
      }
    }
    return null;
  }

  private void syncAndCloseFile() throws IOException {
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
    if (entry != null) {
      return completeEntry(entry);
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
      syncAndCloseFile();
    } catch (IOException e) {
      throw new UncheckedIOException("cannot write a snapshot to " + directory, e);
    }
    end();
    inbound.deliver(decoded);
    return null;
  }

  boolean isSnapshot() {
    return entry == null;
  }

  private @Nullable String completeEntry(GroupMessage.EntryFiles files) {
    try {
      syncAndCloseFile();
      inbound.onFiles(files, directory);
    } catch (IOException e) {
      return refuse(e);
    }
    end();
    return null;
  }

  /// Nothing depends on an entry's files yet, so a full disk need not stop the store.
  private String refuse(IOException cause) {
    abort();
    log.atWarn()
        .addKeyValue("reason", cause)
        .log("cannot store the files of an ingest; they will be requested again");
    return "cannot store the files: " + cause;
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
