package dev.cairn.backup.storage;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.zip.CRC32C;
import org.junit.jupiter.api.Test;

final class EncryptedStorageTest extends StorageContract {
  private static final String KEY = "0123456789abcdef".repeat(4);
  private static final byte[] TEXT = "a confidential value".getBytes(UTF_8);

  @Override
  ExternalStorage open() throws IOException {
    return withKey(KEY + "\n");
  }

  private ExternalStorage withKey(String key) throws IOException {
    return withKeyFile(Files.writeString(temporary.resolve("key"), key).toString());
  }

  private ExternalStorage withKeyFile(String keyFile) {
    return Storages.open(new StorageConfig(file("").toString(), keyFile), ENV);
  }

  private Path file(String name) {
    return temporary.resolve("backup").resolve(name);
  }

  private byte[] stored() throws IOException {
    storage.write("a", TEXT);
    return Files.readAllBytes(file("a"));
  }

  @Test
  void theSameContentIsStoredDifferentlyEachTimeAndNeverInTheClear() throws IOException {
    assertThat(stored()).isNotEqualTo(stored()).asString(UTF_8).doesNotContain("confidential");
  }

  @Test
  void anObjectOfVersionOneStaysReadable() throws IOException {
    withKeyFile("")
        .write(
            "a",
            HexFormat.of()
                .parseHex(
                    "434149524e454e4301f509f05278f5308a070707070707070707070707bd468051"
                        + "0428244866ba8834407c7ea1be147793c9d86312a6161e8d99e487be9a0922331caccad8"));
    assertThat(storage.read("a")).isEqualTo(TEXT);
  }

  @Test
  void aWrongKeyIsNamed() throws IOException {
    storage.write("a", TEXT);
    var other = withKey("f".repeat(64));
    assertThatThrownBy(() -> other.read("a")).hasMessageContaining("with a different key");
  }

  @Test
  void readingWithoutAKeyAsksForOne() {
    storage.write("a", TEXT);
    assertThatThrownBy(() -> withKeyFile("").read("a"))
        .hasMessageContaining("--key-file is needed");
  }

  @Test
  void anUnencryptedObjectIsRefused() {
    withKeyFile("").write("a", bytes(100));
    assertThatThrownBy(() -> storage.read("a")).hasMessageContaining("is not encrypted");
  }

  @Test
  void anObjectUnderAnotherNameIsRefused() throws IOException {
    Files.write(file("b"), stored());
    assertThatThrownBy(() -> storage.read("b")).hasMessageContaining("renamed");
  }

  @Test
  void everyTruncationAndFlippedBitIsReportedAsCorruption() throws IOException {
    byte[] intact = stored();
    for (int i = 0; i < intact.length; i++) {
      byte[] flipped = intact.clone();
      flipped[i] ^= (byte) (1 << (i % 8));
      for (byte[] damaged : List.of(flipped, Arrays.copyOf(intact, i))) {
        Files.write(file("a"), damaged);
        assertThatThrownBy(() -> storage.read("a"), "byte %d", i)
            .isInstanceOf(StorageException.class)
            .hasMessageContaining("truncated or corrupt");
      }
    }
  }

  @Test
  void aNewerVersionIsNamed() throws IOException {
    var object = ByteBuffer.wrap(stored()).put(8, (byte) 2);
    var crc = new CRC32C();
    crc.update(object.array(), 8, 21);
    Files.write(file("a"), object.putInt(29, (int) crc.getValue()).array());
    assertThatThrownBy(() -> storage.read("a")).hasMessageContaining("format version 2");
  }

  @Test
  void aMissingOrInvalidKeyFileIsReportedWithoutItsContent() {
    assertThatThrownBy(() -> withKeyFile(temporary.resolve("none").toString()))
        .hasMessageContainingAll("cannot read the key file", "does not exist");
    for (var key :
        List.of("", KEY.substring(2), KEY + "00", KEY.replace('f', 'g'), KEY.repeat(9))) {
      assertThatThrownBy(() -> withKey(key))
          .isInstanceOf(StorageException.class)
          .hasMessageContaining("64 hexadecimal digits")
          .hasMessageNotContaining("0123456789abcde");
    }
  }
}
