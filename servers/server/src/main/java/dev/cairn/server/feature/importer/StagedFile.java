package dev.cairn.server.feature.importer;

import dev.cairn.base.env.Disk;
import dev.cairn.engine.ColumnFamily;
import dev.cairn.engine.replicated.Mutation;
import dev.cairn.server.handler.BulkWrites;
import java.io.ByteArrayOutputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A file of mutations waiting to be ingested. It need not survive a crash.
///
/// ```
/// file   = batch*                                  a batch is never split between writes
/// batch  = length(4) change*                       length: of all changes
/// change = 0x01 family(1) bytes bytes              put: key, value
///        | 0x02 family(1) bytes                    delete: key
/// bytes  = length(4) byte{length}
/// family = 0 default, 1 write
/// ```
///
/// Not thread-safe.
final class StagedFile implements AutoCloseable {
  /// A batch ends once it reaches this size.
  static final int BATCH_BYTES = 1 << 20;

  private static final List<ColumnFamily> FAMILIES =
      List.of(ColumnFamily.DEFAULT, ColumnFamily.WRITE);
  private static final byte PUT = 1;
  private static final byte DELETE = 2;

  private final Disk.File file;
  private final ByteArrayOutputStream batch = new ByteArrayOutputStream();
  private final DataOutputStream out = new DataOutputStream(batch);
  private long end;

  StagedFile(Disk.File file) {
    this.file = file;
  }

  /// Appends mutations that must go into the same write.
  void add(List<Mutation> changes) throws IOException {
    for (var change : changes) {
      switch (change) {
        case Mutation.Put(var family, var key, var value) -> {
          writeHeader(PUT, family, key);
          out.writeInt(value.length);
          out.write(value);
        }
        case Mutation.Delete(var family, var key) -> writeHeader(DELETE, family, key);
        case Mutation.DeleteRange _ ->
            throw new IllegalArgumentException("range deletions cannot be imported");
      }
    }
    if (batch.size() >= BATCH_BYTES) {
      flushBatch();
    }
  }

  private void writeHeader(byte kind, ColumnFamily family, byte[] key) throws IOException {
    out.writeByte(kind);
    out.writeByte(FAMILIES.indexOf(family));
    out.writeInt(key.length);
    out.write(key);
  }

  private void flushBatch() throws IOException {
    var header = ByteBuffer.allocate(Integer.BYTES).putInt(batch.size()).flip();
    file.write(header, end);
    file.write(ByteBuffer.wrap(batch.toByteArray()), end + Integer.BYTES);
    end += Integer.BYTES + batch.size();
    batch.reset();
  }

  /// Writes the last batch.
  void finish() throws IOException {
    if (batch.size() > 0) {
      flushBatch();
    }
  }

  @Override
  public void close() throws IOException {
    file.close();
  }

  /// The mutations of one write, and the offset of the next batch.
  record StagedBatch(List<Mutation> changes, long next) {}

  /// Reads the batch at `position` and, while all changes are puts, further ones until they take
  /// `memoryBytes`. Null at the end of the file.
  static @Nullable StagedBatch readJoined(Disk.File file, long position, long memoryBytes)
      throws IOException {
    var first = read(file, position);
    if (first == null || !BulkWrites.areAllPuts(first.changes())) {
      return first;
    }
    var changes = new ArrayList<>(first.changes());
    long next = first.next();
    while (next - position + (long) BulkWrites.PAIR_OVERHEAD_BYTES * changes.size() < memoryBytes) {
      var batch = read(file, next);
      if (batch == null || !BulkWrites.areAllPuts(batch.changes())) {
        break;
      }
      changes.addAll(batch.changes());
      next = batch.next();
    }
    return new StagedBatch(changes, next);
  }

  private static @Nullable StagedBatch read(Disk.File file, long position) throws IOException {
    var header = ByteBuffer.allocate(Integer.BYTES);
    if (file.read(header, position) < Integer.BYTES) {
      return null;
    }
    var bytes = ByteBuffer.allocate(header.getInt(0));
    file.read(bytes, position + Integer.BYTES);
    bytes.flip();
    var changes = new ArrayList<Mutation>();
    while (bytes.hasRemaining()) {
      byte kind = bytes.get();
      var family = FAMILIES.get(bytes.get());
      byte[] key = readBytes(bytes);
      changes.add(
          kind == PUT
              ? new Mutation.Put(family, key, readBytes(bytes))
              : new Mutation.Delete(family, key));
    }
    return new StagedBatch(changes, position + Integer.BYTES + bytes.limit());
  }

  private static byte[] readBytes(ByteBuffer buffer) {
    byte[] bytes = new byte[buffer.getInt()];
    buffer.get(bytes);
    return bytes;
  }
}
