package dev.cairn.server.feature.fence;

import dev.cairn.server.handler.WriteGuard;
import dev.cairn.server.handler.WrittenKeys;
import java.util.Comparator;
import java.util.List;
import kvproto.cairnpb.FenceInfo;
import kvproto.cairnpb.FenceSet;
import org.jspecify.annotations.Nullable;

/// The fences that also limit reads, since another cluster has taken over their keys.
record CutOvers(List<FenceInfo> fences) {
  static CutOvers of(FenceSet all, boolean hasKeyspaces) {
    return new CutOvers(
        all.getFencesList().stream()
            .filter(fence -> fence.getLastTs() != 0 && (hasKeyspaces || !fence.hasKeyspaceId()))
            .sorted(Comparator.comparingLong(FenceInfo::getLastTs))
            .toList());
  }

  boolean isEmpty() {
    return fences.isEmpty();
  }

  /// The earliest that covers one of the keys, or null.
  WriteGuard.@Nullable CutOver find(WrittenKeys keys) {
    for (var fence : fences) {
      if (!fence.hasKeyspaceId() || keys.touches(fence.getKeyspaceId())) {
        return new WriteGuard.CutOver(
            fence.getLastTs(),
            "write fence: the request had no effect, because %s has been cut over after timestamp %d; use the new primary, or see `cairn ctl fence`"
                .formatted(FenceGuard.subject(fence), fence.getLastTs()));
      }
    }
    return null;
  }
}
