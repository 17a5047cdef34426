package dev.cairn.multiraft.transport.grpc;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import java.nio.ByteBuffer;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/// Encodes a chunk of a snapshot file in `SnapshotChunk.data`.
///
/// ```
/// data = file(4) crc32c(4) byte...        big-endian; the checksum covers file and the bytes
/// ```
///
/// A file's chunks are consecutive. `file` is its index, from 0, in the header's file list.
final class ChunkCodec {
  /// Maximum payload of one chunk.
  static final int CHUNK_BYTES = 1 << 20;

  private static final int HEADER_BYTES = 8;

  private ChunkCodec() {}

  /// A decoded chunk.
  record FileChunk(int file, ByteBuffer bytes) {}

  /// Allocates a chunk buffer, positioned after the header.
  static ByteBuffer allocate() {
    return ByteBuffer.allocate(HEADER_BYTES + CHUNK_BYTES).position(HEADER_BYTES);
  }

  /// Writes the header into a filled buffer from [#allocate].
  static ByteString encode(int file, ByteBuffer chunk) {
    chunk.flip();
    chunk.putInt(0, file);
    chunk.putInt(4, checksum(file, chunk.duplicate().position(HEADER_BYTES)));
    return UnsafeByteOperations.unsafeWrap(chunk);
  }

  /// Returns null if the chunk is truncated or fails its checksum.
  static @Nullable FileChunk decode(ByteString data) {
    if (data.size() < HEADER_BYTES) {
      return null;
    }
    var buffer = data.asReadOnlyByteBuffer();
    int file = buffer.getInt();
    int expected = buffer.getInt();
    return checksum(file, buffer.duplicate()) == expected ? new FileChunk(file, buffer) : null;
  }

  private static int checksum(int file, ByteBuffer bytes) {
    var crc = new CRC32C();
    crc.update(ByteBuffer.allocate(4).putInt(0, file));
    crc.update(bytes);
    return (int) crc.getValue();
  }
}
