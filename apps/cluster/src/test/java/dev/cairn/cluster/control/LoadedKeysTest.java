package dev.cairn.cluster.control;

import static org.assertj.core.api.Assertions.assertThat;

import dev.cairn.cluster.cert.AuthorityReplacement;
import dev.cairn.cluster.cert.AuthorityReplacement.Phase;
import dev.cairn.cluster.cert.CertificateDirectory;
import dev.cairn.cluster.plan.ClusterState;
import dev.cairn.cluster.plan.Registration;
import dev.cairn.cluster.plan.Server;
import dev.cairn.cluster.plan.Step;
import dev.cairn.rpc.channel.HostPort;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.tomlj.Toml;

final class LoadedKeysTest {
  private static final ClusterState KNOWN = new ClusterState("", List.of(), 0, 0, List.of());

  private final Map<String, FakePd> servers = new LinkedHashMap<>();
  private CertificateDirectory certificates;
  private Topology topology;

  @BeforeEach
  void start(@TempDir Path directory) throws IOException {
    var settings = new HashMap<Server, Map<String, String>>();
    for (var name : List.of("pd", "s1", "s2", "s3")) {
      var fake = new FakePd();
      servers.put(name, fake);
      int unused = servers.size();
      settings.put(
          name.equals("pd")
              ? new Server(Server.Kind.PD, name, fake.address(), unused, "data", "")
              : new Server(
                  Server.Kind.STORE,
                  name,
                  new HostPort("127.0.0.1", unused),
                  fake.address().port(),
                  "data",
                  ""),
          Map.of());
      fake.responses.put("/encryption", FakePd.NOT_FOUND);
      fake.responses.put("/tls", FakePd.NOT_FOUND);
    }
    certificates = new CertificateDirectory(directory);
    certificates.createAuthority(CertificateDirectory.CA_VALIDITY);
    topology =
        new Topology(
            settings, Toml.parse(""), Map.of(), certificates, Encryption.NONE, List.of(), "");
    topology.prepareCredentials();
  }

  @AfterEach
  void stop() {
    servers.values().forEach(FakePd::close);
  }

  @Test
  void eachPhaseWaitsForEachServer() {
    servers.keySet().forEach(this::reload);
    for (var phase : Phase.values()) {
      new AuthorityReplacement(certificates).enter(phase);
      for (var name : servers.keySet()) {
        assertThat(keys().awaitAuthorities(KNOWN).orElseThrow().text())
            .startsWith("wait: " + name + " has not loaded");
        reload(name);
      }
      assertThat(keys().awaitAuthorities(KNOWN)).isEmpty();
    }
  }

  @Test
  void aStoreThatOnlyPdListsMustReportToo() throws IOException {
    servers.keySet().forEach(this::reload);
    var other = new FakePd();
    servers.put("other", other);
    other.responses.put("/tls", FakePd.ERROR);
    servers.get("pd").setStore("Up", other.address().toString());
    var store =
        new Registration(Server.Kind.STORE, "other", other.address(), "1", 0, false, "", true, "");
    var cluster = new ClusterState("", List.of(store), 0, 0, List.of());
    assertThat(keys().awaitAuthorities(cluster).orElseThrow().text()).contains("not managed here");

    certificates.ensure("server-other", "cairn", List.of("127.0.0.1"));
    reload("other");

    assertThat(keys().awaitAuthorities(cluster)).isEmpty();
  }

  @Test
  void theMethodAndTheMasterKeyMustBeTheWantedOnes() {
    servers.keySet().forEach(this::reload);
    servers
        .values()
        .forEach(server ->
            server.responses.put("/encryption", "{'method': 'aes256-ctr', 'master_key': 'kms:a'}"));
    encrypt("aes128-ctr", "a");
    assertThat(keys().awaitTopology().orElseThrow().text()).contains("method aes128-ctr");
    encrypt("aes256-ctr", "b");
    assertThat(keys().awaitTopology().orElseThrow().text()).contains("another master key");
    encrypt("aes256-ctr", "a");
    assertThat(keys().awaitTopology()).isEmpty();
  }

  private void encrypt(String method, String key) {
    topology =
        topology.withEncryption(new Encryption(method, "", new MasterKey.Kms(key, "", ""), null));
  }

  private void reload(String name) {
    servers
        .get(name)
        .responses
        .put(
            "/tls",
            "{'certificate': {'key': '%s'}, 'authorities': ['%s']}"
                .formatted(
                    CertificateDirectory.keyHash(certificates.certificate("server-" + name)),
                    String.join("', '", certificates.authorityHashes())));
  }

  private LoadedKeys keys() {
    return new LoadedKeys(topology, servers.get("pd").client, servers.get("pd").http);
  }

  @Test
  void serversWithDifferentKeysOfOneAliasNeedARestart() {
    encrypt("aes256-ctr", "alias/a");
    servers.keySet().forEach(name -> reportKmsKey(name, "arn:eu:key/1"));
    assertThat(withKmsKeys()).isEqualTo(new Step.Done("done; the key in KMS is arn:eu:key/1"));

    reportKmsKey("s1", "arn:us:key/2");
    servers.get("s3").responses.put("/encryption", "{'master_key': 'kms:alias/a'}");
    assertThat(withKmsKeys()).isInstanceOf(Step.Done.class);

    reportKmsKey("s1", "arn:eu:key/2");
    assertThat(withKmsKeys()).isInstanceOf(Step.Blocked.class);
    assertThat(withKmsKeys().text())
        .contains("key/1 on pd, s2", "key/2 on s1", "not reported by the release on s3");
  }

  @Test
  void aTopologyCanNameTheKeyBehindAnAliasByItsArn() {
    reportKmsKey("pd", "arn:eu:key/1");
    encrypt("aes256-ctr", "arn:eu:key/1");
    assertThat(keys().masterKeyId(topology.servers().getFirst())).contains("kms:arn:eu:key/1");
  }

  private void reportKmsKey(String server, String arn) {
    servers
        .get(server)
        .responses
        .put("/encryption", "{'master_key': 'kms:alias/a', 'kms_key_arn': '" + arn + "'}");
  }

  private Step withKmsKeys() {
    return keys().withKmsKeys(new Step.Done("done"), "restart");
  }
}
