package dev.cairn.store.command;

import dev.cairn.base.bytes.FieldReader;
import dev.cairn.base.bytes.KeyRange;
import dev.cairn.engine.metapb.RegionCodec;
import dev.cairn.engine.replicated.Epoch;
import dev.cairn.engine.replicated.Region;
import dev.cairn.raft.log.Entry;
import dev.cairn.raft.log.EntryKind;
import dev.cairn.store.region.LocalPeerState;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/// The command that merges a source Region into the adjacent target, after [PrepareMerge]. It is an
/// entry of the target's log and carries the tail of the source's log, so that every store has all
/// of it. The tail starts after `minIndex` and ends with the PrepareMerge entry.
///
/// ```
/// data  = confVer(8) version(8) length(4) source prevIndex(8) prevTerm(8) count(4) entry{count}
/// entry = term(8) length(4) data                             source: metapb.Region
/// ```
///
/// Epoch: the version becomes the higher of the two versions plus 1.
///
/// @param epoch the target's epoch when the merge began; under any other the command has no effect
/// @param source the source Region after PrepareMerge
/// @param prevIndex the index of the entry before the tail
/// @param prevTerm the term of that entry
/// @param tail entries of the source's log, in order; at least one
public record CommitMerge(
    Epoch epoch, Region source, long prevIndex, long prevTerm, List<Entry> tail) {
  public CommitMerge {
    tail = List.copyOf(tail);
  }

  /// The last index of the source's log.
  public long commit() {
    return prevIndex + tail.size();
  }

  /// Encodes the log entry data.
  public byte[] encode() {
    byte[] region = RegionCodec.toBytes(source);
    int size = 16 + 4 + region.length + 16 + 4;
    for (var entry : tail) {
      size += 12 + entry.data().length;
    }
    var buffer = ByteBuffer.allocate(size);
    buffer.putLong(epoch.confVer()).putLong(epoch.version());
    buffer.putInt(region.length).put(region);
    buffer.putLong(prevIndex).putLong(prevTerm).putInt(tail.size());
    for (var entry : tail) {
      buffer.putLong(entry.term()).putInt(entry.data().length).put(entry.data());
    }
    return buffer.array();
  }

  /// Decodes log entry data.
  public static CommitMerge decode(ByteBuffer buffer) {
    var in = new FieldReader("CommitMerge entry", buffer);
    var epoch = new Epoch(in.readLong(), in.readLong());
    var source = in.parse(in.readBytes(), RegionCodec::fromBytes);
    long prevIndex = in.readLong();
    long prevTerm = in.readLong();
    int count = in.readCount(Long.BYTES + Integer.BYTES);
    var tail = new ArrayList<Entry>(count);
    for (int i = 0; i < count; i++) {
      long term = in.readLong();
      tail.add(new Entry(term, prevIndex + 1 + i, EntryKind.NORMAL, in.readBytes()));
    }
    return new CommitMerge(epoch, source, prevIndex, prevTerm, tail);
  }

  /// Whether the target still has the expected epoch and is not itself merging.
  public boolean isApplicable(LocalPeerState target) {
    return target.merge() == null && epoch.equals(target.region().epoch());
  }

  /// Returns the target's state after the merge. `sourceState` is the source's state.
  public LocalPeerState apply(LocalPeerState target, LocalPeerState sourceState) {
    var region = target.region();
    var targetRange = region.range();
    var sourceRange = source.range();
    boolean sourceIsLeft =
        !sourceRange.end().isEmpty() && sourceRange.end().equals(targetRange.start());
    var range =
        sourceIsLeft
            ? new KeyRange(sourceRange.start(), targetRange.end())
            : new KeyRange(targetRange.start(), sourceRange.end());
    long version = Math.max(epoch.version(), source.epoch().version()) + 1;
    var mergedSources = new ArrayList<>(target.mergedSources());
    mergedSources.addAll(sourceState.mergedSources());
    mergedSources.add(source.id());
    var merged =
        new Region(region.id(), range, new Epoch(epoch.confVer(), version), region.peers());
    return new LocalPeerState(
        LocalPeerState.Phase.NORMAL, merged, target.peerId(), null, mergedSources);
  }
}
