package dev.cairn.sim.workload;

import dev.cairn.client.internal.TempFiles;
import java.io.IOException;
import java.util.Arrays;

/// A client's temporary files, in memory and with limited room.
final class SimTempFiles implements TempFiles {
  private long freeBytes;

  SimTempFiles(long freeBytes) {
    this.freeBytes = freeBytes;
  }

  @Override
  public File create() {
    return new MemoryFile();
  }

  @Override
  public void close() {
    freeBytes = 0;
  }

  private final class MemoryFile implements File {
    private byte[] content = new byte[0];

    @Override
    public void append(byte[] bytes, int offset, int length) throws IOException {
      if (length > freeBytes) {
        throw new IOException("no space left");
      }
      freeBytes -= length;
      content = Arrays.copyOf(content, content.length + length);
      System.arraycopy(bytes, offset, content, content.length - length, length);
    }

    @Override
    public int read(long position, byte[] bytes, int offset, int length) {
      if (position >= content.length) {
        return -1;
      }
      int count = (int) Math.min(length, content.length - position);
      System.arraycopy(content, (int) position, bytes, offset, count);
      return count;
    }

    @Override
    public void close() {
      freeBytes += content.length;
      content = new byte[0];
    }
  }
}
