package dev.cairn.client.feed;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import dev.cairn.client.internal.TempFiles;
import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.Comparator;
import java.util.Objects;
import kvproto.cdcpb.Event.Row;
import org.jspecify.annotations.Nullable;

/// A temporary file of committed rows, in the order of commit ts and key. It is read once, from the
/// front, and keeps only the next row's [Head] in memory.
///
/// ```
/// run = (commit_ts:int64 key_length:int32 row_length:int32 key row)*
/// ```
final class SortedRun {
  private static final int HEADER_BYTES = Long.BYTES + 2 * Integer.BYTES;
  private static final int WRITE_BYTES = 64 << 10;

  private final TempFiles.File file;
  private final long end;
  private final DataInputStream input;
  private long position;
  private @Nullable Head head;

  /// What orders a row.
  ///
  /// @param rowBytes its serialized size
  record Head(long commitTs, ByteString key, int rowBytes) {
    /// Rows that compare equal are duplicates.
    static final Comparator<Head> ORDER =
        Comparator.comparingLong(Head::commitTs)
            .thenComparing(Head::key, ByteString.unsignedLexicographicalComparator());

    static Head of(Row row) {
      return new Head(row.getCommitTs(), row.getKey(), row.getSerializedSize());
    }
  }

  /// Supplies the rows of a new run, in order.
  interface Source {
    /// Null at the end.
    @Nullable Row next() throws IOException;
  }

  private SortedRun(TempFiles.File file, long position, long end) throws IOException {
    this.file = file;
    this.position = position;
    this.end = end;
    this.input = new DataInputStream(new BufferedInputStream(new FileInput(file, position)));
    readHead();
  }

  /// Leaves no file if it fails.
  static SortedRun write(TempFiles files, Source rows) throws IOException {
    var file = files.create();
    try {
      var output =
          new DataOutputStream(new BufferedOutputStream(new FileOutput(file), WRITE_BYTES));
      long size = 0;
      for (var row = rows.next(); row != null; row = rows.next()) {
        output.writeLong(row.getCommitTs());
        output.writeInt(row.getKey().size());
        output.writeInt(row.getSerializedSize());
        output.write(row.getKey().toByteArray());
        output.write(row.toByteArray());
        size += recordBytes(row);
      }
      output.flush();
      return new SortedRun(file, 0, size);
    } catch (IOException e) {
      file.close();
      throw e;
    }
  }

  private static long recordBytes(Row row) {
    return (long) HEADER_BYTES + row.getKey().size() + row.getSerializedSize();
  }

  /// A second reader of the remaining rows. Closing either closes both.
  SortedRun reread() throws IOException {
    return new SortedRun(file, position, end);
  }

  boolean isDone() {
    return head == null;
  }

  Head head() {
    return Objects.requireNonNull(head, "the run has ended");
  }

  Row take() throws IOException {
    var row = Row.parseFrom(read(head().rowBytes));
    position += recordBytes(row);
    readHead();
    return row;
  }

  private void readHead() throws IOException {
    head = null;
    if (position < end) {
      long commitTs = input.readLong();
      int keyBytes = input.readInt();
      int rowBytes = input.readInt();
      head = new Head(commitTs, UnsafeByteOperations.unsafeWrap(read(keyBytes)), rowBytes);
    }
  }

  private byte[] read(int length) throws IOException {
    byte[] bytes = new byte[length];
    input.readFully(bytes);
    return bytes;
  }

  void close() {
    file.close();
  }

  private static final class FileOutput extends OutputStream {
    private final TempFiles.File file;

    FileOutput(TempFiles.File file) {
      this.file = file;
    }

    @Override
    public void write(int one) throws IOException {
      write(new byte[] {(byte) one}, 0, 1);
    }

    @Override
    public void write(byte[] bytes, int offset, int length) throws IOException {
      file.append(bytes, offset, length);
    }
  }

  private static final class FileInput extends InputStream {
    private final TempFiles.File file;
    private long position;

    FileInput(TempFiles.File file, long position) {
      this.file = file;
      this.position = position;
    }

    @Override
    public int read() throws IOException {
      byte[] one = new byte[1];
      return read(one, 0, 1) < 0 ? -1 : Byte.toUnsignedInt(one[0]);
    }

    @Override
    public int read(byte[] bytes, int offset, int length) throws IOException {
      int count = file.read(position, bytes, offset, length);
      position += Math.max(0, count);
      return count;
    }
  }
}
