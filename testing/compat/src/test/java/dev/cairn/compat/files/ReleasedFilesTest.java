package dev.cairn.compat.files;

import static dev.cairn.compat.data.LocalServers.cairn;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import dev.cairn.base.config.ConfigBinder;
import dev.cairn.base.config.ConfigSource;
import dev.cairn.cluster.cert.CertificateDirectory;
import dev.cairn.cluster.plan.ClusterState;
import dev.cairn.cluster.plan.Instance;
import dev.cairn.cluster.plan.Server;
import dev.cairn.cluster.ssh.SshPlatform;
import dev.cairn.compat.data.Releases;
import dev.cairn.pd.config.PdConfig;
import dev.cairn.server.config.StoreServerConfig;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.FieldSource;

/// Reads what [FileFixtureWriter] wrote with each release. No check depends on today's date.
@ParameterizedClass
@FieldSource("dev.cairn.compat.data.Releases#WITH_FEATURES")
final class ReleasedFilesTest {
  @Parameter private String release;
  @TempDir private Path temp;
  private Path root;

  @BeforeEach
  void unpack() throws IOException {
    root = Releases.unpack(release, "files.zip", "files", temp);
  }

  @Test
  void theCaRenewsAndIssuesCertificates() throws Exception {
    var directory = new CertificateDirectory(root.resolve("certs"));
    var authority = directory.certificate(CertificateDirectory.CA).getPublicKey();
    var old = directory.certificate("app");

    cairn("cert renew app --dir " + directory.path());
    cairn("cert issue other --dir " + directory.path());

    var renewed = directory.certificate("app");
    assertThat(renewed).isNotEqualTo(old);
    assertThat(renewed.getPublicKey()).isNotEqualTo(old.getPublicKey());
    assertThat(directory.replacedFile("app", old)).exists();
    assertThat(renewed.getSubjectX500Principal().getName()).isEqualTo("CN=app");
    renewed.verify(authority);
    directory.certificate("other").verify(authority);
    assertThat(cairn("cert list --dir " + directory.path()))
        .containsPattern("server-s1\\.pem +cairn .*127\\.0\\.0\\.1");
  }

  @Test
  @Tag("full")
  void theInstalledServersAreFoundAndMatchTheTopology() throws Exception {
    try (var host = new LocalHost(root)) {
      var file = host.topology();
      try (var platform = new SshPlatform(file, false)) {
        var instances = platform.inspect(ClusterState.unknown("no PD"));

        assertThat(instances)
            .containsExactlyElementsOf(
                file.topology().servers().stream().map(ReleasedFilesTest::upToDate).toList());
        assertThat(instances)
            .map(Instance::server)
            .filteredOn(server -> !server.isHttp())
            .extracting(Server::kind, Server::key, Server::secondPort, Server::dataDir)
            .containsExactly(
                tuple(Server.Kind.EDGE, "127.0.0.1:20163", 20183, "data"),
                tuple(Server.Kind.PD, "pd1", 2480, "data"),
                tuple(Server.Kind.STORE, "127.0.0.1:20160", 20180, "data"),
                tuple(Server.Kind.STORE, "127.0.0.1:20161", 20181, "data"),
                tuple(Server.Kind.STORE, "127.0.0.1:20162", 20182, "/mnt/fast disk"));
        if (Releases.WITH_OPERATIONS.contains(release)) {
          assertThat(instances).map(Instance::server).filteredOn(Server::isHttp).hasSize(1);
          assertThat(file.topology().backup()).containsEntry("retention", "9d");
          assertThat(root.resolve("host/servers/s1/keys")).isNotEmptyDirectory();
        }
        assertThat(platform.hasOtherRelease()).isFalse();
      }
    }
  }

  private static Instance upToDate(Server server) {
    return new Instance(
        server, Instance.State.STOPPED, false, false, server.name().equals("s2"), "");
  }

  @Test
  void theInstalledConfigurationsAreAccepted() throws IOException {
    var store = ConfigBinder.bind(StoreServerConfig.DEFAULT, installedConfig("s1"));
    assertThat(store.server().labels()).isEqualTo(Map.of("zone", "a"));
    var pd = ConfigBinder.bind(PdConfig.defaults(), installedConfig("pd1"));
    assertThat(pd.replication().locationLabels()).containsExactly("zone");
  }

  private ConfigSource installedConfig(String server) throws IOException {
    var directory = root.resolve("host/servers", server);
    var file = directory.resolve(Files.readString(directory.resolve("revision")), "config.toml");
    return ConfigSource.toml(file.toString(), Files.readString(file));
  }

  @Test
  @Tag("full")
  void theSavedContextKeepsItsFlags() throws IOException, InterruptedException {
    assertThat(ContextProcess.run(root.resolve("context")).lines())
        .containsSequence(
            "--ca-path /mnt/files/certs/ca.pem",
            "--cert-path /mnt/files/certs/app.pem",
            "--key-path /mnt/files/certs/app.key",
            "--pd 127.0.0.1:2479,[::1]:2479");
  }
}
