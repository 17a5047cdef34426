package dev.cairn.embedded;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;

import java.util.Arrays;

/// Finds and splits the Regions of either the raw or the transactional keys of one keyspace. The
/// two kinds are stored differently, so equal keys can be in different Regions. Strings are encoded
/// as UTF-8. Thread-safe.
public final class Regions {

  private final EmbeddedCluster cluster;

  /// Calls capture it through a variable, since this object is not serializable.
  private final RegionLookup lookup;

  Regions(EmbeddedCluster cluster, RegionLookup lookup) {
    this.cluster = cluster;
    this.lookup = lookup;
  }

  /// The id of the Region that holds `key`.
  public long regionOf(String key) {
    return regionOf(bytes(key));
  }

  /// Like [#regionOf(String)], for a binary key.
  public long regionOf(byte[] key) {
    var target = lookup;
    return cluster.host().call(running -> target.regionOf(running, key));
  }

  /// The id of the store that leads the Region of `key`. Waits until a store without a fault leads
  /// it, and throws [IllegalStateException] if the faults leave none that could.
  public long leaderOf(String key) {
    return leaderOf(bytes(key));
  }

  /// Like [#leaderOf(String)], for a binary key.
  public long leaderOf(byte[] key) {
    var target = lookup;
    return cluster.host().call(running -> target.leaderOf(running, key));
  }

  /// Kills the store that leads the Region of `key`, and returns its id.
  public long killLeader(String key) {
    return killLeader(bytes(key));
  }

  /// Like [#killLeader(String)], for a binary key.
  public long killLeader(byte[] key) {
    long leader = leaderOf(key);
    cluster.kill(leader);
    return leader;
  }

  /// Makes each key the first key of a Region, and returns when PD knows the new Regions.
  public void splitAt(String... keys) {
    splitAt(Arrays.stream(keys).map(Regions::bytes).toArray(byte[][]::new));
  }

  /// Like [#splitAt(String...)], for binary keys.
  public void splitAt(byte[]... keys) {
    for (var key : keys) {
      if (requireNonNull(key, "key is null").length == 0) {
        throw new IllegalArgumentException("cannot split at the empty key");
      }
      // Fails at once if the Region has no quorum.
      var unused = leaderOf(key);
    }
    var target = lookup;
    cluster.host().run(running -> target.splitAt(running, keys));
  }

  private static byte[] bytes(String key) {
    return requireNonNull(key, "key is null").getBytes(UTF_8);
  }
}
