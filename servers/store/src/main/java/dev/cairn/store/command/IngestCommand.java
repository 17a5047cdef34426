package dev.cairn.store.command;

import dev.cairn.base.bytes.FieldReader;
import dev.cairn.engine.ColumnFamily;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/// The log entry that ingests sorted files, which are stored beside the log. Needs format level 3.
///
/// ```
/// ingest = version(8) id(8) count(4) file{count}
/// file   = family(1) size(8) crc32c(8)              family as in WriteCodec
/// ```
///
/// @param version the epoch version under which the keys were checked
/// @param id random; identifies the files within the Region, and is proposed at most once
/// @param files at most one per column family, in the order in which they are ingested
public record IngestCommand(long version, long id, List<File> files) {
  private static final int FILE_BYTES = 1 + 8 + 8;

  /// One SST file.
  public record File(ColumnFamily family, long sizeBytes, int crc32c) {}

  public IngestCommand {
    files = List.copyOf(files);
  }

  /// The size of all files.
  public long sizeBytes() {
    return files.stream().mapToLong(File::sizeBytes).sum();
  }

  byte[] encode() {
    var out = ByteBuffer.allocate(8 + 8 + 4 + files.size() * FILE_BYTES);
    out.putLong(version).putLong(id).putInt(files.size());
    for (var file : files) {
      out.put(WriteCodec.code(file.family()))
          .putLong(file.sizeBytes())
          .putLong(Integer.toUnsignedLong(file.crc32c()));
    }
    return out.array();
  }

  static IngestCommand decode(FieldReader in) {
    long version = in.readLong();
    long id = in.readLong();
    var files = new ArrayList<File>();
    for (int left = in.readCount(FILE_BYTES); left > 0; left--) {
      files.add(new File(WriteCodec.readFamily(in), in.readLong(), (int) in.readLong()));
    }
    return new IngestCommand(version, id, files);
  }
}
