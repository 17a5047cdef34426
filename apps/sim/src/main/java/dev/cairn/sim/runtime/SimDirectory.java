package dev.cairn.sim.runtime;

import java.util.Map;
import java.util.TreeMap;

/// A simulated directory: its current entries and its durable ones.
final class SimDirectory implements SimInode {
  private final TreeMap<String, SimInode> names = new TreeMap<>();
  private TreeMap<String, SimInode> durable = new TreeMap<>();

  Map<String, SimInode> names() {
    return names;
  }

  Map<String, SimInode> durable() {
    return durable;
  }

  /// Reverts to the durable entries and applies a power loss to each. [SimDisk] has already decided
  /// which unsynced name changes survive.
  void losePower(SeededRandom random) {
    names.clear();
    names.putAll(durable);
    for (var node : names.values()) {
      switch (node) {
        case SimFile file -> file.losePower(random);
        case SimDirectory directory -> directory.losePower(random);
      }
    }
    durable = new TreeMap<>(names);
  }

  /// The total size of all files in this subtree.
  long bytes() {
    long sum = 0;
    for (var node : names.values()) {
      sum +=
          switch (node) {
            case SimFile file -> file.size();
            case SimDirectory directory -> directory.bytes();
          };
    }
    return sum;
  }
}
