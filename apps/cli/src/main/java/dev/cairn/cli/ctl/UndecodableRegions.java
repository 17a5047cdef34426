package dev.cairn.cli.ctl;

import com.google.protobuf.ByteString;
import dev.cairn.base.bytes.Key;
import dev.cairn.base.bytes.RegionBounds;
import dev.cairn.net.pdapi.RegionResponse;
import java.util.HexFormat;
import java.util.List;
import java.util.TreeSet;

/// Finds bounds that transactional clients cannot decode in PD's list of Regions.
final class UndecodableRegions {
  private UndecodableRegions() {}

  static boolean isOne(RegionResponse region) {
    return !bounds(region).stream().allMatch(RegionBounds::isDecodable);
  }

  /// The guards of all such bounds, ascending.
  static List<ByteString> guards(List<RegionResponse> regions) {
    var guards = new TreeSet<Key>();
    for (var region : regions) {
      bounds(region).forEach(bound -> guards.addAll(RegionBounds.guards(bound)));
    }
    return guards.stream().map(key -> ByteString.copyFrom(key.bytes())).toList();
  }

  static List<Key> bounds(RegionResponse region) {
    return List.of(key(region.startKey()), key(region.endKey()));
  }

  private static Key key(String hex) {
    return Key.of(HexFormat.of().parseHex(hex));
  }
}
