package dev.cairn.it.combined;

import static org.assertj.core.api.Assertions.assertThat;

import dev.cairn.it.load.Progress;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/// The commits that the leaders of one election have guarded with their leases. Thread-safe.
final class GuardedWrites {
  private static final String CHANGES = "election: changes of leader";

  private final Progress progress;
  private final List<Write> writes = new ArrayList<>();

  record Write(long commitTs, long token, int candidate) {}

  GuardedWrites(Progress progress) {
    this.progress = progress;
    progress.expect(CHANGES);
  }

  synchronized void add(Write write) {
    if (!writes.isEmpty() && writes.getLast().candidate != write.candidate) {
      progress.count(CHANGES);
    }
    progress.count("election: guarded writes");
    writes.add(write);
    assertThat(findAnomaly(writes)).as("two guarded writes").isEmpty();
  }

  /// In the order of their commits, the tokens never fall, and each belongs to one candidate.
  private static Optional<List<Write>> findAnomaly(List<Write> writes) {
    var ordered = writes.stream().sorted(Comparator.comparingLong(Write::commitTs)).toList();
    for (int i = 1; i < ordered.size(); i++) {
      var first = ordered.get(i - 1);
      var next = ordered.get(i);
      if (next.token < first.token
          || (next.token == first.token && next.candidate != first.candidate)) {
        return Optional.of(List.of(first, next));
      }
    }
    return Optional.empty();
  }

  /// The check must be able to fail.
  synchronized void assertWrongResultsAreRejected() {
    var first = writes.getFirst();
    var last = writes.stream().max(Comparator.comparingLong(Write::commitTs)).orElseThrow();
    var ofFormerLeader = new Write(last.commitTs + 1, first.token, first.candidate);
    var ofSecondLeader = new Write(last.commitTs + 1, last.token, last.candidate + 1);
    assertThat(findAnomaly(List.of(first, last, ofFormerLeader))).isPresent();
    assertThat(findAnomaly(List.of(first, last, ofSecondLeader))).isPresent();
  }
}
