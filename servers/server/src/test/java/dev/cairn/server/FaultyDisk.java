package dev.cairn.server;

import dev.cairn.base.env.Disk;
import dev.cairn.base.env.ForwardingDisk;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;

/// A real disk that a test can fill up or break.
final class FaultyDisk extends ForwardingDisk {
  volatile boolean isFull;
  volatile boolean isBroken;

  /// Syncs block until it completes.
  volatile CompletableFuture<Boolean> responds = CompletableFuture.completedFuture(true);

  FaultyDisk(Disk real) {
    super(real);
  }

  @Override
  public long usableBytes(Path path) throws IOException {
    return isFull ? 0 : super.usableBytes(path);
  }

  @Override
  protected void beforeFileSync() throws IOException {
    responds.join();
    if (isBroken) {
      throw new IOException("Input/output error");
    }
  }
}
