package dev.cairn.it.combined;

import static dev.cairn.it.cluster.RealCluster.awaiting;
import static org.assertj.core.api.Assertions.assertThat;

import dev.cairn.it.cluster.BackgroundCommand;
import dev.cairn.it.cluster.Command;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Release 0.3 needed only the role read-write for a standby, and that role cannot set a fence.
@Tag("full")
final class UnfencedStandbyIT {
  @Test
  void aWriterReplicatesAndCutsOverWithoutAFenceOnlyIfThatIsAllowed() {
    try (var site = new Site("east")) {
      site.createKeyspace();
      var put = new ArrayList<>(List.of("txn", "put", "k", "1", "--keyspace=DEFAULT"));
      put.addAll(site.flags("--pd", "--"));
      Command.cairn(put).assertSuccess();

      var refused = Command.cairn(replicate(site));
      assertThat(refused.code()).isOne();
      assertThat(refused.output()).contains("cannot fence the standby", "permission denied");
      var replicator = BackgroundCommand.start(replicate(site, "--allow-unfenced"));
      try {
        var status =
            awaiting("the standby follows")
                .failFast(() -> assertThat(replicator.result()).isEmpty())
                .until(() -> Command.cairn(replicate(site, "--status")), ran -> ran.code() == 0);
        assertThat(status.output()).contains("accepts other writers", "permission denied");
        assertThat(Command.cairn(replicate(site, "--cut-over")).code()).isOne();
        assertThat(Command.cairn(replicate(site, "--cut-over", "--allow-unfenced")).checkedOutput())
            .contains("the old primary is not fenced");
      } finally {
        replicator.stop();
      }

      assertThat(site.client().txn().snapshot().get("k")).contains("1");
      assertThat(site.takesAllWrites()).isTrue();
    }
  }

  private static List<String> replicate(Site site, String... flags) {
    var line =
        new ArrayList<>(
            List.of("replicate", "--keyspace=DEFAULT", "--to-keyspace=" + Site.KEYSPACE));
    line.addAll(site.flags("--from", "--"));
    line.addAll(site.flags("--to", "--to-", Role.WRITER));
    line.addAll(List.of(flags));
    return line;
  }
}
