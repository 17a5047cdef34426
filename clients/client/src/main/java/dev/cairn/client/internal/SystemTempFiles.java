package dev.cairn.client.internal;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Temporary files that only their owner may open. Together they take at most half of the free
/// space, since the application may need that file system too. Thread-safe.
public final class SystemTempFiles implements TempFiles {
  private static final Logger log = LoggerFactory.getLogger(SystemTempFiles.class);

  private final Path directory;
  private final Set<OpenFile> files = new HashSet<>();
  private long bytes;
  private boolean isClosed;

  /// Uses the directory `java.io.tmpdir`.
  public SystemTempFiles() {
    this(Path.of(System.getProperty("java.io.tmpdir")));
  }

  public SystemTempFiles(Path directory) {
    this.directory = directory;
  }

  @Override
  public synchronized File create() throws IOException {
    if (isClosed) {
      throw new IOException("the temporary files are closed");
    }
    var path = Files.createTempFile(directory, "cairn-", ".tmp").toFile();
    RandomAccessFile content;
    boolean isDeleted;
    try {
      // Not a FileChannel, which an interrupt would close.
      content = new RandomAccessFile(path, "rw");
    } finally {
      // Windows cannot delete an open file.
      isDeleted = path.delete();
    }
    var file = new OpenFile(content, path.toPath(), isDeleted);
    files.add(file);
    return file;
  }

  @Override
  public synchronized void close() {
    isClosed = true;
    List.copyOf(files).forEach(OpenFile::close);
  }

  private final class OpenFile implements File {
    private final RandomAccessFile content;
    private final Path path;
    private final boolean isDeleted;
    private long size;

    OpenFile(RandomAccessFile content, Path path, boolean isDeleted) {
      this.content = content;
      this.path = path;
      this.isDeleted = isDeleted;
    }

    @Override
    public void append(byte[] source, int offset, int length) throws IOException {
      synchronized (SystemTempFiles.this) {
        if (directory.toFile().getUsableSpace() - length < bytes + length) {
          throw new IOException("they would take over half of the free space in " + directory);
        }
        content.seek(size);
        content.write(source, offset, length);
        size += length;
        bytes += length;
      }
    }

    @Override
    public int read(long position, byte[] target, int offset, int length) throws IOException {
      synchronized (SystemTempFiles.this) {
        content.seek(position);
        return content.read(target, offset, length);
      }
    }

    @Override
    public void close() {
      synchronized (SystemTempFiles.this) {
        if (!files.remove(this)) {
          return;
        }
        bytes -= size;
        try {
          content.close();
          if (!isDeleted) {
            Files.deleteIfExists(path);
          }
        } catch (IOException e) {
          log.warn("cannot remove the temporary file {}: {}", path, e.toString());
        }
      }
    }
  }
}
