package dev.cairn.backup.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.cairn.base.env.Disk;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.nio.ByteBuffer;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class DirectoryStorageTest extends StorageContract {
  private final List<String> calls = new ArrayList<>();

  @Override
  ExternalStorage open() {
    return Storages.open(new StorageConfig("local://" + root(), ""), ENV);
  }

  private Path root() {
    return temporary.resolve("backup");
  }

  /// Records the calls of the disk and its files, and throws `error` from the method `failing`.
  private ExternalStorage observed(String failing, IOException error) {
    return new DirectoryStorage(
        root(), observe(Disk.class, ENV.disk(), failing, error), ENV.random());
  }

  private <T> T observe(Class<T> type, T target, String failing, IOException error) {
    return type.cast(
        Proxy.newProxyInstance(
            type.getClassLoader(),
            new Class<?>[] {type},
            (_, method, arguments) -> {
              calls.add(method.getName());
              if (method.getName().equals(failing)) {
                throw error;
              }
              var result = method.invoke(target, arguments);
              return result instanceof Disk.File file
                  ? observe(Disk.File.class, file, failing, error)
                  : result;
            }));
  }

  @Test
  void onlyAWriteCreatesTheDirectory() {
    storage.read("a/b");
    storage.list("a/");
    storage.delete("a/b");
    assertThat(root()).doesNotExist();
  }

  @Test
  void aFileIsSyncedBeforeItsRenameAndItsDirectoryAfterwards() {
    observed("", new IOException()).write("a/b", bytes(1));
    assertThat(calls).containsSubsequence("write", "sync", "rename", "syncDirectory");
  }

  @ParameterizedTest
  @ValueSource(strings = {"openForWrite", "write", "sync", "rename"})
  void aFullDiskKeepsTheOldObjectAndLeavesNoTemporaryFile(String failing) throws IOException {
    storage.write("a", bytes(1));
    var full = observed(failing, new IOException("No space left on device"));
    assertThatThrownBy(() -> full.write("a", bytes(2)))
        .isInstanceOf(StorageException.class)
        .hasMessage("cannot write a to " + root() + ": No space left on device");
    assertThat(storage.read("a")).isEqualTo(bytes(1));
    assertThat(ENV.disk().list(root())).containsExactly("a");
  }

  @Test
  void aDeniedAccessIsNamed() {
    var denied = observed("createDirectories", new AccessDeniedException("/mnt"));
    assertThatThrownBy(() -> denied.write("a", bytes(1)))
        .hasMessageEndingWith("permission denied for /mnt");
  }

  @Test
  void aFileInPlaceOfTheDirectoryIsReportedAndKept() throws IOException {
    Files.writeString(root(), "kept");
    assertThatThrownBy(() -> storage.write("a", bytes(1))).hasMessageEndingWith("not a directory");
    assertThatThrownBy(() -> storage.list("")).hasMessageEndingWith("not a directory");
    assertThatThrownBy(() -> storage.read("a")).isInstanceOf(StorageException.class);
    assertThat(root()).hasContent("kept");
  }

  @Test
  void aDirectoryThatDisappearsIsAnErrorUntilItIsBack() throws IOException {
    storage.write("a", bytes(1));
    var away = Files.move(root(), temporary.resolve("away"));
    assertThatThrownBy(() -> storage.write("b", bytes(1))).hasMessageEndingWith("no longer exists");
    assertThatThrownBy(() -> storage.read("a")).hasMessageEndingWith("no longer exists");
    assertThatThrownBy(() -> storage.list("")).hasMessageEndingWith("no longer exists");
    Files.move(away, root());
    assertThat(storage.list("")).containsExactly("a");
  }

  @Test
  void temporaryFilesThatACrashLeftAreNotListed() throws IOException {
    storage.write("a", bytes(1));
    Files.write(root().resolve("~00000000000000ff.tmp"), bytes(1));
    assertThat(storage.list("")).containsExactly("a");
  }

  @Test
  void anOversizedFileIsNotRead() throws IOException {
    storage.write("a", bytes(1));
    try (var file = ENV.disk().openForWrite(root().resolve("a"))) {
      file.write(ByteBuffer.allocate(1), ExternalStorage.OBJECT_BYTES_MAX);
    }
    assertThatThrownBy(() -> storage.read("a")).hasMessageContaining("too large");
  }

  @Test
  void writingOrDeletingALinkKeepsItsTarget() throws IOException {
    var outside = Files.writeString(temporary.resolve("outside"), "kept");
    Files.createDirectory(root());
    Files.createSymbolicLink(root().resolve("a"), outside);
    Files.createSymbolicLink(root().resolve("b"), outside);
    storage.write("a", bytes(1));
    storage.delete("b");
    assertThat(outside).hasContent("kept");
    assertThat(storage.list("")).containsExactly("a");
  }

  @Test
  void aCycleOfLinksEndsAListing() throws IOException {
    Files.createDirectory(root());
    Files.createSymbolicLink(root().resolve("loop"), root());
    assertThatThrownBy(() -> storage.list("")).hasMessageContaining("symbolic links");
  }
}
