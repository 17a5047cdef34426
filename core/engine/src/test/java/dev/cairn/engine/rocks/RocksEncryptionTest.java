package dev.cairn.engine.rocks;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.cairn.base.env.SystemEnv;
import dev.cairn.engine.ColumnFamily;
import dev.cairn.engine.cipher.RotatingKeys;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIf;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class RocksEncryptionTest {
  private static final int EXIT_CODE = 42;

  @Test
  void anUntestedLibraryIsRefused() {
    assertThatThrownBy(() -> RocksEncryption.checkLibrary("librocksdbjni-linux64.so", "12.0.0"))
        .hasMessageContainingAll("not available", "12.0.0");
    assertThatThrownBy(
            () -> RocksEncryption.checkLibrary("librocksdbjni-osx-arm64.jnilib", "11.8.1"))
        .hasMessageContainingAll("not available", "osx-arm64");
  }

  /// At exit RocksDB joins its threads, which the callbacks have attached to the JVM.
  @ParameterizedTest
  @ValueSource(strings = {"closed", "busy"})
  @EnabledIf("dev.cairn.engine.rocks.RocksEncryption#isSupported")
  void aProcessWithAnEncryptedEngineExits(String state, @TempDir Path directory)
      throws IOException, InterruptedException {
    var output = directory.resolve("output");
    var child =
        new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "--enable-native-access=ALL-UNNAMED",
                "-XX:TieredStopAtLevel=1",
                "-cp",
                System.getProperty("java.class.path"),
                Child.class.getName(),
                state)
            .directory(directory.toFile())
            .redirectErrorStream(true)
            .redirectOutput(output.toFile())
            .start();
    try {
      assertThat(child.waitFor(Duration.ofMinutes(1))).as("it has exited").isTrue();
      assertThat(child.exitValue()).as(Files.readString(output)).isEqualTo(EXIT_CODE);
    } finally {
      child.destroyForcibly();
    }
  }

  static final class Child {
    public static void main(String[] arguments) {
      var disk = new RotatingKeys().encrypt(SystemEnv.create().disk());
      var engine = RocksEngine.open(disk, Path.of("db"), RocksOptions.withoutWal());
      var random = new Random(1);
      // The fourth file starts a compaction.
      for (int file = 0; file < 4; file++) {
        try (var batch = engine.batch()) {
          for (int i = 0; i < 1000; i++) {
            var value = new byte[4000];
            random.nextBytes(value);
            batch.put(ColumnFamily.DEFAULT, Arrays.copyOf(value, 8), value);
          }
          engine.write(batch);
        }
        engine.flush();
      }
      if (arguments[0].equals("closed")) {
        engine.close();
      }
      System.exit(EXIT_CODE);
    }
  }
}
