package dev.cairn.base.env;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class DurableDirectoriesTest {
  private final List<Path> synced = new ArrayList<>();
  @TempDir private Path root;

  @BeforeEach
  void useRoot() throws IOException {
    Files.createFile(root.resolve("file"));
  }

  @Test
  void theParentOfEveryNewDirectoryIsSynced() throws IOException {
    DurableDirectories.create(root.resolve("a/b/c"), synced::add);
    assertThat(root.resolve("a/b/c")).isDirectory();
    assertThat(synced).containsExactly(root, root.resolve("a"), root.resolve("a/b"));
  }

  @Test
  void aSyncThatFailedIsRepeatedByTheNextAttempt() throws IOException {
    DurableDirectories.DirectorySync failing =
        _ -> {
          throw new IOException("Input/output error");
        };
    assertThatThrownBy(() -> DurableDirectories.create(root.resolve("a/b"), failing))
        .hasMessage("Input/output error");
    DurableDirectories.create(root.resolve("a/b"), synced::add);
    assertThat(synced).containsExactly(root, root.resolve("a"));
  }
}
