package dev.cairn.embedded;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;

import com.google.protobuf.ByteString;
import dev.cairn.client.routing.KeyCodec;
import dev.cairn.net.placement.PdClient;
import java.util.Arrays;
import java.util.concurrent.atomic.AtomicLong;

/// Finds and splits the Regions of either the raw or the transactional keys of one keyspace. The
/// two kinds are stored differently, so equal keys can be in different Regions. Strings are encoded
/// as UTF-8. Thread-safe.
public final class Regions {

  private final EmbeddedCluster cluster;
  private final KeyCodec codec;

  Regions(EmbeddedCluster cluster, KeyCodec codec) {
    this.cluster = cluster;
    this.codec = codec;
  }

  /// The id of the Region that holds `key`.
  public long regionOf(String key) {
    return regionOf(bytes(key));
  }

  /// Like [#regionOf(String)], for a binary key.
  public long regionOf(byte[] key) {
    var running = cluster.running();
    var stored = stored(key);
    var id = new AtomicLong();
    running
        .waiter()
        .awaitCondition(() -> {
          var region = PdClient.await(running.pd().region(stored));
          region.ifPresent(found -> id.set(found.getRegion().getId()));
          return region.isPresent() ? "" : "PD knows no Region for the key";
        });
    return id.get();
  }

  /// The id of the store that leads the Region of `key`. Waits until a store without a fault leads
  /// it, and throws [IllegalStateException] if the faults leave none that could.
  public long leaderOf(String key) {
    return leaderOf(bytes(key));
  }

  /// Like [#leaderOf(String)], for a binary key.
  public long leaderOf(byte[] key) {
    var stored = stored(key);
    var leader = new AtomicLong();
    cluster
        .running()
        .waiter()
        .awaitCondition(() -> {
          leader.set(currentLeader(stored));
          return leader.get() != 0 ? "" : "no store without a fault leads the Region of the key";
        });
    return leader.get();
  }

  /// The store on which PD and the store itself agree, or 0.
  private long currentLeader(ByteString stored) {
    var region = PdClient.await(cluster.running().pd().region(stored)).orElse(null);
    if (region == null) {
      return 0;
    }
    long id = region.getRegion().getId();
    var peers = region.getRegion().getPeersList();
    long healthy =
        peers.stream().filter(peer -> !cluster.store(peer.getStoreId()).hasFault()).count();
    if (healthy <= peers.size() / 2) {
      throw new IllegalStateException(
          "Region %d cannot elect a leader: only %d of its %d replicas are on stores without a fault"
              .formatted(id, healthy, peers.size()));
    }
    return cluster.running().hasConfirmedLeader(region) ? region.getLeader().getStoreId() : 0;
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
      var _ = leaderOf(key);
    }
    cluster.running().split(Arrays.stream(keys).map(this::stored).toList());
  }

  private ByteString stored(byte[] key) {
    var wire = codec.toWire(ByteString.copyFrom(requireNonNull(key, "key is null")));
    return ByteString.copyFrom(codec.toStored(wire).bytes());
  }

  private static byte[] bytes(String key) {
    return requireNonNull(key, "key is null").getBytes(UTF_8);
  }
}
