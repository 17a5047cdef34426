package dev.cairn.it.control;

import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.google.protobuf.ByteString;
import dev.cairn.base.bytes.MemComparable;
import dev.cairn.cli.Main;
import dev.cairn.client.internal.ClusterConnection;
import dev.cairn.it.cluster.Command;
import dev.cairn.it.cluster.ExternalProgram;
import dev.cairn.it.cluster.RealCluster;
import dev.cairn.it.hosts.Host;
import dev.cairn.it.hosts.NetworkExtension;
import dev.cairn.net.placement.PdClient;
import dev.cairn.net.tls.Tls;
import dev.cairn.net.tls.TlsConfig;
import dev.cairn.tools.io.PdHttpClient;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import kvproto.kvrpcpb.APIVersion;
import kvproto.kvrpcpb.GetRequest;
import kvproto.tikvpb.TikvGrpc;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/// `cairn cluster` on hosts with OpenSSH, under load, with TLS, roles, API V2 and a log backup.
@Tag("soak")
final class SshClusterIT {
  @RegisterExtension static final NetworkExtension NETWORK = new NetworkExtension();
  private static final Duration TIMEOUT = Duration.ofMinutes(15);

  private final List<Host> hosts = new ArrayList<>();
  private final List<ExternalProgram> daemons = new ArrayList<>();
  private final Path home = NETWORK.network().home();

  @AfterEach
  void stopHosts() {
    daemons.forEach(ExternalProgram::close);
  }

  @Test
  void deploysGrowsShrinksAndUpgradesWithoutAClientError() throws IOException {
    startHosts();
    pack("old", Builds.released());
    pack("new", Builds.current());
    write("old", 3, 3, "");
    trust("user");
    assertThat(cluster("deploy", "--yes").output()).contains("host key");
    trust("host");
    assertThat(cluster("apply", "--yes").output()).contains("no cluster");
    assertThat(cluster("deploy", "--dry-run").checkedOutput()).contains("install and start s2");
    killAndResume("deploy", "start pd1 as");
    Command.cairn(List.of("cert", "issue", "app", "--dir=" + home.resolve("certs")))
        .assertSuccess();
    admin("log", "start", "--storage=" + home.resolve("log"));
    try (var load =
        new StrictLoad(
            hosts.getLast(),
            pd(),
            home.resolve("certs/ca.pem"),
            home.resolve("certs/app.pem"),
            home.resolve("certs/app.key"))) {
      write("old", 4, 5, "");
      killAndResume("apply", "\nstart s4");
      RealCluster.awaiting("a replica on a new store").until(this::moveReplicaToLastStore);
      write("old", 3, 3, "");
      killAndResume("apply", "remove s4 from the cluster\n");
      try (var removed = Files.list(home.resolve("node4/removed"))) {
        assertThat(removed)
            .singleElement()
            .matches(directory -> Files.exists(directory.resolve("data/CAIRN")));
      }
      write("old", 3, 3, "[pd-config]\nnmae = 1");
      assertThat(cluster("apply", "--yes").output()).contains("unknown key", "was not changed");
      write("new", 3, 3, "[edge.e0]\nhost = '" + hosts.getLast().ipv4() + "'");
      assertThat(cluster("apply", "--yes").output()).contains("cairn cluster upgrade");
      killAndResume("upgrade", "wait: s1: stopping");
      load.verify();
    }
    RealCluster.awaiting("the new level")
        .until(() -> admin("ctl", "format-level").contains("active 3"));
    assertThat(admin("ctl", "scheduler", "list")).doesNotContain("evict-leader");
    var edge = lastStore();
    RealCluster.awaiting("learners")
        .untilAsserted(() ->
            assertThat(json("region").path("regions"))
                .isNotEmpty()
                .allSatisfy(region ->
                    assertThat(region.path("peers"))
                        .hasSize(4)
                        .allMatch(peer ->
                            peer.path("is_learner").asBoolean()
                                == peer.path("store_id").equals(edge.at("/store/id")))));
    admin("txn", "put", "--keyspace=DEFAULT", "last", "kept");
    assertStaleReadAtEdge(edge.at("/store/id").asLong(), edge.at("/store/address").asText());
    cluster("stop", "--yes").assertSuccess();
    assertThat(cluster("status").code()).isEqualTo(1);
    var data = home.resolve("node0/servers/s0/data");
    Files.move(data, home.resolve("unmounted"));
    assertThat(cluster("apply", "--yes", "--wait=1s").code()).isEqualTo(1);
    assertThat(cluster("status").output()).contains("has lost its data");
    Files.move(home.resolve("unmounted"), data);
    cluster("apply", "--yes").assertSuccess();
    assertThat(admin("txn", "get", "--keyspace=DEFAULT", "last")).contains("kept");
  }

