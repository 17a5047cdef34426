package dev.cairn.tools.check;

import dev.cairn.engine.replicated.Region;
import dev.cairn.store.inspect.RegionChecksum;
import dev.cairn.tools.check.Problem.Kind;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// The checksums of a Region's replicas at one log index.
record ReplicaChecksums(Region region, List<ReplicaChecksum> sums) {
  /// One replica's checksum.
  ///
  /// @param store the store's name for messages
  record ReplicaChecksum(
      long storeId, String store, long peer, boolean isLeader, RegionChecksum checksum) {}

  ReplicaChecksums {
    sums = List.copyOf(sums);
  }

  /// The problem if the checksums differ. It names a store if exactly one replica differs from a
  /// majority.
  Optional<Problem> difference() {
    Map<RegionChecksum, List<ReplicaChecksum>> byChecksum = new LinkedHashMap<>();
    sums.forEach(
        sum -> byChecksum.computeIfAbsent(sum.checksum(), _ -> new ArrayList<>()).add(sum));
    if (byChecksum.size() <= 1) {
      return Optional.empty();
    }
    var largest = byChecksum.values().stream().mapToInt(List::size).max().orElseThrow();
    var minority =
        byChecksum.values().stream()
            .filter(group -> group.size() < largest)
            .flatMap(List::stream)
            .toList();
    boolean majority = largest * 2 > sums.size();
    var what = new StringBuilder();
    what.append("Region ").append(region.id()).append(" (").append(RangeText.of(region.range()));
    what.append("): its replicas hold different data; ");
    if (majority) {
      what.append(String.join(" and ", minority.stream().map(ReplicaChecksum::store).toList()));
      what.append(minority.size() == 1 ? " differs from the others" : " differ from the others");
    } else {
      what.append("no version is on a majority of replicas");
    }
    var details = new ArrayList<String>();
    for (var sum : sums) {
      details.add(line(sum, majority && minority.contains(sum)));
    }
    long store = majority && minority.size() == 1 ? minority.getFirst().storeId() : 0;
    return Optional.of(
        new Problem(Kind.DATA_DIFFERS, region.id(), store, what.toString(), details));
  }

  private static String line(ReplicaChecksum sum, boolean differs) {
    var checksum = sum.checksum();
    return "%s, peer %d%s: at log index %d checksum %016x, %,d pairs, %,d bytes%s"
        .formatted(
            sum.store(),
            sum.peer(),
            sum.isLeader() ? " (leader)" : "",
            checksum.at().index(),
            checksum.crc64(),
            checksum.pairs(),
            checksum.bytes(),
            differs ? "   <- differs" : "");
  }
}
