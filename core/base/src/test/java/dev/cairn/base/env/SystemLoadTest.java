package dev.cairn.base.env;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class SystemLoadTest {
  private static final long KIB = 1024;

  @TempDir private Path root;

  private void write(String file, String text) throws IOException {
    var path = root.resolve(file);
    Files.createDirectories(path.getParent());
    Files.writeString(path, text);
  }

  @Test
  void thePageCacheCountsAsFreeMemory() throws IOException {
    write("proc/meminfo", "MemTotal:  8000 kB\nMemFree:  100 kB\nMemAvailable:  6000 kB\n");
    assertThat(SystemLoad.usedOnLinux(root, 8000 * KIB)).isEqualTo(2000 * KIB);
  }

  @Test
  void aContainerReportsItsCgroupUsage() throws IOException {
    write("proc/meminfo", "MemTotal:  8000 kB\nMemAvailable:  6000 kB\n");
    write("proc/self/cgroup", "0::/system.slice/cairn.service\n");
    assertThat(SystemLoad.usedOnLinux(root, 1000 * KIB)).isZero();
    write("sys/fs/cgroup/memory.current", "900000\n");
    write("sys/fs/cgroup/memory.stat", "anon 5\ninactive_file 100000\n");
    assertThat(SystemLoad.usedOnLinux(root, 1000 * KIB)).isEqualTo(800_000);
    write("sys/fs/cgroup/system.slice/cairn.service/memory.current", "70000\n");
    write("sys/fs/cgroup/system.slice/cairn.service/memory.stat", "inactive_file 10000\n");
    assertThat(SystemLoad.usedOnLinux(root, 1000 * KIB)).isEqualTo(60_000);
  }
}
