package dev.cairn.server.config;

import dev.cairn.base.config.ByteSize;
import dev.cairn.base.config.ConfigDialect;
import dev.cairn.base.config.KeyRule;
import dev.cairn.base.config.KeyRules;
import java.util.List;
import java.util.Map;

/// How a store reads the keys of TiKV's configuration file.
public final class TikvDialect {
  /// For the file, the flags and online changes.
  public static final ConfigDialect<StoreServerConfig> INSTANCE = create();

  private TikvDialect() {}

  private static ConfigDialect<StoreServerConfig> create() {
    var rules = KeyRules.withoutEffect(TikvDialect.class, "keys-without-effect.txt");
    rules.putAll(KeyRules.common());
    addOtherNames(rules);
    addOtherDefaults(rules);
    addSafetySettings(rules);
    return new ConfigDialect<>(StoreServerConfig.class, rules);
  }

  private static void addOtherNames(Map<String, KeyRule> rules) {
    Map.of(
            "readpool.unified.max-thread-count", "readpool.max-thread-count",
            "server.snap-max-write-bytes-per-sec", "server.snap-io-max-bytes-per-sec",
            "server.graceful-shutdown-timeout", "server.shutdown-wait",
            "raftstore.region-max-size", "coprocessor.region-max-size",
            "raftstore.region-split-size", "coprocessor.region-split-size")
        .forEach((other, own) -> rules.put(other, KeyRule.renamedTo(own)));
    rules.put(
        "log-rotation-size",
        new KeyRule.Applied(
            "log.file.max-size",
            size -> Long.toString(Math.ceilDiv(ByteSize.parse(size).bytes(), 1L << 20))));
  }

  /// Values by which TiKV's template asks for the default.
  private static void addOtherDefaults(Map<String, KeyRule> rules) {
    var limit = "rocksdb.write-buffer-limit";
    rules.put(
        limit,
        new KeyRule.Applied(
            limit,
            size ->
                ByteSize.parse(size).bytes() == 0
                    ? StoreServerConfig.DEFAULT.rocksdb().writeBufferLimit().toString()
                    : size));
    var endpoints = "pd.endpoints";
    rules.put(
        endpoints,
        new KeyRule.Applied(
            endpoints,
            list ->
                list.isEmpty()
                    ? String.join(",", StoreServerConfig.DEFAULT.pd().endpoints())
                    : list));
  }

  private static void addSafetySettings(Map<String, KeyRule> rules) {
    for (var key : List.of("rocksdb.wal-dir", "raftdb.wal-dir", "raftstore.raftdb-path")) {
      rules.put(
          key,
          KeyRule.refusedUnless(
              "", "the Raft log is the only write-ahead log; set raft-engine.dir to place it"));
    }
    rules.put(
        "rocksdb.titan.dirname",
        KeyRule.refusedUnless("", "all values are stored under storage.data-dir"));
    for (var key : List.of("rocksdb.create-if-missing", "raftdb.create-if-missing")) {
      rules.put(
          key, KeyRule.refusedUnless("true", "an empty data directory always starts a new store"));
    }
    rules.put(
        "raft-engine.recovery-mode",
        KeyRule.refusedUnless(
            "tolerate-(corrupted-tail-records|tail-corruption)",
            "recovery always drops an incomplete last write and stops at other corruption, like tolerate-tail-corruption"));
    rules.put(
        "raftstore.consistency-check-interval",
        KeyRule.refusedUnless(
            "0+[a-z]*", "replicas are not compared periodically; set it to \"0s\""));
    for (var key : List.of("security.cert-allowed-san", "security.override-ssl-target")) {
      rules.put(
          key,
          KeyRule.refusedUnless(
              "",
              "servers are verified by their host name, and clients by security.cert-allowed-cn"));
    }
    rules.put(
        "security.cipher-file", KeyRule.refusedUnless("", "use [security.encryption] instead"));
  }
}
