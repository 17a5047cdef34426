package dev.cairn.it.control;

import static org.assertj.core.api.Assertions.assertThat;

import dev.cairn.it.cluster.Command;
import dev.cairn.it.hosts.NetworkExtension;
import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/// `cairn cluster check` and `logs`, with real releases and no running server.
final class HostCommandsIT {
  @RegisterExtension static final NetworkExtension NETWORK = new NetworkExtension();
  private static SshSite site;

  @BeforeAll
  static void startHosts() throws IOException {
    site = new SshSite(NETWORK.network());
    site.startHosts(3);
    site.pack("current", Builds.current());
  }

  @AfterAll
  static void stopHosts() {
    site.close();
  }

  @Test
  void aCheckNamesTheLineOfEachWrongSettingAndWritesNothing() throws IOException {
    site.writeTopology(
        "current", 1, 3, "raftstore.capacity = '1 gig'\nmemory-usage-limt = '1GiB'", "");

    var check = site.cluster("check");

    assertThat(check.code()).isEqualTo(1);
    assertThat(check.output())
        .contains(
            error("1 gig") + "'raftstore.capacity' expects a size",
            error("limt") + "unknown key 'memory-usage-limt'",
            "2 errors");
    assertThat(site.topology().resolveSibling("certs")).doesNotExist();
    assertThat(site.directory(0)).isEmptyDirectory();
  }

  @Test
  void aCheckFindsPlaintextAddresses() throws IOException {
    site.writeTopology("current", 1, 3, "", "");
    site.turnTlsOff();
    var check = site.cluster("check");
    assertThat(check.code()).isEqualTo(1);
    assertThat(check.output())
        .contains("client-urls 0.0.0.0:2379", "server.addr 0.0.0.0:20160", "[pd-config]");
  }

  @Test
  @Tag("soak")
  void theReleaseOfTheFileJudgesTheSettings() throws IOException {
    site.pack("old", Builds.released());
    var newSetting = "security.allow-plaintext = true";
    var invalid = "[store.s2.config.raftstore]\ncapacity = '9GiB'\nraft-election-timeout-ticks = 1";

    site.writeTopology("current", 1, 3, newSetting, "[pd-config]\nlog.level = 'warn'");
    site.cluster("check").assertSuccess();
    site.writeTopology("old", 1, 3, newSetting, "");
    assertThat(site.cluster("check").output()).contains(error("allow-plaintext") + "unknown key");
    site.writeTopology("current", 1, 3, "", invalid);
    assertThat(site.cluster("check").output()).contains(error("timeout-ticks"), "1 error,");
  }

  @Test
  void logsPrintsEachLineWithItsServer() throws IOException {
    site.writeTopology("current", 1, 3, "", "");
    var server = Files.createDirectories(site.directory(1).resolve("servers/s1"));
    Files.writeString(server.resolve("server.log"), "first\nlast\n");
    Files.writeString(server.resolve("output.log"), "cannot start\n");
    var file = site.topology().toString();

    assertThat(Command.cairn(List.of("cluster", "logs", "-n1", file, "s1")).checkedOutput().lines())
        .containsExactly("s1: last", "s1 output: cannot start");
    var all = site.cluster("logs");
    assertThat(all.code()).isEqualTo(1);
    assertThat(all.output()).contains("s1: first", "s2 is not installed");
    assertThat(Command.cairn(List.of("cluster", "logs", file, "s9")).code()).isEqualTo(2);
  }

  /// The start of an error about the line of the topology file that has this text.
  private static String error(String text) throws IOException {
    var before =
        Files.readAllLines(site.topology()).stream()
            .takeWhile(line -> !line.contains(text))
            .count();
    return "error: %s:%d: ".formatted(site.topology(), before + 1);
  }
}
