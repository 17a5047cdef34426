package dev.cairn.engine.cipher;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.cairn.base.env.Disk;
import dev.cairn.engine.raftlog.segment.CrashingDisk;
import dev.cairn.engine.rocks.WholeFiles;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.Random;
import javax.crypto.Cipher;
import javax.crypto.spec.IvParameterSpec;
import org.junit.jupiter.api.Test;

final class EncryptedFileTest {
  private static final Path PATH = Path.of("/file");

  private final DataKeyRing keys = DataKeyRing.temporary();
  private final Disk stored = new CrashingDisk();
  private final Disk disk = new EncryptedDisk(stored, keys, PATH::equals);

  @Test
  void piecesOfAnySizeFormOneStandardCtrStream() throws Exception {
    var random = new Random(1);
    var content = new byte[700_000];
    random.nextBytes(content);
    try (var file = disk.openForWrite(PATH)) {
      int at = 0;
      for (int length : new int[] {1, 15, 17, 4095, 4097, 600_000}) {
        file.write(ByteBuffer.wrap(content, at, length).asReadOnlyBuffer(), at);
        at += length;
      }
      file.write(ByteBuffer.wrap(content, at, content.length - at), at);
      for (int i = 0; i < 200; i++) {
        int from = random.nextInt(content.length);
        var buffer = ByteBuffer.allocateDirect(3 + random.nextInt(20_000)).position(3);
        int expected = Math.min(buffer.remaining(), content.length - from);
        assertThat(file.read(buffer, from)).isEqualTo(expected);
        assertThat(buffer.flip().position(3)).isEqualTo(ByteBuffer.wrap(content, from, expected));
      }
    }
    var raw = WholeFiles.read(stored, PATH);
    var reference = Cipher.getInstance("AES/CTR/NoPadding");
    reference.init(Cipher.DECRYPT_MODE, keys.current().secret(), new IvParameterSpec(raw, 16, 16));
    assertThat(Arrays.copyOfRange(reference.doFinal(raw), 4096, raw.length)).isEqualTo(content);
  }

  @Test
  void everyWriteThatWouldReuseTheKeyStreamIsRefused() throws IOException {
    try (var file = disk.openForWrite(PATH)) {
      file.write(UTF_8.encode("0123456789"), 0);
      assertRefused(file, 3);
      file.truncate(5);
      assertRefused(file, 5);
    }
    try (var reopened = disk.openForWrite(PATH)) {
      assertRefused(reopened, 5);
      assertRefused(reopened, 500);
      reopened.write(UTF_8.encode("234"), 2);
    }
    assertThat(WholeFiles.read(disk, PATH)).asString(UTF_8).isEqualTo("01234");
  }

  private static void assertRefused(Disk.File file, long position) {
    assertThatThrownBy(() -> file.write(UTF_8.encode("x"), position))
        .hasMessageContaining("key stream twice");
  }

  @Test
  void aRewrittenFileGetsANewKeyStream() throws IOException {
    var streams = new HashSet<String>();
    for (int i = 0; i < 10; i++) {
      WholeFiles.write(disk, PATH, new byte[16]);
      streams.add(HexFormat.of().formatHex(WholeFiles.read(stored, PATH), 4096, 4096 + 16));
    }
    assertThat(streams).hasSize(10);
  }

  @Test
  void aPlaintextFileCannotBeMovedAmongTheEncryptedOnes() {
    assertThatThrownBy(() -> disk.rename(Path.of("/other"), PATH))
        .hasMessageContaining("only one of");
  }
}
