package dev.cairn.cli.playground;

import dev.cairn.base.config.ConfigBinder;
import dev.cairn.base.config.ConfigSource;
import dev.cairn.base.env.SystemMemory;
import dev.cairn.cli.server.ConfigSourceBuilder;
import dev.cairn.pd.PdDialect;
import dev.cairn.pd.PdSettings;
import dev.cairn.server.config.StoreServerConfig;
import dev.cairn.server.config.TikvDialect;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// The configuration of a playground's servers.
///
/// @param stores store n is at index n - 1
/// @param withoutEffect the keys of the files that have no effect
record PlaygroundConfig(
    Path dir,
    String pdAddress,
    PdSettings pd,
    List<StoreServerConfig> stores,
    List<String> withoutEffect) {
  private static final String HOST = "127.0.0.1:";

  /// The block caches of all stores together get one part in this many of the machine's memory.
  private static final int CACHE_SHARE = 4;

  /// The listen ports; each further store takes the next port.
  record Ports(int pd, int store, int status) {}

  /// The configuration files for every store and for PD.
  record ConfigFiles(@Nullable Path kv, @Nullable Path pd) {}

  static PlaygroundConfig of(
      Path dir, int stores, Ports ports, ConfigFiles files, @Nullable Integer apiVersion) {
    var pdAddress = HOST + ports.pd;
    var pdFlags =
        new ConfigSourceBuilder()
            .with("--pd-port", "client-urls", "http://" + pdAddress)
            .with("--data-dir", "data-dir", dir.resolve("pd"));
    var withoutEffect = new TreeSet<String>();
    var pd =
        PdDialect.INSTANCE.bind(
            PdSettings.defaults(), withoutEffect, sources(files.pd, "--pd.config", pdFlags));
    var configs = new ArrayList<StoreServerConfig>();
    for (int n = 0; n < stores; n++) {
      var flags =
          new ConfigSourceBuilder()
              .with("--store-port", "server.addr", HOST + (ports.store + n))
              .with("--status-port", "server.status-addr", HOST + (ports.status + n))
              .with("--data-dir", "storage.data-dir", dir.resolve("store-" + (n + 1)))
              .with("--api-version", "storage.api-version", apiVersion)
              .with("--pd-port", "pd.endpoints", pdAddress);
      if (Objects.equals(apiVersion, 2)) {
        flags.with("--api-version", "storage.enable-ttl", true);
      }
      configs.add(
          TikvDialect.INSTANCE.bind(
              ConfigBinder.bind(StoreServerConfig.DEFAULT, defaults(stores)),
              withoutEffect,
              sources(files.kv, "--kv.config", flags)));
    }
    return new PlaygroundConfig(
        dir, pdAddress, pd, List.copyOf(configs), List.copyOf(withoutEffect));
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

  Path log(String name) {
    return dir.resolve("logs").resolve(name + ".log");
  }
}
