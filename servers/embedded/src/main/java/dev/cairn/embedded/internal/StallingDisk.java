package dev.cairn.embedded.internal;

import dev.cairn.base.env.Disk;
import dev.cairn.base.env.ForwardingDisk;
import java.io.IOException;
import java.nio.file.Path;

/// A disk whose syncs can be delayed. RocksDB's own I/O does not pass through here.
public final class StallingDisk extends ForwardingDisk {
  /// Delays a sync.
  public interface Stall {
    /// Returns when the sync may proceed.
    void await() throws IOException, InterruptedException;
  }

  private final Stall beforeSync;

  public StallingDisk(Disk delegate, Stall beforeSync) {
    super(delegate);
    this.beforeSync = beforeSync;
  }

  @Override
  protected void beforeFileSync() throws IOException {
    try {
      beforeSync.await();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IOException("interrupted in a stalled sync", e);
    }
  }

  @Override
  public void syncDirectory(Path directory) throws IOException {
    beforeFileSync();
    super.syncDirectory(directory);
  }
}
