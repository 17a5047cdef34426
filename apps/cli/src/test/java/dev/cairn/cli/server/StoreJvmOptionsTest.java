package dev.cairn.cli.server;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class StoreJvmOptionsTest {
  private static final String HEAP_FOR_2_GIB = "-Xmx768m";

  @TempDir private Path root;

  private List<String> options(String... arguments) {
    return StoreJvmOptions.of(List.of(arguments), root).options();
  }

  private String write(String name, String text) throws IOException {
    Files.createDirectories(root.resolve(name).getParent());
    return Files.writeString(root.resolve(name), text).toString();
  }

  @ParameterizedTest
  @CsvSource({"128MiB, 96, 16", "1GiB, 384, 128", "1TiB, 8192, 2048"})
  void heapAndDirectMemoryAreBoundedSharesOfTheLimit(String limit, int heap, int direct) {
    assertThat(options("--set", "memory-usage-limit=" + limit))
        .containsExactly("-Xms96m", "-Xmx" + heap + "m", "-XX:MaxDirectMemorySize=" + direct + "m");
  }

  @ParameterizedTest
  @ValueSource(strings = {"2GiB", "2gb", "2.0 G", "2048mib", "2147483648"})
  void theHeapOfAStoreFollowsItsMemoryLimit(String limit) throws IOException {
    assertThat(options("--set", "memory-usage-limit=" + limit)).contains(HEAP_FOR_2_GIB);
    var file = write("store.toml", "memory-usage-limit = \"" + limit + "\" # comment\n");
    assertThat(options("-C", file)).contains(HEAP_FOR_2_GIB);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "memory-usage-limit = '2GiB'",
        "\"memory-usage-limit\" = \"\"\"\n2GiB\"\"\"",
        "memory-usage-limit = 2_147_483_648",
        "memory-usage-limit = 0x80000000"
      })
  void theLimitMayUseAnyTomlSyntax(String toml) throws IOException {
    assertThat(options("--config", write("store.toml", toml))).contains(HEAP_FOR_2_GIB);
  }

  @ParameterizedTest
  @ValueSource(strings = {"UTF-8", "UTF-16LE", "UTF-16BE"})
  void theMemoryLimitIsReadAfterAByteOrderMark(String encoding) throws IOException {
    var file = root.resolve("store.toml");
    Files.writeString(file, "\uFEFFmemory-usage-limit = \"2GiB\"\r\n", Charset.forName(encoding));
    assertThat(options("-C", file.toString())).contains(HEAP_FOR_2_GIB);
  }

  @ParameterizedTest
  @ValueSource(strings = {"--config=", "-C=", "-C"})
  void theFileMayBeAttachedToItsFlag(String flag) throws IOException {
    var file = write("store.toml", "memory-usage-limit = '2GiB'");
    assertThat(options("--config-check", flag + file)).contains(HEAP_FOR_2_GIB);
  }

  @Test
  void theLastSetFlagOverridesTheFile() throws IOException {
    var file = write("store.toml", "memory-usage-limit = '4GiB'");
    assertThat(
            options(
                "--set", "memory-usage-limit=1GiB", "--set=memory-usage-limit=2GiB", "-C", file))
        .contains(HEAP_FOR_2_GIB);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "",
        "[",
        "memory-usage-limit = 0",
        "memory-usage-limit = 'much'",
        "[server]\nmemory-usage-limit = '2GiB'"
      })
  void withoutAValidLimitTheDefaultApplies(String toml) throws IOException {
    assertThat(options("-C", write("store.toml", toml))).isEqualTo(options());
  }

  @ParameterizedTest
  @CsvSource({
    "0:, sys/fs/cgroup, memory.max, max",
    "4:memory, sys/fs/cgroup/memory, memory.limit_in_bytes, 9223372036854771712"
  })
  void theHeapFollowsTheLimitOfASystemdSlice(
      String hierarchy, String mount, String file, String unlimited) throws IOException {
    write("proc/self/cgroup", hierarchy + ":/system.slice/cairn-store.service\n");
    write(mount + "/system.slice/cairn-store.service/" + file, unlimited + "\n");
    write(mount + "/system.slice/" + file, (1L << 30) + "\n");
    assertThat(options()).contains("-Xmx288m");
  }
}
