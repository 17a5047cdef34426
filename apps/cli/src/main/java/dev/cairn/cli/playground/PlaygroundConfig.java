package dev.cairn.cli.playground;

import dev.cairn.base.config.ConfigBinder;
import dev.cairn.base.config.ConfigSource;
import dev.cairn.base.env.SystemMemory;
import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.ErrorCode;
import dev.cairn.cli.server.ConfigSourceBuilder;
import dev.cairn.cli.server.ListenAddresses;
import dev.cairn.net.access.PlaintextCheck;
import dev.cairn.pd.PdConfigCheck;
import dev.cairn.pd.config.PdConfig;
import dev.cairn.pd.config.PdDialect;
import dev.cairn.rpc.channel.HostPort;
import dev.cairn.server.config.StoreServerConfig;
import dev.cairn.server.config.TikvDialect;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// The configuration of a playground's servers.
///
/// @param stores store n is at index n - 1
/// @param withoutEffect the keys of the files that have no effect
record PlaygroundConfig(
    Path dir,
    String pdAddress,
    PdConfig pd,
    List<StoreServerConfig> stores,
    List<String> withoutEffect) {

  /// The block caches of all stores together get one part in this many of the machine's memory.
  private static final int CACHE_SHARE = 4;

  private static final PlaintextCheck PLAINTEXT_CHECK =
      new PlaintextCheck("leave out --host, or allow this with --allow-plaintext");

  /// The listen ports; each further store takes the next port.
  record Ports(String host, int pd, int store, int status) {
    HostPort listen(int port) {
      return HostPort.parse(host + ":" + port, "--host");
    }

    HostPort advertised(int port) {
      return listen(port).isWildcard() ? new HostPort("127.0.0.1", port) : listen(port);
    }

    /// Null unless it differs from the listen address.
    @Nullable String advertiseSetting(String scheme, int port) {
      return listen(port).isWildcard() ? scheme + advertised(port) : null;
    }
  }

  /// The configuration files for every store and for PD.
  record ConfigFiles(@Nullable Path kv, @Nullable Path pd) {}

  record Security(boolean allowsPlaintext, boolean hasTls) {
    /// A flag that is not given leaves the setting to the files.
    ConfigSourceBuilder flags() {
      return new ConfigSourceBuilder()
          .with("--allow-plaintext", PlaintextCheck.SETTING, allowsPlaintext ? true : null);
    }
  }

  static PlaygroundConfig of(
      Path dir,
      int stores,
      Ports ports,
      ConfigFiles files,
      @Nullable Integer apiVersion,
      Security security) {
    var scheme = security.hasTls ? "https://" : "http://";
    var pdAddress = ports.advertised(ports.pd).toString();
    var pdFlags =
        security
            .flags()
            .with("--pd-port", "client-urls", scheme + ports.listen(ports.pd))
            .with("--host", "advertise-client-urls", ports.advertiseSetting(scheme, ports.pd))
            .with("--data-dir", "data-dir", dir.resolve("pd"));
    var withoutEffect = new TreeSet<String>();
    var pd =
        PdDialect.INSTANCE.bind(
            PdConfig.defaults(), withoutEffect, sources(files.pd, "--pd.config", pdFlags));
    var configs = new ArrayList<StoreServerConfig>();
    for (int n = 0; n < stores; n++) {
      var flags =
          security
              .flags()
              .with("--store-port", "server.addr", ports.listen(ports.store + n).toString())
              .with("--host", "server.advertise-addr", ports.advertiseSetting("", ports.store + n))
              .with(
                  "--status-port", "server.status-addr", ports.listen(ports.status + n).toString())
              .with(
                  "--host",
                  "server.advertise-status-addr",
                  ports.advertiseSetting("", ports.status + n))
              .with("--data-dir", "storage.data-dir", dir.resolve("store-" + (n + 1)))
              .with("--api-version", "storage.api-version", apiVersion)
              .with("--pd-port", "pd.endpoints", pdAddress);
      if (Objects.equals(apiVersion, 2)) {
        flags.with("--api-version", "storage.enable-ttl", true);
      }
      var config =
          TikvDialect.INSTANCE.bind(
              ConfigBinder.bind(StoreServerConfig.DEFAULT, defaults(stores)),
              withoutEffect,
              sources(files.kv, "--kv.config", flags));
      configs.add(named(config, "store-" + (n + 1)));
    }
    if (!security.hasTls
        && (!pd.security().certPath().isEmpty() || configs.getFirst().security().tls().isOn())) {
      throw new CairnException(
          ErrorCode.CONFIG_INVALID,
          "the playground does not support TLS: remove the certificates from --pd.config and --kv.config, or use 'cairn cluster deploy'");
    }
    PdConfigCheck.checkAgreement(pd);
    ListenAddresses.check(pd, PLAINTEXT_CHECK);
    ListenAddresses.check(configs.getFirst(), PLAINTEXT_CHECK);
    return new PlaygroundConfig(
        dir, pdAddress, pd, List.copyOf(configs), List.copyOf(withoutEffect));
  }

  /// PD assigns the ids, so only a name ties a store in the dashboard to its process and its log.
  private static StoreServerConfig named(StoreServerConfig store, String name) {
    var labels = new TreeMap<>(store.server().labels());
    labels.put("name", name);
    var pairs = labels.entrySet().stream().map(each -> each.getKey() + "=" + each.getValue());
    return ConfigBinder.bind(
        store,
        new ConfigSourceBuilder()
            .with("playground", "server.labels", String.join(",", pairs.toList()))
            .build(null));
  }

  /// The stores share one machine and stop together, so none waits to transfer its leaders.
  private static ConfigSource[] defaults(int stores) {
    long cacheMebibytes = (SystemMemory.read().totalBytes() >> 20) / CACHE_SHARE / stores;
    return new ConfigSourceBuilder()
        .with("playground", "storage.block-cache.capacity", cacheMebibytes + "MiB")
        .with("playground", "raft-engine.memory-limit", "32MiB")
        .with("playground", "server.shutdown-wait", "0s")
        .build(null);
  }

  private static ConfigSource[] sources(
      @Nullable Path file, String flag, ConfigSourceBuilder flags) {
    var sources = new ArrayList<>(ConfigSourceBuilder.read(file, flag));
    // The playground chooses the log files, as it does the ports and directories.
    sources.addAll(List.of(flags.with("playground", "log.file.filename", "").build(null)));
    return sources.toArray(ConfigSource[]::new);
  }

  /// The number of replicas that the first Region will have.
  int replicas() {
    return Math.min(stores.size(), pd.replication().maxReplicas());
  }

  /// The servers in one process share a log, so one setting decides for all.
  boolean redactsLog() {
    return pd.security().redactInfoLog() || stores.getFirst().security().redactInfoLog();
  }

  Path log(String name) {
    return dir.resolve("logs").resolve(name + ".log");
  }
}
