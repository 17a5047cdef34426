package dev.cairn.benchmarks.regions;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import org.junit.jupiter.api.Test;

final class MergeBenchmarkTest {
  @Test
  void aPauseLastsFromTheProposalToTheLeadersCommit() throws IOException {
    var logs =
        """
        [2026/01/02 00:00:00.020 +00:00] [INFO] [p] region merge committed region=2 source=7 is_leader=true
        [2026/01/02 00:00:00.500 +00:00] [INFO] [p] region merge committed region=2 source=7 is_leader=false
        [2026/01/01 23:59:59.990 +00:00] [INFO] [p] prepare merge proposed region=7 target=2
        [2026/01/02 00:00:01.000 +00:00] [INFO] [p] prepare merge proposed region=8 target=2
        [2026/01/02 00:00:01.090 +00:00] [INFO] [p] region merge committed region=2 source=8 is_leader=true
        [2026/01/02 00:00:02.000 +00:00] [INFO] [p] prepare merge proposed region=9 target=2
        """;
    assertThat(MergeBenchmark.describePauses(logs))
        .isEqualTo("2 merges stopped writes for p50 30 ms, p99 90 ms, at most 90 ms");
  }

  @Test
  void aRunWithoutMergesFails() {
    assertThatThrownBy(() -> MergeBenchmark.describePauses("")).hasMessageContaining("no merge");
  }
}
