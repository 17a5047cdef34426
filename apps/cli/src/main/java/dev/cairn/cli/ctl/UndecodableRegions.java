package dev.cairn.cli.ctl;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.google.protobuf.ByteString;
import dev.cairn.base.bytes.Key;
import dev.cairn.base.bytes.RegionBounds;
import java.util.HexFormat;
import java.util.List;
import java.util.TreeSet;

/// Finds bounds that transactional clients cannot decode in PD's list of Regions.
final class UndecodableRegions {
  private UndecodableRegions() {}

  /// The list with only the Regions that have such a bound.
  static JsonNode filter(JsonNode list) {
    var found = JsonNodeFactory.instance.arrayNode();
    for (var region : list.path("regions")) {
      if (!bounds(region).stream().allMatch(RegionBounds::isDecodable)) {
        found.add(region);
      }
    }
    return JsonNodeFactory.instance.objectNode().put("count", found.size()).set("regions", found);
  }

  /// The guards of all such bounds, ascending.
  static List<ByteString> guards(JsonNode list) {
    var guards = new TreeSet<Key>();
    for (var region : list.path("regions")) {
      bounds(region).forEach(bound -> guards.addAll(RegionBounds.guards(bound)));
    }
    return guards.stream().map(key -> ByteString.copyFrom(key.bytes())).toList();
  }

  private static List<Key> bounds(JsonNode region) {
    return List.of(key(region.path("start_key")), key(region.path("end_key")));
  }

  private static Key key(JsonNode hex) {
    return Key.of(HexFormat.of().parseHex(hex.asText()));
  }
}
