package dev.cairn.base.env;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;

/// Passes every call to another disk. Subclasses inject faults or encrypt.
public abstract class ForwardingDisk implements Disk {
  private final Disk delegate;

  protected ForwardingDisk(Disk delegate) {
    this.delegate = delegate;
  }

  /// Called before each sync of a file that is open for writing.
  protected void beforeFileSync() throws IOException {}

  @Override
  public Disk.File openForWrite(Path path) throws IOException {
    return new ForwardingFile(delegate.openForWrite(path), this);
  }

  @Override
  public void syncDirectory(Path directory) throws IOException {
    delegate.syncDirectory(directory);
  }

  @Override
  public Disk.File openForRead(Path path) throws IOException {
    return delegate.openForRead(path);
  }

  @Override
  public void createDirectories(Path directory) throws IOException {
    delegate.createDirectories(directory);
  }

  @Override
  public void makePrivate(Path path) throws IOException {
    delegate.makePrivate(path);
  }

  @Override
  public List<String> list(Path directory) throws IOException {
    return delegate.list(directory);
  }

  @Override
  public boolean exists(Path path) {
    return delegate.exists(path);
  }

  @Override
  public void delete(Path path) throws IOException {
    delegate.delete(path);
  }

  @Override
  public void deleteRecursively(Path path) throws IOException {
    delegate.deleteRecursively(path);
  }

  @Override
  public void rename(Path from, Path to) throws IOException {
    delegate.rename(from, to);
  }

  @Override
  public long usableBytes(Path path) throws IOException {
    return delegate.usableBytes(path);
  }

  @Override
  public long totalBytes(Path path) throws IOException {
    return delegate.totalBytes(path);
  }

  @Override
  public Disk.Lock lock(Path directory) throws IOException {
    return delegate.lock(directory);
  }

  @Override
  public Disk.Syncs syncs() {
    return delegate.syncs();
  }

  private record ForwardingFile(Disk.File delegate, ForwardingDisk disk) implements Disk.File {
    @Override
    public void sync() throws IOException {
      disk.beforeFileSync();
      delegate.sync();
    }

    @Override
    public int read(ByteBuffer buffer, long position) throws IOException {
      return delegate.read(buffer, position);
    }

    @Override
    public void write(ByteBuffer buffer, long position) throws IOException {
      delegate.write(buffer, position);
    }

    @Override
    public long size() throws IOException {
      return delegate.size();
    }

    @Override
    public void truncate(long size) throws IOException {
      delegate.truncate(size);
    }

    @Override
    public void close() throws IOException {
      delegate.close();
    }
  }
}