  private void assertStaleReadAtEdge(long store, String address) {
    var certs = home + "/certs/";
    var tls =
        Tls.once(new TlsConfig(certs + "ca.pem", certs + "app.pem", certs + "app.key", List.of()));
    try (var cluster =
        ClusterConnection.connect(List.of(pd().split(",", -1)), RealCluster.DEADLINE, 1, tls)) {
      var key = ByteString.copyFromUtf8("x\0\0\0last");
      var region =
          PdClient.await(
                  cluster
                      .pd()
                      .scanRegions(
                          ByteString.copyFrom(MemComparable.encode(key.toByteArray())),
                          ByteString.EMPTY,
                          1))
              .getFirst()
              .getRegion();
      var get =
          GetRequest.newBuilder().setKey(key).setVersion(PdClient.await(cluster.pd().timestamp()));
      get.getContextBuilder()
          .setApiVersion(APIVersion.V2)
          .setStaleRead(true)
          .setRegionId(region.getId())
          .setRegionEpoch(region.getRegionEpoch())
          .setPeer(
              region.getPeersList().stream()
                  .filter(peer -> peer.getStoreId() == store)
                  .findAny()
                  .orElseThrow());
      var edge = TikvGrpc.newBlockingStub(cluster.channels().channel(address));
      RealCluster.awaiting("a stale read at the edge node")
          .untilAsserted(
              () -> assertThat(edge.kvGet(get.build()).toString()).contains("value: \"kept\""));
    }
  }

  private void killAndResume(String command, String killAt) {
    var line = new ArrayList<>(Builds.java(Builds.current(), Main.class));
    line.addAll(List.of("cluster", command, "--yes", home.resolve("topology.toml").toString()));
    try (var first = ExternalProgram.start(line.toArray(String[]::new))) {
      if (command.equals("upgrade")) {
        first.awaitOutput("Plan:");
        assertThat(cluster("stop", "--yes").output()).contains("another 'cairn cluster' command");
      }
      RealCluster.awaiting(killAt)
          .atMost(TIMEOUT)
          .until(() -> first.hasExited() || first.output().contains(killAt));
      assertThat(first.isAlive()).as(first.output()).isTrue();
      first.kill();
    }
    try (var second = ExternalProgram.start(line.toArray(String[]::new))) {
      second.awaitSuccess(TIMEOUT);
    }
  }

  /// So that the drain has something to move.
  private boolean moveReplicaToLastStore() {
    var store = lastStore();
    var region = json("region").path("regions").valueStream().toList().getLast();
    if (store.at("/status/region_count").asInt() > 0) {
      return true;
    }
    var _ =
        asAdmin(
            "ctl",
            "operator",
            "add",
            "transfer-peer",
            region.path("id").asText(),
            region.at("/leader/store_id").asText(),
            store.at("/store/id").asText());
    return false;
  }

  private JsonNode lastStore() {
    return json("store")
        .path("stores")
        .valueStream()
        .filter(store -> store.at("/store/address").asText().startsWith(hosts.getLast().ipv4()))
        .findAny()
        .orElseThrow();
  }

