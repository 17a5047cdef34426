package dev.cairn.backup.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.cairn.base.env.Env;
import dev.cairn.base.env.SystemEnv;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// The behaviour of every [ExternalStorage].
abstract class StorageContract {
  static final Env ENV = SystemEnv.create();

  @TempDir Path temporary;
  ExternalStorage storage;

  /// Opens an empty storage.
  abstract ExternalStorage open() throws IOException;

  static byte[] bytes(int length) {
    byte[] bytes = new byte[length];
    new Random(length).nextBytes(bytes);
    return bytes;
  }

  @BeforeEach
  void openStorage() throws IOException {
    storage = open();
  }

  @AfterEach
  void closeStorage() {
    storage.close();
  }

  @Test
  void aNewStorageIsEmpty() {
    assertThat(storage.read("a/b")).isNull();
    assertThat(storage.list("")).isEmpty();
    assertThat(storage.list("a/")).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 1, 70_000, (2 << 20) + 1})
  void anObjectIsReadAsItWasWritten(int length) {
    storage.write("a/b/c.data", bytes(length));
    assertThat(storage.read("a/b/c.data")).isEqualTo(bytes(length));
  }

  @Test
  void aWriteReplacesTheWholeObject() {
    storage.write("a", bytes(100));
    storage.write("a", bytes(3));
    assertThat(storage.read("a")).isEqualTo(bytes(3));
    assertThat(storage.list("")).containsExactly("a");
  }

  @Test
  void aListingIsRecursiveSortedAndLimitedToItsDirectory() {
    for (var name : List.of("log2", "log/z", "log/m/2", "log/m/10", "log/m.x", "log.x", "Z")) {
      storage.write(name, bytes(1));
    }
    assertThat(storage.list("log/")).containsExactly("log/m.x", "log/m/10", "log/m/2", "log/z");
    assertThat(storage.list(""))
        .containsExactly("Z", "log.x", "log/m.x", "log/m/10", "log/m/2", "log/z", "log2");
  }

  @Test
  void aStreamedListingMayDeleteWhatItHasSeen() {
    IntStream.range(0, 7).forEach(i -> storage.write("d/" + i % 2 + "/" + i, bytes(1)));
    storage.write("e", bytes(1));
    storage.forEachName("d/", storage::delete);
    assertThat(storage.list("")).containsExactly("e");
  }

  @Test
  void aDeletionRemovesOneObjectAndMayBeRepeated() {
    storage.write("d/a", bytes(1));
    storage.write("d/b", bytes(2));
    storage.delete("d/a");
    storage.delete("d/a");
    storage.delete("other/a");
    assertThat(storage.read("d/a")).isNull();
    assertThat(storage.list("")).containsExactly("d/b");
  }

  @Test
  void concurrentReadersAndWritersSeeOnlyWholeObjects() {
    IntStream.range(0, 16)
        .parallel()
        .forEach(i -> {
          storage.write("d/shared", bytes(50_000 + i));
          byte[] read = storage.read("d/shared");
          assertThat(read.length).isBetween(50_000, 50_015);
          assertThat(read).isEqualTo(bytes(read.length));
        });
  }

  @Test
  void namesThatAreNotPlainRelativePathsAreRejected() {
    var absolute = temporary.resolve("x").toString();
    for (var name :
        List.of(
            "",
            ".",
            "..",
            "../x",
            "a/../x",
            absolute,
            "a/",
            "a//b",
            "a\\b",
            "a\n",
            "~1.tmp",
            "x".repeat(256))) {
      assertThatThrownBy(() -> storage.write(name, bytes(1))).hasMessageContaining("invalid");
      assertThatThrownBy(() -> storage.read(name)).hasMessageContaining("invalid");
      assertThatThrownBy(() -> storage.delete(name)).hasMessageContaining("invalid");
    }
    for (var directory : List.of("a", "/", "../", "a//")) {
      assertThatThrownBy(() -> storage.list(directory))
          .isInstanceOf(StorageException.class)
          .hasMessageContaining("invalid backup directory name");
    }
    assertThat(storage.list("")).isEmpty();
  }
}
