package dev.cairn.backup.format;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.cairn.backup.storage.StorageException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.zip.CRC32C;
import org.junit.jupiter.api.Test;

final class EnvelopeTest {
  private static final byte[] PAYLOAD = "payload".getBytes(UTF_8);

  private final byte[] file = Envelope.seal(Envelope.Kind.DATA, PAYLOAD, PAYLOAD.length);

  private static void assertRefused(byte[] file, String reason) {
    assertThatThrownBy(() -> Envelope.open(Envelope.Kind.DATA, file, "the file"))
        .isInstanceOf(StorageException.class)
        .hasMessageStartingWith("the file ")
        .hasMessageContaining(reason);
  }

  /// The file with one byte replaced and a matching checksum.
  private byte[] with(int at, int value) {
    var changed = ByteBuffer.wrap(file.clone()).put(at, (byte) value);
    var crc = new CRC32C();
    crc.update(changed.array(), 0, file.length - 4);
    return changed.putInt(file.length - 4, (int) crc.getValue()).array();
  }

  @Test
  void versionOneKeepsItsHeaderAndStaysReadable() {
    byte[] golden =
        HexFormat.of()
            .parseHex("434149524e42414b01440000000728b52ffd20073900007061796c6f6164d8af60bf");
    assertThat(Envelope.open(Envelope.Kind.DATA, golden, "")).isEqualTo(PAYLOAD);
    assertThat(file).startsWith(Arrays.copyOf(golden, 14));
    assertThat(Envelope.seal(Envelope.Kind.JSON, PAYLOAD, 0)[9]).isEqualTo((byte) 'J');
  }

  @Test
  void everyTruncationIsReported() {
    for (int length = 0; length < file.length; length++) {
      assertRefused(Arrays.copyOf(file, length), "truncated");
    }
  }

  @Test
  void everyFlippedBitIsReported() {
    for (int bit = 0; bit < file.length * 8; bit++) {
      byte[] damaged = file.clone();
      damaged[bit / 8] ^= (byte) (1 << (bit % 8));
      assertRefused(damaged, bit < 64 ? "not a Cairn backup file" : "checksum mismatch");
    }
  }

  @Test
  void aForeignFileIsNamed() {
    assertRefused("<html>this is something else</html>".getBytes(UTF_8), "not a Cairn backup file");
  }

  @Test
  void aNewerVersionIsNamed() {
    assertRefused(with(8, 2), "format version 2, but this release reads version 1");
  }

  @Test
  void invalidContentWithAValidChecksumIsReported() {
    assertRefused(with(9, 'J'), "wrong kind or length");
    assertRefused(with(10, 0x7f), "wrong kind or length");
    assertRefused(with(10, 0xff), "wrong kind or length");
    assertRefused(with(13, PAYLOAD.length + 1), "corrupt");
    assertRefused(with(13, PAYLOAD.length - 1), "corrupt");
    assertRefused(with(14, 0), "corrupt");
  }
}
