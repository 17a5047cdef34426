package dev.cairn.engine.encryption;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.cairn.base.env.Disk;
import dev.cairn.base.env.Env;
import dev.cairn.base.env.SystemEnv;
import dev.cairn.engine.cipher.DataKeyRing;
import dev.cairn.engine.cipher.EncryptedDisk;
import dev.cairn.engine.encryption.EncryptedPaths.StoredFile;
import dev.cairn.engine.raftlog.segment.CrashingDisk;
import dev.cairn.engine.rocks.WholeFiles;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class FileConverterTest {
  private static final Path DIRECTORY = Path.of("/db");
  private static final List<String> NAMES = List.of("a", "b", "c");

  private final DataKeyRing keys = DataKeyRing.temporary();

  @ParameterizedTest
  @CsvSource({"true,true", "true,false", "false,true", "false,false"})
  void afterPowerLossAtAnyStepAConversionInEitherDirectionKeepsEveryFile(
      boolean first, boolean second) throws IOException {
    var original = new CrashingDisk();
    for (var name : NAMES) {
      WholeFiles.write(view(original, !first), DIRECTORY.resolve(name), content(name));
    }
    original.syncDirectory(DIRECTORY);
    var counted = original.copy();
    convert(counted, first);
    assertThat(counted.operations()).isGreaterThan(12);
    for (int seed = 0; seed < 8 * counted.operations(); seed++) {
      var random = new SplittableRandom(seed);
      var disk = original.copy();
      disk.failAfter(seed / 8);
      assertThatThrownBy(() -> convert(disk, first)).isInstanceOf(IOException.class);
      if (seed % 8 == 0) {
        disk.clearFailures();
      } else {
        disk.crash(random);
      }
      convert(disk, second);
      disk.crash(random);
      assertThat(disk.list(DIRECTORY)).as("seed %d", seed).isEqualTo(NAMES);
      for (var name : NAMES) {
        assertThat(WholeFiles.read(view(disk, second), DIRECTORY.resolve(name)))
            .as("seed %d", seed)
            .isEqualTo(content(name));
      }
    }
  }

  private static byte[] content(String name) {
    return name.repeat(5000).getBytes(UTF_8);
  }

  private Disk view(Disk disk, boolean encrypted) {
    return new EncryptedDisk(disk, keys, _ -> encrypted);
  }

  private void convert(Disk disk, boolean encrypts) throws IOException {
    var files = new ArrayList<StoredFile>();
    for (var name : disk.list(DIRECTORY)) {
      EncryptedPaths.describe(disk, DIRECTORY.resolve(name)).ifPresent(files::add);
    }
    var system = SystemEnv.create();
    new FileConverter(
            new Env(system.clock(), system.random(), disk, system.loops()), keys, encrypts)
        .convert(files);
  }
}
