package dev.cairn.store.split;

import dev.cairn.base.bytes.FieldReader;
import dev.cairn.base.bytes.Key;
import dev.cairn.base.bytes.KeyRange;
import dev.cairn.base.bytes.MemComparable;
import dev.cairn.engine.replicated.Epoch;
import dev.cairn.engine.replicated.Peer;
import dev.cairn.engine.replicated.Region;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The command that splits a Region at one or more keys. Every resulting Region has peers on the
/// same stores, and the last or the first keeps the original id.
///
/// ```
/// data = confVer(8) version(8) rightDerive(1) count(4) part{count}
/// part = keyLength(4) key region(8) count(4) peer(8){count}
/// ```
///
/// With n new Regions, all resulting Regions get the original epoch version plus n.
///
/// @param epoch the epoch that it was proposed under
/// @param rightDerive whether the last part keeps the Region's id; otherwise the first
/// @param parts the new Regions, in key order
public record SplitCommand(Epoch epoch, boolean rightDerive, List<Part> parts) {
  /// A split key and the ids of the new Region there.
  ///
  /// @param key the first key to the right of the split
  /// @param peers the new peer ids, in the order of the original Region's peers
  public record Part(Key key, long region, List<Long> peers) {
    public Part {
      peers = List.copyOf(peers);
    }
  }

  public SplitCommand {
    parts = List.copyOf(parts);
  }

  public byte[] encode() {
    int size = 8 + 8 + 1 + 4;
    for (var part : parts) {
      size += 4 + part.key().length() + 8 + 4 + 8 * part.peers().size();
    }
    var buffer = ByteBuffer.allocate(size);
    buffer.putLong(epoch.confVer()).putLong(epoch.version());
    buffer.put((byte) (rightDerive ? 1 : 0)).putInt(parts.size());
    for (var part : parts) {
      buffer.putInt(part.key().length()).put(part.key().bytes());
      buffer.putLong(part.region()).putInt(part.peers().size());
      part.peers().forEach(buffer::putLong);
    }
    return buffer.array();
  }

  public static SplitCommand decode(ByteBuffer buffer) {
    var in = new FieldReader("split entry", buffer);
    var epoch = new Epoch(in.readLong(), in.readLong());
    boolean rightDerive = in.readByte() != 0;
    int count = in.readCount(4 + 8 + 4);
    var parts = new ArrayList<Part>(count);
    for (int i = 0; i < count; i++) {
      byte[] key = in.readBytes();
      long region = in.readLong();
      int peerCount = in.readCount(Long.BYTES);
      var peers = new ArrayList<Long>(peerCount);
      for (int j = 0; j < peerCount; j++) {
        peers.add(in.readLong());
      }
      parts.add(new Part(Key.of(key), region, peers));
    }
    return new SplitCommand(epoch, rightDerive, parts);
  }

  /// Strips any suffix after an encoded key, so that a split never separates a transactional key
  /// from its versions. A raw key that only looks like one is shortened too, which is harmless.
  public static Key adjustSplitKey(Key key) {
    return Key.of(MemComparable.withoutWhatFollows(key.bytes()));
  }

  /// Adjusts the keys of a request. As in TiKV, it drops those that are no new bound: keys that are
  /// not strictly inside `range`, and keys that become equal to their predecessor. If none remains
  /// it returns all, so that [#validateKeys] names the reason.
  static List<Key> usableKeys(List<Key> requested, KeyRange range) {
    var usable = new ArrayList<Key>();
    for (var given : requested) {
      var key = adjustSplitKey(given);
      boolean isRepeated = !key.equals(given) && !usable.isEmpty() && key.equals(usable.getLast());
      if (range.contains(key) && !key.equals(range.start()) && !isRepeated) {
        usable.add(key);
      }
    }
    return usable.isEmpty()
        ? requested.stream().map(SplitCommand::adjustSplitKey).toList()
        : usable;
  }

  /// Returns why the Region cannot be split at these keys, or null. They must be inside it, after
  /// its start key, and ascending.
  ///
  /// @param encoded whether clients decode Region boundaries, so that all keys must be encoded
  public static @Nullable String validateKeys(List<Key> keys, Region region, boolean encoded) {
    if (keys.isEmpty()) {
      return "no key to split at";
    }
    var previous = region.range().start();
    for (var key : keys) {
      if (!region.range().contains(key)) {
        return "split key " + key + " is not in region " + region.id() + " " + region.range();
      }
      if (key.equals(region.range().start())) {
        return "split key " + key + " is the start of region " + region.id();
      }
      if (key.compareTo(previous) <= 0) {
        return "split keys must ascend: " + key + " follows " + previous;
      }
      if (encoded && !MemComparable.isEncoded(key.bytes())) {
        return "split key " + key + " is not encoded, as all keys of API V2 are";
      }
      previous = key;
    }
    return null;
  }

  /// Returns why this split does not apply to the Region, or null.
  public @Nullable String validate(Region region) {
    if (!epoch.equals(region.epoch())) {
      return "stale epoch " + epoch + ", the region is at " + region.epoch();
    }
    if (region.peers().stream().anyMatch(peer -> isInJointChange(peer.role()))) {
      return "the region is in a joint configuration and must leave it first";
    }
    if (region.flashback() != 0) {
      return "the region is in a flashback";
    }
    for (var part : parts) {
      if (part.peers().size() != region.peers().size()) {
        return "%d peer ids for %d peers".formatted(part.peers().size(), region.peers().size());
      }
    }
    return validateKeys(parts.stream().map(Part::key).toList(), region, false);
  }

  private static boolean isInJointChange(Peer.Role role) {
    return switch (role) {
      case VOTER, LEARNER -> false;
      case INCOMING_VOTER, DEMOTING_VOTER -> true;
    };
  }

  /// Returns the resulting Regions in key order, one more than there are parts.
  public List<Region> apply(Region region) {
    var next = new Epoch(epoch.confVer(), epoch.version() + parts.size());
    var regions = new ArrayList<Region>(parts.size() + 1);
    for (int i = 0; i <= parts.size(); i++) {
      var start = i == 0 ? region.range().start() : parts.get(i - 1).key();
      var end = i == parts.size() ? region.range().end() : parts.get(i).key();
      var range = new KeyRange(start, end);
      int part = rightDerive ? i : i - 1;
      regions.add(
          part < 0 || part == parts.size()
              ? new Region(region.id(), range, next, region.peers())
              : child(parts.get(part), range, next, region.peers()));
    }
    return regions;
  }

  private static Region child(Part part, KeyRange range, Epoch epoch, List<Peer> peers) {
    var childPeers = new ArrayList<Peer>(peers.size());
    for (int i = 0; i < peers.size(); i++) {
      childPeers.add(new Peer(part.peers().get(i), peers.get(i).store(), peers.get(i).role()));
    }
    return new Region(part.region(), range, epoch, childPeers);
  }
}
