package dev.cairn.embedded;

import com.google.protobuf.ByteString;
import dev.cairn.client.routing.KeyCodec;
import dev.cairn.rpc.placement.PdClient;
import java.io.Serializable;
import java.util.Arrays;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/// The part of [Regions] that runs in the servers' JVM.
///
/// @param keyspace null for API V1
record RegionLookup(boolean isRaw, @Nullable Integer keyspace) implements Serializable {
  static RegionLookup raw(@Nullable Integer keyspace) {
    return new RegionLookup(true, keyspace);
  }

  static RegionLookup txn(@Nullable Integer keyspace) {
    return new RegionLookup(false, keyspace);
  }

  long regionOf(RunningCluster running, byte[] key) {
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

  long leaderOf(RunningCluster running, byte[] key) {
    var stored = stored(key);
    var leader = new AtomicLong();
    running
        .waiter()
        .awaitCondition(() -> {
          leader.set(currentLeader(running, stored));
          return leader.get() != 0 ? "" : "no store without a fault leads the Region of the key";
        });
    return leader.get();
  }

  /// The store on which PD and the store itself agree, or 0.
  private static long currentLeader(RunningCluster running, ByteString stored) {
    var region = PdClient.await(running.pd().region(stored)).orElse(null);
    if (region == null) {
      return 0;
    }
    long id = region.getRegion().getId();
    var peers = region.getRegion().getPeersList();
    long healthy =
        peers.stream().filter(peer -> !running.store(peer.getStoreId()).hasFault()).count();
    if (healthy <= peers.size() / 2) {
      throw new IllegalStateException(
          "Region %d cannot elect a leader: only %d of its %d replicas are on stores without a fault"
              .formatted(id, healthy, peers.size()));
    }
    return running.hasConfirmedLeader(region) ? region.getLeader().getStoreId() : 0;
  }

  void splitAt(RunningCluster running, byte[][] keys) {
    running.split(Arrays.stream(keys).map(this::stored).toList());
  }

  private ByteString stored(byte[] key) {
    var wire = codec().toWire(ByteString.copyFrom(Objects.requireNonNull(key, "key is null")));
    return ByteString.copyFrom(codec().toStored(wire).bytes());
  }

  private KeyCodec codec() {
    if (keyspace == null) {
      return isRaw ? KeyCodec.RAW : KeyCodec.TXN;
    }
    return isRaw ? KeyCodec.raw(keyspace) : KeyCodec.txn(keyspace);
  }
}