  private JsonNode json(String what) {
    return PdHttpClient.parse(admin("ctl", what, "--json"));
  }

  private Command cluster(String... arguments) {
    var line = new ArrayList<>(List.of(arguments));
    line.addFirst("cluster");
    line.add(home.resolve("topology.toml").toString());
    return Command.cairn(line);
  }

  private String admin(String... arguments) {
    return asAdmin(arguments).checkedOutput();
  }

  private Command asAdmin(String... arguments) {
    var line = new ArrayList<>(List.of(arguments));
    var certs = home.resolve("certs");
    line.addAll(
        List.of(
            "--pd=" + pd(),
            "--timeout=60",
            "--ca-path=" + certs.resolve("ca.pem"),
            "--cert-path=" + certs.resolve("admin.pem"),
            "--key-path=" + certs.resolve("admin.key")));
    return Command.cairn(line);
  }

  private String pd() {
    return hosts.stream().limit(3).map(host -> host.ipv4() + ":2379").collect(joining(","));
  }

  private void write(String release, int members, int stores, String more) throws IOException {
    var text =
        new StringBuilder(
            """
            release = "%s.tar"
            directory = "%s/root/"
            ssh = { key = "user", known-hosts = "known" }
            roles.app = "read-write"
            listen = "0.0.0.0"
            environment.NOTE = "it's $(text)"
            [store-config]
            %s
            """
                .formatted(release, home, Builds.STORE_CONFIG));
    for (int i = 0; i < stores; i++) {
      var host = i + "]\nhost = '" + hosts.get(i).ipv4() + "'\n";
      text.append("[store.s" + host).append(i < members ? "[pd.pd" + host : "");
    }
    Files.writeString(home.resolve("topology.toml"), text + more);
  }

  private void trust(String key) throws IOException {
    Files.writeString(
        home.resolve("known"),
        hosts.stream().map(Host::ipv4).collect(joining(","))
            + " "
            + Files.readString(home.resolve(key + ".pub")));
  }

  /// A release whose launcher runs a build in place.
  private void pack(String name, String classPath) throws IOException {
    var launcher = Files.createDirectory(home.resolve(name)).resolve("cairn");
    Files.writeString(
        launcher,
        "#!/bin/sh\nexec '"
            + String.join("' '", Builds.java(classPath, Main.class))
            + "' \"$@\"\n");
    Files.setPosixFilePermissions(launcher, PosixFilePermissions.fromString("rwx------"));
    Command.run(List.of("tar", "-C", home.toString(), "-cf", home + "/" + name + ".tar", name), "")
        .assertSuccess();
  }

  /// Each has its own `root` directory, and a PID namespace that ends its servers with it.
  private void startHosts() throws IOException {
    for (var key : List.of("host", "user")) {
      Command.run(
              List.of("ssh-keygen", "-t", "ed25519", "-N", "", "-f", home.resolve(key).toString()),
              "")
          .assertSuccess();
    }
    var script =
        """
        cd "$0" && mkdir -p root "$1" && mount --bind "$1" root
        mount -t tmpfs none /run && mkdir /run/sshd
        /usr/sbin/sshd -D -e -f /dev/null -h "$0/host" -o "ListenAddress $2" -o "SetEnv HOME=$0" \\
          -o "AuthorizedKeysFile $0/user.pub" -o "StrictModes no" -o "PasswordAuthentication no" &
        read -r
        """;
    for (int i = 0; i < 5; i++) {
      var host = NETWORK.network().addHost("node" + i);
      hosts.add(host);
      daemons.add(
          host.start(
              "unshare",
              "--pid",
              "--kill-child",
              "--mount-proc",
              "bash",
              "-ec",
              script,
              home.toString(),
              host.name(),
              host.ipv4()));
      daemons.getLast().awaitOutput("Server listening");
    }
  }
}
