package dev.cairn.cli.aot;

import static org.assertj.core.api.Assertions.assertThatIOException;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class SpareCapacityTest {
  @Test
  void aTrainingNeedsMemoryInTheMachineAndInTheContainer(@TempDir Path root) throws IOException {
    var machine = Files.createDirectories(root.resolve("proc")).resolve("meminfo");
    Files.writeString(machine, "MemTotal:  67108864 kB\nMemAvailable:   1048576 kB\n");
    assertThatIOException()
        .isThrownBy(() -> SpareCapacity.checkMemory(root))
        .withMessageContaining("only 1024 MiB");

    Files.writeString(machine, "MemAvailable:   33554432 kB\n");
    SpareCapacity.checkMemory(root);

    var container = Files.createDirectories(root.resolve("sys/fs/cgroup")).resolve("memory.max");
    Files.writeString(container, Long.toString(6L << 30));
    assertThatIOException()
        .isThrownBy(() -> SpareCapacity.checkMemory(root))
        .withMessageContaining("only 1536 MiB");
  }
}
