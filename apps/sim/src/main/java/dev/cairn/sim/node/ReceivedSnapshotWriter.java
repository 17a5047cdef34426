package dev.cairn.sim.node;

import dev.cairn.multiraft.transport.GroupMessage;
import dev.cairn.multiraft.transport.ReceivedSnapshot;
import dev.cairn.sim.runtime.SimProcess;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;

/// Writes a received snapshot to synced files in a new directory.
final class ReceivedSnapshotWriter {
  private final SimProcess process;
  private final Path root;

  ReceivedSnapshotWriter(SimProcess process, Path root) {
    this.process = process;
    this.root = root;
  }

  /// Flips a bit in one of ten transfers.
  Path writeUnreliably(long group, List<byte[]> files) throws IOException {
    var random = process.env().random();
    if (!files.isEmpty() && random.nextInt(10) == 0) {
      byte[] file = files.getFirst();
      file[random.nextInt(file.length)] ^= 1;
    }
    return write(group, files);
  }

  private Path write(long group, List<byte[]> files) throws IOException {
    var disk = process.env().disk();
    var directory = root.resolve(group + "-" + process.env().random().nextLong());
    disk.createDirectories(directory);
    for (int index = 0; index < files.size(); index++) {
      try (var file = disk.openForWrite(ReceivedSnapshot.fileIn(directory, index))) {
        file.write(ByteBuffer.wrap(files.get(index)), 0);
        file.sync();
      }
    }
    return directory;
  }

  GroupMessage.OfRaft write(GroupMessage.OfRaft message, byte[] header, List<byte[]> files) {
    Path directory;
    try {
      directory = write(message.group(), files);
    } catch (IOException e) {
      throw new UncheckedIOException("cannot write a snapshot under " + root, e);
    }
    return new GroupMessage.OfRaft(
        message.group(),
        message.from(),
        message.to(),
        message.epoch(),
        message.message(),
        message.keys(),
        new ReceivedSnapshot(directory, header));
  }
}
