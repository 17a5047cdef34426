package dev.cairn.pd.service.etcd;

import java.util.ArrayList;
import java.util.List;
import kvproto.mvccpb.KeyValue;
import org.jspecify.annotations.Nullable;

/// The versions of one key since the last compaction, oldest first.
final class KeyHistory {
  private List<KeyVersion> versions = new ArrayList<>(1);

  void add(KeyVersion version) {
    versions.add(version);
  }

  boolean isEmpty() {
    return versions.isEmpty();
  }

  /// The key-value as of `revision`, or null if the key did not exist.
  @Nullable KeyValue at(long revision) {
    int last = floorIndex(revision);
    return last < 0 || versions.get(last).isDeletion() ? null : versions.get(last).event().getKv();
  }

  /// Moves to `dropped` the versions that no read or watch at `revision` or later can see.
  void compact(long revision, List<KeyVersion> dropped) {
    int last = floorIndex(revision);
    var kept = new ArrayList<KeyVersion>(versions.size() - Math.max(0, last));
    for (int i = 0; i < versions.size(); i++) {
      var version = versions.get(i);
      boolean current = i == last && !version.isDeletion();
      (current || version.revision() >= revision ? kept : dropped).add(version);
    }
    versions = kept;
  }

  private int floorIndex(long revision) {
    int low = 0;
    int high = versions.size();
    while (low < high) {
      int middle = (low + high) >>> 1;
      if (versions.get(middle).revision() <= revision) {
        low = middle + 1;
      } else {
        high = middle;
      }
    }
    return low - 1;
  }
}
