package dev.cairn.tools.check;

import static org.assertj.core.api.Assertions.assertThat;

import dev.cairn.engine.replicated.Epoch;
import dev.cairn.store.inspect.RegionChecksum;
import dev.cairn.store.region.ApplyState;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

final class ReplicaChecksumsTest {
  private static final RegionChecksum SUM = sum(0xABC, 1_000);

  private static RegionChecksum sum(long crc64, long pairs) {
    return new RegionChecksum(new ApplyState(77, 6), new Epoch(3, 5), crc64, pairs, 54_321);
  }

  private static ReplicaChecksums of(RegionChecksum... checksums) {
    var sums = new ArrayList<ReplicaChecksums.ReplicaChecksum>();
    for (int i = 0; i < checksums.length; i++) {
      long store = i + 1L;
      sums.add(
          new ReplicaChecksums.ReplicaChecksum(
              store, "store " + store, 10 + store, store == 1, checksums[i]));
    }
    return new ReplicaChecksums(ClusterViewBuilder.FIRST, sums);
  }

  @Test
  void equalReplicasAreFine() {
    assertThat(of(SUM, SUM, SUM).difference()).isEmpty();
    assertThat(of(SUM).difference()).isEmpty();
  }

  @Test
  void theDifferingReplicaIsReportedWithBothChecksums() {
    var problem = of(SUM, SUM, sum(0xDEF, 999)).difference().orElseThrow();
    assertThat(problem.region()).isEqualTo(1);
    assertThat(problem.store()).isEqualTo(3);
    assertThat(problem.description())
        .isEqualTo(
            "Region 1 (keys from the first to before \"m\"): its replicas hold different data;"
                + " store 3 differs from the others");
    assertThat(problem.details())
        .containsExactly(
            "store 1, peer 11 (leader): at log index 77 checksum 0000000000000abc, 1,000 pairs,"
                + " 54,321 bytes",
            "store 2, peer 12: at log index 77 checksum 0000000000000abc, 1,000 pairs, 54,321"
                + " bytes",
            "store 3, peer 13: at log index 77 checksum 0000000000000def, 999 pairs, 54,321 bytes  "
                + " <- differs");
  }

  @Test
  void theLeaderMayBeTheDamagedOne() {
    var problem = of(sum(1, 1), SUM, SUM).difference().orElseThrow();
    assertThat(problem.store()).isEqualTo(1);
  }

  @Test
  void withoutAMajorityNoStoreIsBlamed() {
    for (var replicas :
        List.of(
            of(SUM, sum(1, 1)),
            of(SUM, sum(1, 1), sum(2, 2)),
            of(SUM, SUM, sum(1, 1), sum(1, 1)))) {
      var problem = replicas.difference().orElseThrow();
      assertThat(problem.store()).isZero();
      assertThat(problem.description()).endsWith("no version is on a majority of replicas");
      assertThat(problem.details()).noneMatch(line -> line.contains("differs"));
    }
  }
}
