package dev.cairn.store.write;

import static org.assertj.core.api.Assertions.assertThat;

import dev.cairn.base.env.SystemEnv;
import dev.cairn.engine.replicated.EntryTimes;
import dev.cairn.engine.replicated.RegionError;
import dev.cairn.engine.replicated.WriteListener;
import dev.cairn.engine.replicated.WriteOutcome;
import dev.cairn.multiraft.metrics.RaftstoreMetrics;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

final class PendingProposalsTest {
  private final PendingProposals proposals =
      new PendingProposals(new RaftstoreMetrics(SystemEnv.create().clock()));
  private final List<WriteOutcome> outcomes = new ArrayList<>();

  private List<WriteListener> propose(long index, long term) {
    List<WriteListener> waiting = List.of(outcomes::add);
    proposals.add(index, term, new EntryTimes(), waiting);
    return waiting;
  }

  @Test
  void aCommittedWriteIsNotHiddenByATruncatedProposalWithAHigherIndex() {
    propose(20, 5);
    var afterReelection = propose(12, 7);
    assertThat(proposals.onCommitted(12, 7)).isSameAs(afterReelection);
    assertThat(outcomes).containsExactly(new WriteOutcome.Refused(new RegionError.StaleCommand()));
  }

  @Test
  void earlierEntriesLeaveAProposalPending() {
    var waiting = propose(12, 7);
    assertThat(proposals.onCommitted(10, 6)).isEmpty();
    assertThat(proposals.onCommitted(11, 7)).isEmpty();
    assertThat(proposals.onCommitted(12, 7)).isSameAs(waiting);
    assertThat(outcomes).isEmpty();
  }
}
