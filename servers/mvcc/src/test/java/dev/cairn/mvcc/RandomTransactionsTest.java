package dev.cairn.mvcc;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Checks snapshot isolation under random transactions with client crashes.
@Tag("full")
final class RandomTransactionsTest {
  private static final int SEEDS_EACH = 60;

  @ParameterizedTest
  @ValueSource(longs = {1, 1_001, 2_001, 3_001, 4_001})
  void commitsAreAtomicAndRollbacksInvisible(long first) {
    for (long seed = first; seed < first + SEEDS_EACH; seed++) {
      try {
        new RandomTransactions(seed).run(300);
      } catch (AssertionError | RuntimeException wrong) {
        throw new AssertionError("seed " + seed + ": " + wrong.getMessage(), wrong);
      }
    }
  }
}
