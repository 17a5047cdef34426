package dev.cairn.sim.node;

import dev.cairn.base.env.Disk;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/// A disk that fails every access, for an engine that uses no files.
final class NoDisk implements Disk {
  private static IOException noDisk(Path path) {
    return new IOException("no disk is attached; cannot access " + path);
  }

  @Override
  public File openForRead(Path path) throws IOException {
    throw noDisk(path);
  }

  @Override
  public File openForWrite(Path path) throws IOException {
    throw noDisk(path);
  }

  @Override
  public void createDirectories(Path directory) throws IOException {
    throw noDisk(directory);
  }

  @Override
  public List<String> list(Path directory) throws IOException {
    throw noDisk(directory);
  }

  @Override
  public boolean exists(Path path) {
    return false;
  }

  @Override
  public void delete(Path path) throws IOException {
    throw noDisk(path);
  }

  @Override
  public void deleteRecursively(Path path) throws IOException {
    throw noDisk(path);
  }

  @Override
  public void rename(Path from, Path to) throws IOException {
    throw noDisk(from);
  }

  @Override
  public void syncDirectory(Path directory) throws IOException {
    throw noDisk(directory);
  }

  @Override
  public long usableBytes(Path path) throws IOException {
    throw noDisk(path);
  }

  @Override
  public long totalBytes(Path path) throws IOException {
    throw noDisk(path);
  }

  @Override
  public Lock lock(Path directory) throws IOException {
    throw noDisk(directory);
  }
}
