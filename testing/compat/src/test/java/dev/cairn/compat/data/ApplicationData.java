package dev.cairn.compat.data;

import dev.cairn.client.ApiVersion;
import dev.cairn.client.CairnClient;
import dev.cairn.client.Range;
import dev.cairn.client.Scan;
import dev.cairn.engine.replicated.RawFormat;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// The pairs of an application, which change in three steps. [ApplicationFixtureWriter] writes them
/// with a release, and the tests compare what they read with [#after].
final class ApplicationData {
  static final String KEYSPACE = "shop";
  static final String RAW = "raw/";
  static final String TXN = "txn/";

  /// The key with a TTL, in the formats that have one.
  static final String EXPIRING = "expiring";

  static final Duration TTL = Duration.ofDays(36_500);

  private static final String DELETE = "";

  private static final List<Map<String, String>> STEPS =
      List.of(
          Map.of(
              "kept", "first",
              "changed", "first",
              "deleted", "first",
              "long", FixtureCluster.LONG_VALUE,
              "escaped \0\n\"\u00e9", "\0\t\\\u20ac"),
          Map.of("changed", FixtureCluster.LONG_VALUE, "deleted", DELETE, "added", "second"),
          Map.of("changed", "third", "long", DELETE, "last", "third"));

  private ApplicationData() {}

  static CairnClient connect(FixtureCluster cluster) {
    var builder = CairnClient.builder(cluster.pd.clientAddress()).timeout(LocalServers.TIMEOUT);
    if (cluster.format == RawFormat.V2) {
      builder.apiVersion(ApiVersion.V2).keyspace(KEYSPACE);
    }
    return builder.connect();
  }

  /// The flags that make `export` and `import` use the application's keyspace.
  static String keyspaceFlag(RawFormat format) {
    return format == RawFormat.V2 ? " --keyspace " + KEYSPACE : "";
  }

  /// Writes step 1, 2 or 3, as raw pairs and, if the format allows it, in a transaction.
  static void write(FixtureCluster cluster, CairnClient client, int step) {
    var changes = new TreeMap<>(STEPS.get(step - 1));
    changes.forEach((key, value) -> {
      if (value.equals(DELETE)) {
        client.raw().delete(RAW + key);
      } else {
        client.raw().put(RAW + key, value);
      }
    });
    if (cluster.hasTransactions()) {
      client
          .txn()
          .execute(txn ->
              changes.forEach((key, value) -> {
                if (value.equals(DELETE)) {
                  txn.delete(TXN + key);
                } else {
                  txn.put(TXN + key, value);
                }
              }));
    }
  }

  /// The pairs that exist after this many steps.
  static Map<String, String> after(int steps) {
    var pairs = new TreeMap<String, String>();
    STEPS.subList(0, steps).forEach(pairs::putAll);
    pairs.values().removeIf(DELETE::equals);
    return pairs;
  }

  static Map<String, String> readRaw(CairnClient client, String prefix) {
    return collect(client.raw().scan(Range.prefix(prefix + RAW)), prefix + RAW);
  }

  static Map<String, String> readTxn(CairnClient client, String prefix) {
    return collect(client.txn().snapshot().scan(Range.prefix(prefix + TXN)), prefix + TXN);
  }

  private static Map<String, String> collect(Scan scan, String prefix) {
    var pairs = new TreeMap<String, String>();
    scan.forEach(
        pair -> pairs.put(pair.keyString().substring(prefix.length()), pair.valueString()));
    return pairs;
  }
}
