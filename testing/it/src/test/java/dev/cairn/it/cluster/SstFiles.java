package dev.cairn.it.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;

/// Creates and damages the SST files of a store.
public final class SstFiles {
  private SstFiles() {}

  /// Runs `write`, stops the store gracefully, which flushes, and returns the largest new file. The
  /// files are listed before the write, because the store may flush it at any time.
  public static Path writeAndStop(Member store, Runnable write) throws IOException {
    var before = list(store);
    write.run();
    store.process().stop(RealCluster.DEADLINE);
    var created = new HashSet<>(list(store));
    before.forEach(created::remove);
    assertThat(created).isNotEmpty();
    return created.stream()
        .max(Comparator.comparingLong(file -> file.toFile().length()))
        .orElseThrow();
  }

  private static List<Path> list(Member store) throws IOException {
    try (var files = Files.list(store.dataDir().resolve("db"))) {
      return files.filter(file -> file.toString().endsWith(".sst")).toList();
    }
  }

  /// Inverts a byte in a data block. Doing it again restores the file.
  public static void flipByte(Path file) throws IOException {
    try (var open = new RandomAccessFile(file.toFile(), "rw")) {
      long offset = open.length() / 3;
      open.seek(offset);
      int old = open.read();
      open.seek(offset);
      open.write(~old);
    }
  }
}
