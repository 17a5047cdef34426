package dev.cairn.backup.log;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.cairn.backup.storage.MemoryStorage;
import dev.cairn.backup.storage.StorageException;
import org.junit.jupiter.api.Test;

final class UnlistedFilesTest {
  @Test
  void anAttemptThatFillsTheStorageLeavesNoneOfItsFiles() {
    var storage = new MemoryStorage();
    storage.write("earlier", new byte[1]);

    assertThatThrownBy(() ->
            UnlistedFiles.writeAllOrNone(
                storage,
                target -> {
                  target.write("first", new byte[1]);
                  throw new StorageException("full");
                }))
        .hasMessage("full");

    assertThat(storage.list("")).containsExactly("earlier");
  }
}
