package dev.cairn.engine.rocks;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.cairn.engine.ColumnFamily;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class RocksBatchTest {
  @Test
  void buffersOfEveryKindReachTheirColumnFamily(@TempDir Path directory) {
    byte[] text = "-stored-".getBytes(UTF_8);
    var buffers =
        List.of(
            ByteBuffer.wrap(text, 1, 6),
            ByteBuffer.wrap(text).slice(1, 6).asReadOnlyBuffer(),
            ByteBuffer.allocateDirect(8).put(text).position(1).limit(7));
    try (var engine = RocksEngine.open(directory, RocksOptions.withoutWal())) {
      for (var family : ColumnFamily.values()) {
        for (byte i = 0; i < buffers.size(); i++) {
          byte[] key = (family.name() + i).getBytes(UTF_8);
          try (var batch = engine.batch()) {
            batch.put(family, key, buffers.get(i));
            batch.put(family, new byte[0], ByteBuffer.allocate(0));
            engine.write(batch);
          }
          assertThat(engine.get(family, key)).asString(UTF_8).isEqualTo("stored");
          assertThat(engine.get(family, new byte[0])).isEmpty();
        }
      }
    }
  }

  @Test
  void aPutSucceedsWhenNoDirectMemoryIsLeft(@TempDir Path directory)
      throws IOException, InterruptedException {
    var process =
        new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:MaxDirectMemorySize=128k",
                "--enable-native-access=ALL-UNNAMED",
                "-cp",
                System.getProperty("java.class.path"),
                PutAndGet.class.getName(),
                directory.toString())
            .redirectErrorStream(true)
            .start();
    var output = new String(process.getInputStream().readAllBytes(), UTF_8);
    assertThat(process.waitFor()).as(output).isZero();
  }

  static final class PutAndGet {
    static void main(String[] arguments) {
      var key = new byte[] {1};
      try (var engine = RocksEngine.open(Path.of(arguments[0]), RocksOptions.withoutWal());
          var batch = engine.batch()) {
        batch.put(ColumnFamily.DEFAULT, key, ByteBuffer.wrap("stored".getBytes(UTF_8)));
        engine.write(batch);
        assertThat(engine.get(ColumnFamily.DEFAULT, key)).asString(UTF_8).isEqualTo("stored");
      }
    }
  }
}
