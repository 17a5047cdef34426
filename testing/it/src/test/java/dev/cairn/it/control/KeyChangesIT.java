package dev.cairn.it.control;

import static org.assertj.core.api.Assertions.assertThat;

import dev.cairn.cluster.cert.CertificateDirectory;
import dev.cairn.it.cluster.Command;
import dev.cairn.it.hosts.NetworkExtension;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/// The procedures of docs/operate/keys.md under load, on a cluster that the previous release has
/// deployed and written. Three hosts have a PD member and a store each.
@Tag("soak")
final class KeyChangesIT {
  @RegisterExtension static final NetworkExtension NETWORK = new NetworkExtension();

  private static final int HOSTS = 3;

  /// A key and a value in the stores, and a store's label in PD.
  private static final String MARKER = "Qz7kW3xJv9Ty";

  private static final String ENCRYPTED = "[encryption]\nmaster-key = 'first.key'";

  private final Path home = NETWORK.network().home();
  @AutoClose private final SshSite site = new SshSite(NETWORK.network());

  @Test
  void allKeysChangeWithoutAFailedRequest() throws Exception {
    site.startHosts(HOSTS);

    writeTopology("old", "");
    site.deployWithTheOldRelease();

    var firstKey = site.createMasterKey("first.key");
    var secondKey = site.createMasterKey("second.key");
    site.admin(HOSTS, "raw", "put", MARKER, MARKER, "--keyspace=DEFAULT").assertSuccess();

    try (var load =
        StrictLoad.startWithLongTimeouts(
            site.host(0), site.pdAddresses(HOSTS), site.issueAppCertificate())) {

      assertThat(serversWith(MARKER, "data")).hasSize(2 * HOSTS);
      site.pack("new", Builds.current());

      writeTopology("new", ENCRYPTED);
      assertThat(site.cluster("upgrade", "--yes").checkedOutput()).doesNotContain(firstKey);
      load.awaitProgress();
      rotateTheMasterKey();
      load.awaitProgress();
      site.assertHttpServes(1);
      site.replaceCa(load);
      site.assertHttpServes(1);
      site.clusterOn(List.of("api"), "restart", "--yes").assertSuccess();
      site.cluster("prometheus").assertSuccess();
      site.assertPrometheusScrapes("api", "pd0", "pd1", "pd2", "s0", "s1", "s2");
      replaceAServerKey();
      load.verify();
    }

    assertThat(site.admin(HOSTS, "raw", "get", MARKER, "--keyspace=DEFAULT").checkedOutput())
        .contains(MARKER);
    site.cluster("stop", "--yes").assertSuccess();
    assertThat(serversWith(MARKER, "data")).isEmpty();
    assertThat(serversWith(firstKey, ".")).isEmpty();
    assertThat(serversWith(secondKey, "keys")).hasSize(2 * HOSTS);
    turnEncryptionOff();
    assertThat(serversWith(secondKey, ".")).isEmpty();
  }

  private void rotateTheMasterKey() throws IOException {
    var second = site.httpServer(1) + "[encryption]\nmaster-key = 'second.key'\n";
    writeTopology("new", second);
    assertThat(site.cluster("apply", "--yes").output())
        .contains("'previous-master-key'", "no server was changed");
    writeTopology("new", second + "previous-master-key = 'first.key'");
    site.cluster("apply", "--yes").assertSuccess();
    writeTopology("new", second);
    assertThat(site.cluster("apply", "--dry-run").checkedOutput()).contains("no changes");
  }

  private void replaceAServerKey() throws IOException {
    var directory = new CertificateDirectory(home.resolve("certs"));
    var leaked = site.copyCredentials("server-s1");
    var replaced = directory.replacedFile("server-s1", directory.certificate("server-s1"));
    Command.cairn(List.of("cert", "renew", "server-s1", "--dir=" + directory.path()))
        .assertSuccess();
    site.cluster("apply", "--yes").assertSuccess();
    assertThat(site.acceptance(leaked)).containsOnly(true);

    site.admin(HOSTS, "cert", "revoke", replaced.toString()).assertSuccess();

    assertThat(site.acceptance(leaked)).containsOnly(false);
  }

  private void turnEncryptionOff() throws IOException {
    writeTopology("new", "[encryption]\nmethod = 'plaintext'\nmaster-key = 'second.key'");
    site.cluster("apply", "--yes").assertSuccess();
    assertThat(site.admin(HOSTS, "raw", "get", MARKER, "--keyspace=DEFAULT").checkedOutput())
        .contains(MARKER);
  }

  /// The servers that have the text in a file under this directory of theirs.
  private Set<String> serversWith(String text, String directory) {
    var found = new TreeSet<String>();
    for (int host = 0; host < HOSTS; host++) {
      for (var server : List.of("pd" + host, "s" + host)) {
        var path = site.directory(host).resolve("servers", server, directory);
        assertThat(path).isDirectory();
        if (Command.run(List.of("grep", "-rqaF", text, path.toString()), "").code() == 0) {
          found.add(server);
        }
      }
    }
    return found;
  }

  private void writeTopology(String release, String more) throws IOException {
    site.writeTopology(
        release,
        HOSTS,
        HOSTS,
        Builds.SHORT_TEST_STORE_CONFIG + "server.labels.note = '" + MARKER + "'",
        more);
  }
}
