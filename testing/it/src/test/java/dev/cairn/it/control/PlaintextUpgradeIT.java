package dev.cairn.it.control;

import static org.assertj.core.api.Assertions.assertThat;

import dev.cairn.it.cluster.RealCluster;
import dev.cairn.it.hosts.NetworkExtension;
import java.io.IOException;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/// `cairn cluster upgrade` from a release that listens in plaintext without a setting.
@Tag("soak")
final class PlaintextUpgradeIT {
  @RegisterExtension static final NetworkExtension NETWORK = new NetworkExtension();

  private static final String WAIT = "--wait=" + RealCluster.DEADLINE.toSeconds() + "s";
  private static final String ALLOW = "security.allow-plaintext = true\n";

  @AutoClose private final SshSite site = new SshSite(NETWORK.network());

  @Test
  void noServerStopsUntilPlaintextIsAllowed() throws IOException {
    site.startHosts(3);
    site.pack("old", Builds.released());
    site.pack("new", Builds.current());
    writeTopology("old", "");
    site.cluster("deploy", "--yes", WAIT).assertSuccess();
    var processes = processes();

    writeTopology("new", "");
    var refused = site.cluster("upgrade", "--yes", WAIT);
    assertThat(refused.code()).isEqualTo(1);
    assertThat(refused.output()).contains("security.allow-plaintext", "no server was changed");
    assertThat(processes()).isEqualTo(processes);

    writeTopology("new", ALLOW);
    site.cluster("upgrade", "--yes", WAIT).assertSuccess();
    assertThat(processes()).doesNotContainAnyElementsOf(processes);
  }

  private void writeTopology(String release, String setting) throws IOException {
    site.writeTopology(
        release, 1, 3, Builds.SHORT_TEST_STORE_CONFIG + setting, "[pd-config]\n" + setting);
    site.turnTlsOff();
  }

  private List<String> processes() throws IOException {
    var processes = new ArrayList<String>();
    for (var server : List.of("pd0", "s0", "s1", "s2")) {
      var host = site.directory(server.charAt(server.length() - 1) - '0');
      processes.add(server + " " + Files.readString(host.resolve("servers/" + server + "/pid")));
    }
    return processes;
  }
}
