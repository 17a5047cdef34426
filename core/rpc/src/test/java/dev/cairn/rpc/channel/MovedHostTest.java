package dev.cairn.rpc.channel;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A channel in an application's JVM follows a host name to its new address.
final class MovedHostTest {
  /// The time limit is below the default time of either cache.
  @Test
  @Tag("full")
  void withShortCachesItFollowsAtOnce(@TempDir Path directory)
      throws IOException, InterruptedException {
    assertFollows(directory, 29, "-Dsun.net.inetaddr.ttl=1", "-Dnetworkaddress.cache.ttl=1");
  }

  @Test
  @Tag("soak")
  void withTheDefaultsItFollowsWhenTheCachesExpire(@TempDir Path directory)
      throws IOException, InterruptedException {
    assertFollows(directory, 120);
  }

  private static void assertFollows(Path directory, int seconds, String... options)
      throws IOException, InterruptedException {
    var command = new ArrayList<String>();
    command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
    command.addAll(List.of(options));
    command.addAll(
        List.of(
            "-XX:TieredStopAtLevel=1",
            "-Djdk.net.hosts.file=" + directory.resolve("hosts"),
            "-cp",
            System.getProperty("java.class.path"),
            MovingHost.class.getName()));
    var output = directory.resolve("output");
    var child =
        new ProcessBuilder(command)
            .redirectErrorStream(true)
            .redirectOutput(output.toFile())
            .start();
    try {
      boolean hasExited = child.waitFor(seconds, TimeUnit.SECONDS);
      assertThat(hasExited && child.exitValue() == 0).as("%s", Files.readString(output)).isTrue();
    } finally {
      child.destroyForcibly();
    }
  }
}
