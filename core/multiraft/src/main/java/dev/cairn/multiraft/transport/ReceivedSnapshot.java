package dev.cairn.multiraft.transport;

import java.nio.file.Path;

/// The files of a fully received snapshot, with every chunk's checksum verified.
///
/// @param directory holds only these files; the consumer deletes it
/// @param header the sending state machine's description of the files; opaque to the transport
@SuppressWarnings("ArrayRecordComponent") // passed on once, never compared
public record ReceivedSnapshot(Path directory, byte[] header) {
  /// The path of the file at this index in the sender's list.
  public Path file(int index) {
    return fileIn(directory, index);
  }

  /// The path of the file with this index in `directory`. Sender and receiver use the same names.
  public static Path fileIn(Path directory, int index) {
    return directory.resolve("data-" + index + ".sst");
  }
}
