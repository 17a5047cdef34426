package dev.cairn.pd.metadata.recovery;

import dev.cairn.base.bytes.Key;
import dev.cairn.base.bytes.KeyRange;
import dev.cairn.base.format.FormatLevel;
import dev.cairn.engine.metapb.RegionCodec;
import dev.cairn.engine.replicated.Epoch;
import dev.cairn.engine.replicated.Peer;
import dev.cairn.engine.replicated.Region;
import dev.cairn.net.access.BlockFile;
import dev.cairn.net.recovery.StoreSurvey;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Set;

/// Builds the survey of a running store.
final class SurveyBuilder {
  static final long CLUSTER = 4242;

  private final long store;
  private final List<Region> regions;
  long cluster = CLUSTER;
  long highestId = 100;
  long timestamp;
  long safePoint;
  Map<Integer, Long> keyspaceSafePoints = Map.of();
  Set<Integer> keyspaces = Set.of();
  int formatLevel = FormatLevel.SUPPORTED.number();
  List<Region> former = List.of();
  boolean running = true;
  BlockFile.Contents blocks = BlockFile.Contents.NONE;

  SurveyBuilder(long store, Region... regions) {
    this.store = store;
    this.regions = List.of(regions);
  }

  /// The Region of all keys.
  static Region whole(long confVer, long... stores) {
    return region(10, "", "", new Epoch(confVer, 1), stores);
  }

  static Region region(long id, String start, String end, Epoch epoch, long... stores) {
    var peers =
        Arrays.stream(stores).mapToObj(on -> new Peer(10 * id + on, on, Peer.Role.VOTER)).toList();
    return new Region(id, new KeyRange(Key.of(start), Key.of(end)), epoch, peers);
  }

  StoreSurvey build() {
    var registration =
        kvproto.metapb.Store.newBuilder().setId(store).setAddress("h" + store + ":1").build();
    return new StoreSurvey(
        cluster,
        store,
        "test",
        running ? Base64.getEncoder().encodeToString(registration.toByteArray()) : "",
        highestId,
        timestamp,
        safePoint,
        keyspaceSafePoints,
        keyspaces,
        formatLevel,
        encode(regions),
        encode(former),
        blocks);
  }

  private static List<String> encode(List<Region> regions) {
    return regions.stream()
        .map(region -> Base64.getEncoder().encodeToString(RegionCodec.toBytes(region)))
        .toList();
  }
}
