package dev.cairn.cluster.ssh;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.cairn.base.config.ConfigSource;
import dev.cairn.base.error.CairnException;
import dev.cairn.cluster.control.Topology;
import dev.cairn.cluster.plan.Server;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.tomlj.Toml;

final class TopologyFileTest {
  private static final String SMALL =
      """
      release = "r.tar"
      directory = "/srv/cairn"
      pd.pd1.host = "a"
      store.s1.host = "a"
      store.s2.host = "b"
      store.s3.host = "c"
      """;

  @TempDir Path directory;

  @Test
  void theExampleOfTheManualGivesEachServerItsSettings() throws IOException {
    var topology = read(example());
    var store = topology.servers().getLast();
    assertThat(Server.decode(store.encode())).isEqualTo(store);
    var config = Toml.parse(topology.config(store, "::"));
    assertThat(config.errors()).isEmpty();
    assertThat(
            Stream.of("server.addr", "server.labels.zone", "memory-usage-limit")
                .map(config::getString))
        .containsExactly("[::]:20160", "c", "4GiB");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          [store.s3]         | [edge.s3]        | at least three stores
          [store.s3]         | [store."a;b"]    | lowercase letters
          [store.s3]         | [store.pd1]      | pd1 is used twice
          10.0.1.3           | 10.0.1.2         | is used twice
          10.0.1.3           | $(id)            | must be a host name
          data-dir           | datadir          | did you mean 'data-dir'
          memory-usage-limit | storage.data-dir | follows from the topology
          read-write         | write            | the role of 'app'
          /srv/cairn         | cairn            | absolute path
          """)
  void aMistakeIsNamed(String right, String wrong, String error) {
    assertThatThrownBy(() -> read(example().replace(right, wrong)))
        .isInstanceOf(CairnException.class)
        .hasMessageContaining(error);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          store.s4 = { host = 'a' }                              | a:20160 is used twice
          store.s4 = { host = 'd', port = 70000 }                | from 1 to 65535
          store.s4 = { host = 'd', prot = 1 }                    | did you mean 'port'
          store.s4 = { host = 'd', zone = 'a b' }                | letters and digits
          store.s4 = { host = 'd', config.server.addr = 'x' }    | follows from the topology
          store.s4.port = 1                                      | must be a host name
          store.S4.host = 'd'                                    | lowercase letters
          store.s4 = 'd'                                         | must be a table
          pd-config.name = 'x'                                   | follows from the topology
          roles.app = 'write'                                    | the role of 'app'
          roles.admin = 'viewer'                                 | cannot be changed
          ssh.port = 0                                           | from 1 to 65535
          ssh.usr = 'x'                                          | did you mean 'ssh.user'
          environment.1x = 'y'                                   | environment variable
          backup.intervall = '1h'                                | intervall is unknown
          backup.storage = ['x']                                 | a single value
          encryption = true                                      | must be a table
          encryption.method = 'aes256-ctr'                       | needs a master key
          encryption.method = 'sm4-ctr'                          | must be one of
          encryption.metod = 'aes256-ctr'                        | did you mean 'method'
          encryption.master-key = 'absent'                       | absent does not exist
          encryption.master-key = '.'                            | cannot be read
          encryption.master-key = 1                              | must be a path
          encryption.master-key.region = 'eu-west-1'             | needs its id
          pd-config.security.encryption.data-encryption-method = 'aes256-ctr' | cannot be set
          """)
  void aMistakeIsLocatedBeforeACaIsCreated(String line, String error) {
    assertThatThrownBy(() -> read(SMALL + line))
        .hasMessageStartingWith("topology.toml:7: ")
        .hasMessageContaining(error);
    assertThat(directory).isEmptyDirectory();
  }

  @Test
  void anErrorAboutAMasterKeyDoesNotRepeatIt() throws IOException {
    var key = "ab".repeat(31);
    Files.writeString(directory.resolve("short.key"), key);
    for (var value : List.of("short.key", key)) {
      assertThatThrownBy(() -> read(SMALL + "encryption.master-key = '" + value + "'"))
          .hasMessageMatching("topology.toml:7: .*(is malformed|not the key itself).*")
          .hasMessageNotContaining(key);
    }
  }

  @Test
  void aKmsKeyBecomesSettingsOfEachServer() {
    var file =
        preview(
            SMALL
                + "encryption = { data-key-rotation-period = '1d', master-key = { key-id = 'alias/k', region = 'r' } }");
    assertThat(file.topology().servers())
        .map(file::config)
        .allSatisfy(config ->
            assertThat(config)
                .contains(
                    """
                    security.encryption.data-encryption-method = "aes256-ctr"
                    security.encryption.data-key-rotation-period = "1d"
                    security.encryption.master-key.key-id = "alias/k"
                    security.encryption.master-key.region = "r"
                    security.encryption.master-key.type = "kms"
                    """));
  }

