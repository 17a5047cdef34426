package dev.cairn.it.recovery;

import static org.assertj.core.api.Assertions.assertThat;

import dev.cairn.base.config.ConfigBinder;
import dev.cairn.base.config.ConfigSource;
import dev.cairn.base.env.Env;
import dev.cairn.base.env.SystemEnv;
import dev.cairn.client.ApiVersion;
import dev.cairn.client.CairnClient;
import dev.cairn.it.cluster.CairnClients;
import dev.cairn.it.cluster.Command;
import dev.cairn.net.port.FreePorts;
import dev.cairn.pd.PdConfig;
import dev.cairn.pd.PdPeers;
import dev.cairn.pd.PdServer;
import dev.cairn.server.StoreServer;
import dev.cairn.server.config.StoreServerConfig;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.StringJoiner;
import java.util.stream.Stream;

/// PD members and API V2 stores in this JVM. The members keep their addresses when replaced.
final class LocalCluster implements AutoCloseable {
  private static final String STORE_SETTINGS =
      """
      [server]
      addr = "127.0.0.1:0"
      status-addr = "127.0.0.1:0"
      shutdown-wait = "0s"
      [storage]
      api-version = 2
      enable-ttl = true
      reserve-space = "0B"
      [raftstore]
      raft-base-tick-interval = "100ms"
      raft-store-max-leader-lease = "800ms"
      pd-store-heartbeat-tick-interval = "500ms"
      [raft-engine]
      target-file-size = "1MiB"
      """;

  final List<PdServer> pds = new ArrayList<>();
  private final Env env = SystemEnv.create();
  private final Path home;
  private final List<String> addresses;
  private final List<String> peerUrls;
  private final List<StoreServer> stores = new ArrayList<>();

  LocalCluster(Path home, int members) {
    this.home = home;
    this.addresses = Stream.generate(() -> "127.0.0.1:" + FreePorts.next()).limit(members).toList();
    this.peerUrls =
        Stream.generate(() -> "http://127.0.0.1:" + FreePorts.next()).limit(members).toList();
  }

  /// Stops the members, and starts those whose directories are under `directory`.
  void replacePd(String directory) {
    stopPd();
    var initial = new StringJoiner(",");
    for (int i = 0; i < addresses.size(); i++) {
      initial.add("pd" + i + "=" + peerUrls.get(i));
    }
    for (int i = 0; i < addresses.size(); i++) {
      var config =
          PdConfig.of(home.resolve(directory).resolve("pd" + i), "http://" + addresses.get(i))
              .withName("pd" + i)
              .withMaxReplicas(1)
              .withPeers(new PdPeers(peerUrls.get(i), "", initial.toString(), ""));
      pds.add(PdServer.start(env, config));
    }
  }

  void stopPd() {
    pds.forEach(PdServer::close);
    pds.clear();
  }

  /// Returns once the store serves.
  StoreServer startStore(String directory) {
    var config =
        ConfigBinder.bind(StoreServerConfig.DEFAULT, ConfigSource.toml("store", STORE_SETTINGS))
            .withDataDir(home.resolve(directory))
            .withPdEndpoints(addresses);
    var store = StoreServer.start(env, config);
    stores.add(store);
    return store;
  }

  String pdAddresses() {
    return String.join(",", addresses);
  }

  CairnClient client(String keyspace) {
    return CairnClients.patient(pdAddresses())
        .apiVersion(ApiVersion.V2)
        .keyspace(keyspace)
        .connect();
  }

  /// Runs a command that must exit with `code`, and returns its output.
  String run(int code, String line) {
    var command = Command.cairn(List.of((line + " --pd " + pdAddresses()).split(" ", -1)));
    assertThat(command.code()).as("%s: %s", line, command.output()).isEqualTo(code);
    return command.output();
  }

  @Override
  public void close() {
    stores.forEach(StoreServer::close);
    stopPd();
  }
}
