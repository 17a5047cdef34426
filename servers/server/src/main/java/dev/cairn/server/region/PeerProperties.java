package dev.cairn.server.region;

import dev.cairn.engine.replicated.Epoch;
import dev.cairn.store.Inspection;
import dev.cairn.store.inspect.RegionChecksum;
import dev.cairn.store.region.ApplyState;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import kvproto.debugpb.GetRegionPropertiesResponse;
import kvproto.debugpb.Property;

/// The in-memory state of a peer, as returned by `debugpb.Debug/GetRegionProperties`.
///
/// ```
/// peer.id          = number
/// peer.initialized = true | false      whether it has data
/// raft.term        = number
/// raft.leader      = number            the leader's peer id as this peer knows it; 0 if unknown
/// checksum.INDEX   = term version conf_ver crc64 pairs bytes
/// ```
///
/// There is one `checksum.INDEX` per recent checksum. Numbers are decimal, except the hexadecimal
/// `crc64`. The first four properties are missing if the store runs no peer of the Region.
///
/// @param peer the peer's id; 0 if there is no peer
/// @param initialized whether the peer has data
/// @param leader the leader's peer id; 0 if unknown
/// @param checksums the recent checksums, newest last
public record PeerProperties(
    long peer, boolean initialized, long term, long leader, List<RegionChecksum> checksums) {
  private static final String CHECKSUM = "checksum.";

  public PeerProperties {
    checksums = List.copyOf(checksums);
  }

  public static PeerProperties of(Inspection inspection, long region) {
    var checksums = inspection.checksums(region);
    var status = inspection.role(region);
    if (status == null) {
      return new PeerProperties(0, false, 0, 0, checksums);
    }
    var leader = status.leader();
    return new PeerProperties(
        status.self().id(),
        status.initialized(),
        status.term(),
        leader == null ? 0 : leader.id(),
        checksums);
  }

  /// Whether this peer believes that it is the leader.
  public boolean isLeader() {
    return peer != 0 && peer == leader;
  }

  public GetRegionPropertiesResponse toProto() {
    var response = GetRegionPropertiesResponse.newBuilder();
    if (peer != 0) {
      response.addProps(property("peer.id", Long.toString(peer)));
      response.addProps(property("peer.initialized", Boolean.toString(initialized)));
      response.addProps(property("raft.term", Long.toString(term)));
      response.addProps(property("raft.leader", Long.toString(leader)));
    }
    for (var checksum : checksums) {
      response.addProps(
          property(
              CHECKSUM + checksum.at().index(),
              "%d %d %d %016x %d %d"
                  .formatted(
                      checksum.at().term(),
                      checksum.epoch().version(),
                      checksum.epoch().confVer(),
                      checksum.crc64(),
                      checksum.pairs(),
                      checksum.bytes())));
    }
    return response.build();
  }

  private static Property property(String name, String value) {
    return Property.newBuilder().setName(name).setValue(value).build();
  }

  /// Parses a response, ignoring unknown properties. Throws [IllegalArgumentException] if a known
  /// one is malformed.
  public static PeerProperties fromProto(GetRegionPropertiesResponse response) {
    Map<String, String> named = new TreeMap<>();
    var checksums = new ArrayList<RegionChecksum>();
    for (var property : response.getPropsList()) {
      if (property.getName().startsWith(CHECKSUM)) {
        long index = Long.parseLong(property.getName().substring(CHECKSUM.length()));
        checksums.add(checksum(index, property.getValue().split(" ", -1)));
      } else {
        named.put(property.getName(), property.getValue());
      }
    }
    return new PeerProperties(
        Long.parseLong(named.getOrDefault("peer.id", "0")),
        Boolean.parseBoolean(named.get("peer.initialized")),
        Long.parseLong(named.getOrDefault("raft.term", "0")),
        Long.parseLong(named.getOrDefault("raft.leader", "0")),
        checksums);
  }

  private static RegionChecksum checksum(long index, String[] fields) {
    if (fields.length != 6) {
      throw new IllegalArgumentException(
          "checksum property has " + fields.length + " fields instead of 6");
    }
    return new RegionChecksum(
        new ApplyState(index, Long.parseLong(fields[0])),
        new Epoch(Long.parseLong(fields[2]), Long.parseLong(fields[1])),
        Long.parseUnsignedLong(fields[3], 16),
        Long.parseLong(fields[4]),
        Long.parseLong(fields[5]));
  }
}