  @Test
  void aZoneIsALabelOfAStore() {
    var file = preview(SMALL + "store.s4 = { host = 'd', zone = 'z' }");
    var store = file.topology().servers().getLast();

    assertThat(file.config(store)).contains("server.labels.zone = \"z\"");
    assertThatThrownBy(() ->
            preview(
                SMALL + "store.s4 = { host = 'd', zone = 'z', config.server.labels.zone = 'y' }"))
        .hasMessageContaining("keep one of them");
  }

  @Test
  void aPreviewWritesNothingAndSeesWhichCertificatesAreDue() {
    var pending = preview(SMALL).topology();
    assertThat(pending.servers()).allMatch(pending::needsCredentials);
    assertThat(directory).isEmptyDirectory();

    read(SMALL).certificates().renew("server-s3", Duration.ofDays(1));

    var later = preview(SMALL).topology();
    assertThat(later.servers())
        .filteredOn(later::needsCredentials)
        .map(Server::name)
        .containsExactly("s3");
  }

  private TopologyFile preview(String text) {
    return TopologyFile.preview(
        (ConfigSource.Document) ConfigSource.toml("topology.toml", text), directory);
  }

  @Test
  void certificatesThatExpireSoonAreRenewedWithNewKeys()
      throws IOException, GeneralSecurityException {
    var topology = read(example());
    var certificates = topology.certificates();
    var store = topology.servers().getLast();
    var before = topology.credentials(store);
    assertThat(read(example()).credentials(store)).isEqualTo(before);
    List.of("ca", "server-s3").forEach(name -> certificates.renew(name, Duration.ofDays(1)));
    var expiringKey = certificates.read("server-s3.key");
    assertThat(read(example()).servers()).isEqualTo(topology.servers());
    for (var name : List.of("ca", "server-s3")) {
      assertThat(certificates.certificate(name).getNotAfter())
          .isAfter(Instant.now().plus(Duration.ofDays(300)));
    }
    assertThat(topology.credentials(store).get("server.key"))
        .isNotIn(before.get("server.key"), expiringKey);
    certificates.certificate("admin").verify(certificates.certificate("ca").getPublicKey());
    assertThatThrownBy(() -> certificates.createAuthority(Duration.ofDays(1)))
        .hasMessageContaining("already has");
  }

  private Topology read(String text) {
    var topology =
        TopologyFile.of(
                (ConfigSource.Document) ConfigSource.toml("topology.toml", text), directory, true)
            .topology();
    topology.prepareCredentials();
    return topology;
  }

  private static String example() throws IOException {
    return Files.readString(Path.of("../../docs/operate/cluster.md")).split("```(toml)?", -1)[1];
  }

  @Test
  void anHttpServerHasTheRoleProxyAndNoMasterKey() throws IOException {
    Files.writeString(directory.resolve("key"), "a".repeat(64));
    var topology =
        read(
            SMALL
                + "http.api.host = 'd'\nhttp-names = ['api.example.com']\nencryption.master-key = 'key'");
    var api = topology.servers().getFirst();
    topology.prepareCredentials();

    assertThat(topology.certificates().certificate(Topology.certificateName(api)).toString())
        .contains("CN=cairn-http", "DNSName: d", "DNSName: api.example.com");
    assertThat(topology.config(api, "d")).contains("d:8379", "d:8380").doesNotContain("encryption");
    var store = topology.servers().getLast();
    assertThat(topology.credentials(store).get("roles.toml")).contains("proxy");
    assertThat(topology.withoutHttpServers().credentials(store).get("roles.toml"))
        .doesNotContain("proxy");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
"""
tls = false | needs TLS
http-names = ["https://a"] | without a scheme
http-config.addr = "a:1" | follows from the topology
http.api.data-dir = "/a" | data-dir
roles.cairn-http = "admin" | cannot have another role
""")
  void aMistakeAboutHttpServersIsNamed(String line, String error) {
    assertThatThrownBy(() -> read(SMALL + "http.api.host = 'd'\n" + line))
        .isInstanceOf(CairnException.class)
        .hasMessageContaining(error);
  }

  @Test
  void theLeaderZoneMustHaveAStore() {
    var servers = SMALL + "store.s4 = { host = 'd', zone = 'z' }";
    assertThat(preview("leader-zone = 'z'\n" + servers).topology().leaderZone()).isEqualTo("z");
    assertThatThrownBy(() -> preview("leader-zone = 'y'\n" + servers))
        .hasMessageContaining("'leader-zone' must be the 'zone' of a store");
  }
}
