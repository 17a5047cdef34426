package dev.cairn.it.upgrade;

import static org.assertj.core.api.Assertions.assertThat;

import dev.cairn.backup.storage.S3Server;
import dev.cairn.it.cluster.Command;
import dev.cairn.it.cluster.Member;
import dev.cairn.it.cluster.RealCluster;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A schedule is refused until PD and the stores of release 0.3 are upgraded. It outlasts a
/// downgrade of PD, which then does not put its credentials into saved metadata.
@Tag("soak")
final class BackupScheduleUpgradeIT {
  @TempDir private Path directory;

  @Test
  void aScheduleNeedsCurrentServers() throws IOException {
    var old = ReleasedBuild.RELEASE_0_3.classPath();
    try (var s3 = S3Server.start(directory);
        var cluster = RealCluster.withStores(1).release(old).start()) {
      var set = "backup schedule set --wait --storage=" + s3.url("prod");
      assertRefused(cairn(cluster, set), "the PD leader is of a release without");
      assertRefused(cairn(cluster, "backup schedule status"), "upgrade PD first");

      upgrade(cluster, cluster.pd());
      assertRefused(cairn(cluster, set), "is of a release without backup schedules");

      upgrade(cluster, cluster.stores().getFirst());
      cairn(cluster, set).assertSuccess();
      assertSavedMetadataHasNoCredentials(cluster);

      cluster.pd().process().stop(RealCluster.DEADLINE);
      cluster.pd().process().useClassPath(old);
      cluster.start();
      assertSavedMetadataHasNoCredentials(cluster);

      upgrade(cluster, cluster.pd());
      assertThat(cairn(cluster, "backup schedule run --wait").checkedOutput())
          .containsPattern("full backups: +2");
      try (var logs = Files.newDirectoryStream(cluster.home(), "*.log")) {
        logs.forEach(log -> assertThat(log).content().doesNotContain(S3Server.SECRET_KEY));
      }
    }
  }

  private void assertSavedMetadataHasNoCredentials(RealCluster cluster) {
    var file = directory.resolve("pd.meta");
    cairn(cluster, "ctl metadata save --overwrite " + file).assertSuccess();
    assertThat(file)
        .content(StandardCharsets.ISO_8859_1)
        .contains("backup-schedule/record")
        .doesNotContain(S3Server.SECRET_KEY, S3Server.ACCESS_KEY);
  }

  private static void upgrade(RealCluster cluster, Member server) {
    server.process().stop(RealCluster.DEADLINE);
    server.process().useCurrentBuild();
    cluster.start();
  }

  private static void assertRefused(Command command, String reason) {
    assertThat(command.code()).as(command.output()).isEqualTo(1);
    assertThat(command.output()).contains(reason);
  }

  private static Command cairn(RealCluster cluster, String line) {
    return cluster.cairn(line.split(" ", -1));
  }
}
