package dev.cairn.cli.aot;

import com.google.common.io.MoreFiles;
import com.google.common.io.RecursiveDeleteOption;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The files that the launcher and concurrent trainers share. Thread-safe.
///
/// ```
/// aot/KEY/            a complete cache; KEY is a number that identifies the JDK and the jars
/// aot/KEY.attempt-N   the Nth training is running, has failed or was killed
/// aot/work/           the files of the running training
/// aot/training.lock   held during a training
/// aot/background.lock held by the one background trainer, also while it waits for an idle machine
/// ```
///
/// The system releases the locks of a killed process, and the next training removes its files.
final class CacheDirectory implements AutoCloseable {
  private final Path cache;
  private final List<FileChannel> locks = new ArrayList<>();
  private @Nullable Path attempt;
  private boolean ownsWork;

  CacheDirectory(Path cache) {
    this.cache = cache;
  }

  Path work() {
    return cache.resolveSibling("work");
  }

  /// Where the training puts the files for [#publish].
  Path staged() {
    return work().resolve("cache");
  }

  /// Returns false if there is another background trainer.
  boolean tryLockBackground() throws IOException {
    return openLock("background.lock").tryLock() != null;
  }

  /// Waits for any other training, then begins an attempt. Returns false if the cache exists.
  boolean begin() throws IOException {
    var _ = openLock("training.lock").lock();
    synchronized (this) {
      if (Files.isDirectory(cache)) {
        return false;
      }
      int number = 1;
      while (Files.exists(attemptFile(number))) {
        number++;
      }
      attempt = Files.createFile(attemptFile(number));
      ownsWork = true;
      delete(work());
      Files.createDirectories(staged());
      return true;
    }
  }

  private Path attemptFile(int number) {
    return cache.resolveSibling(cache.getFileName() + ".attempt-" + number);
  }

  private synchronized FileChannel openLock(String name) throws IOException {
    locks.add(
        FileChannel.open(
            cache.resolveSibling(name), StandardOpenOption.CREATE, StandardOpenOption.WRITE));
    return locks.getLast();
  }

  /// Counts this attempt as failed. One that is only stopped does not count.
  synchronized void keepAttempt() {
    attempt = null;
  }

  /// Replaces all earlier caches and attempts with the staged files.
  synchronized void publish() throws IOException {
    // The JVM verifies no checksum, so a power failure must not leave a partly written cache.
    try (var files = Files.newDirectoryStream(staged())) {
      for (var file : files) {
        try (var channel = FileChannel.open(file)) {
          channel.force(true);
        }
      }
    }
    try (var outdated = Files.newDirectoryStream(cache.resolveSibling("."), "[0-9]*")) {
      for (var path : outdated) {
        delete(path);
      }
    }
    Files.move(staged(), cache, StandardCopyOption.ATOMIC_MOVE);
  }

  private static void delete(Path path) throws IOException {
    if (Files.exists(path)) {
      MoreFiles.deleteRecursively(path, RecursiveDeleteOption.ALLOW_INSECURE);
    }
  }

  @Override
  public synchronized void close() throws IOException {
    if (attempt != null) {
      Files.deleteIfExists(attempt);
    }
    if (ownsWork) {
      delete(work());
    }
    for (var lock : locks) {
      lock.close();
    }
  }
}
