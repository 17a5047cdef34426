package dev.cairn.store.command;

import dev.cairn.base.bytes.FieldReader;
import dev.cairn.base.bytes.KeyRange;
import dev.cairn.engine.metapb.RegionCodec;
import dev.cairn.engine.replicated.Epoch;
import dev.cairn.engine.replicated.Peer;
import dev.cairn.engine.replicated.Region;
import dev.cairn.store.region.LocalPeerState;
import dev.cairn.store.region.MergeState;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// The command that starts merging a source Region into the adjacent target. The source then serves
/// no requests and stays unchanged until the merge commits or [RollbackMerge] cancels it.
///
/// ```
/// data = confVer(8) version(8) minIndex(8) target(rest)      target: metapb.Region
/// ```
///
/// Epoch: conf_ver and version rise by one.
///
/// @param epoch the source's epoch that the command was proposed for
/// @param minIndex an index that every source peer's log has reached
/// @param target the target Region, which must be unchanged when the merge commits
public record PrepareMerge(Epoch epoch, long minIndex, Region target) {
  /// Encodes the log entry data.
  public byte[] encode() {
    byte[] region = RegionCodec.toBytes(target);
    return ByteBuffer.allocate(24 + region.length)
        .putLong(epoch.confVer())
        .putLong(epoch.version())
        .putLong(minIndex)
        .put(region)
        .array();
  }

  /// Decodes log entry data.
  public static PrepareMerge decode(ByteBuffer buffer) {
    var in = new FieldReader("PrepareMerge entry", buffer);
    var epoch = new Epoch(in.readLong(), in.readLong());
    long minIndex = in.readLong();
    return new PrepareMerge(epoch, minIndex, in.parse(in.readRest(), RegionCodec::fromBytes));
  }

  /// Returns why the Regions cannot merge, or null. They must be adjacent, have peers on the same
  /// stores, and be in neither a joint configuration nor a flashback.
  public static @Nullable String validate(Region source, Region target) {
    if (source.id() == target.id()) {
      return "region " + source.id() + " cannot be merged into itself";
    }
    if (!areAdjacent(source.range(), target.range())) {
      return "regions %d and %d are not adjacent".formatted(source.id(), target.id());
    }
    if (!stores(source).equals(stores(target))) {
      return "region %d is on stores %s, region %d on %s"
          .formatted(source.id(), stores(source), target.id(), stores(target));
    }
    if (source.flashback() != 0 || target.flashback() != 0) {
      return "source or target region is in a flashback; retry when it has finished";
    }
    return isJoint(source) || isJoint(target)
        ? "source or target region is in a joint configuration; retry when it has left it"
        : null;
  }

  private static boolean areAdjacent(KeyRange one, KeyRange other) {
    return (!one.end().isEmpty() && one.end().equals(other.start()))
        || (!other.end().isEmpty() && other.end().equals(one.start()));
  }

  private static TreeSet<Long> stores(Region region) {
    return new TreeSet<>(region.peers().stream().map(Peer::store).toList());
  }

  private static boolean isJoint(Region region) {
    return region.peers().stream()
        .map(Peer::role)
        .anyMatch(List.of(Peer.Role.INCOMING_VOTER, Peer.Role.DEMOTING_VOTER)::contains);
  }

  /// Whether the source still has the expected epoch and is not already merging.
  public boolean isApplicable(LocalPeerState source) {
    return source.merge() == null && epoch.equals(source.region().epoch());
  }

  /// Returns the source's state after this command is applied at `index`.
  public LocalPeerState apply(LocalPeerState source, long index) {
    var region = source.region();
    var next = new Epoch(epoch.confVer() + 1, epoch.version() + 1);
    return new LocalPeerState(
        LocalPeerState.Phase.MERGING,
        new Region(region.id(), region.range(), next, region.peers()),
        source.peerId(),
        new MergeState(target, minIndex, index),
        source.mergedSources());
  }
}
