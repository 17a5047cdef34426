package dev.cairn.cli.aot;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class CacheDirectoryTest {
  @TempDir Path root;

  @Test
  void aFailedAttemptCountsAndAStoppedOneDoesNot() throws IOException {
    for (boolean fails : List.of(true, false, true, false)) {
      try (var directory = new CacheDirectory(root.resolve("7"))) {
        assertThat(directory.begin()).isTrue();
        if (fails) {
          directory.keepAttempt();
        }
      }
    }
    assertThat(root.toFile().list()).containsOnly("7.attempt-1", "7.attempt-2", "training.lock");
  }

  @Test
  void aNewCacheReplacesOldOnesAndTheFilesOfAKilledTraining() throws IOException {
    Files.createFile(Files.createDirectories(root.resolve("6")).resolve("store.aot"));
    Files.createFile(Files.createDirectories(root.resolve("work/cache")).resolve("partial"));
    Files.createFile(root.resolve("7.attempt-1"));
    try (var directory = new CacheDirectory(root.resolve("7"))) {
      assertThat(directory.begin()).isTrue();
      Files.createFile(directory.staged().resolve("store.aot"));
      assertThat(root.resolve("7")).doesNotExist();
      directory.publish();
    }
    try (var directory = new CacheDirectory(root.resolve("7"))) {
      assertThat(directory.begin()).isFalse();
    }
    assertThat(root.toFile().list()).containsOnly("7", "training.lock");
    assertThat(root.resolve("7").toFile().list()).containsOnly("store.aot");
  }
}
