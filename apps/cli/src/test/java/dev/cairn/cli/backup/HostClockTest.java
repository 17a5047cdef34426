package dev.cairn.cli.backup;

import static org.assertj.core.api.Assertions.assertThat;

import dev.cairn.cli.terminal.Exit;
import dev.cairn.engine.replicated.RawFormat;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Commands on a host whose clock is five hours ahead of the cluster's.
@Tag("full")
final class HostClockTest {
  private static final Duration SKEW = Duration.ofHours(-5);

  @TempDir Path dir;

  private RestoreFixture cluster(String name) {
    return new RestoreFixture(dir.resolve(name), RawFormat.V1TTL, SKEW);
  }

  @Test
  void aRestoreKeepsPairsThatAreLiveInTheCluster() {
    var backup = dir.resolve("backup").toString();
    try (var source = cluster("source")) {
      source.rawPut("k", "value", 3600);
      source.run(Exit.OK, "backup", "full", "--storage", backup);
    }
    try (var target = cluster("target")) {
      target.run(Exit.OK, "restore", "full", "--storage", backup);
      assertThat(target.rawGet("k")).isEqualTo("value");
      assertThat(target.rawTtl("k")).isBetween(3000L, 3600L);
    }
  }

  @Test
  void anImportAndAnExportUseTheClustersTime() throws IOException {
    long expiry = Instant.now().plus(SKEW).getEpochSecond() + 3600;
    var in =
        Files.writeString(
            dir.resolve("in"), "{\"key\":\"k\",\"value\":\"v\",\"expires_at\":" + expiry + "}");
    var out = dir.resolve("out");
    try (var cluster = cluster("cluster")) {
      cluster.run(Exit.OK, "import", "--raw", in.toString());
      assertThat(cluster.rawTtl("k")).isBetween(3000L, 3660L);
      cluster.run(Exit.OK, "export", "--raw", out.toString());
    }
    var exported = Files.readAllLines(out).get(1).replaceAll("[^0-9]", "");
    assertThat(Long.parseLong(exported)).isBetween(expiry - 60, expiry + 60);
  }
}
