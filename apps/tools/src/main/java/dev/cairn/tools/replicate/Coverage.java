package dev.cairn.tools.replicate;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.List;
import java.util.stream.Stream;

/// What a standby has besides the transactional keys.
///
/// @param rawCheckpoint it has every raw write that was acknowledged before this timestamp of the
///   primary; 0 until the first copy of the raw keys is complete
/// @param caveats what its replicator cannot do
/// @param omissions those of the caveats for which the standby lacks something of the primary
record Coverage(Raw raw, long rawCheckpoint, List<String> caveats, List<String> omissions) {
  static final Coverage NONE = new Coverage(Raw.FOREIGN, 0, List.of(), List.of());

  /// Whose the standby's raw keys are. The names are stored.
  enum Raw {
    /// Not a replicator's, which must leave them alone.
    FOREIGN,
    FOLLOWED,
    /// A replicator's, but the last one could not follow them.
    UNFOLLOWED
  }

  Coverage {
    caveats = List.copyOf(caveats);
    omissions = List.copyOf(omissions);
  }

  static Coverage followedUpTo(long rawCheckpoint) {
    return new Coverage(Raw.FOLLOWED, rawCheckpoint, List.of(), List.of());
  }

  /// Throws [IllegalArgumentException] if it is of a later release.
  static Coverage decode(JsonNode json) {
    return new Coverage(
        Raw.valueOf(json.path("raw").asText(Raw.FOREIGN.name())),
        json.path("rawCheckpoint").asLong(),
        json.path("caveats").valueStream().map(JsonNode::asText).toList(),
        json.path("omissions").valueStream().map(JsonNode::asText).toList());
  }

  void encode(ObjectNode json) {
    json.put("raw", raw.name()).put("rawCheckpoint", rawCheckpoint);
    caveats.forEach(json.putArray("caveats")::add);
    if (!omissions.isEmpty()) {
      omissions.forEach(json.putArray("omissions")::add);
    }
  }

  boolean followsRawKeys() {
    return raw == Raw.FOLLOWED;
  }

  Coverage withCaveats(List<String> current) {
    return new Coverage(raw, rawCheckpoint, current, omissions);
  }

  /// Adds to its omissions, and so also to its caveats.
  Coverage omitting(List<String> more) {
    return new Coverage(
        raw,
        rawCheckpoint,
        Stream.concat(caveats.stream(), more.stream()).toList(),
        Stream.concat(omissions.stream(), more.stream()).toList());
  }

  /// For a replicator that cannot copy raw keys.
  Coverage unfollowed() {
    return new Coverage(
        raw == Raw.FOREIGN ? raw : Raw.UNFOLLOWED, rawCheckpoint, caveats, omissions);
  }
}
