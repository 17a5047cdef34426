package dev.cairn.cli.server;

import dev.cairn.embedded.internal.StallingDisk;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;

/// Controls the disk of a store in a drill. While the file `flag` exists, syncs hang or, if it
/// holds a number, take that many milliseconds longer.
record StallFlag(Path flag) implements StallingDisk.Stall {
  private static final Duration POLL_INTERVAL = Duration.ofMillis(20);

  @Override
  public void await() throws IOException, InterruptedException {
    String mode = mode();
    for (; mode.equals("hang"); mode = mode()) {
      Thread.sleep(POLL_INTERVAL);
    }
    if (!mode.isEmpty()) {
      Thread.sleep(Long.parseLong(mode));
    }
  }

  private String mode() throws IOException {
    try {
      return Files.exists(flag) ? Files.readString(flag).strip() : "";
    } catch (NoSuchFileException _) {
      return "";
    }
  }
}
