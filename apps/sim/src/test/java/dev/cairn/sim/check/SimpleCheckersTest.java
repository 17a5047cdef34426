package dev.cairn.sim.check;

import static org.assertj.core.api.Assertions.assertThat;

import dev.cairn.sim.check.BankChecker.BalanceRead;
import dev.cairn.sim.check.CounterChecker.CounterOperation;
import dev.cairn.sim.check.TimestampChecker.Batch;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

/// Tests the bank, set, counter and timestamp checkers.
final class SimpleCheckersTest {
  private static boolean bankHolds(Map<String, Long> balances) {
    return BankChecker.findAnomaly(List.of(new BalanceRead(1, 5, balances)), 100).isEmpty();
  }

  @Test
  void aBankKeepsItsTotalAndHasNoNegativeBalance() {
    assertThat(BankChecker.findAnomaly(List.of(), 100)).isEmpty();
    assertThat(bankHolds(Map.of("a", 40L, "b", 60L))).isTrue();
    assertThat(bankHolds(Map.of("a", 40L, "b", 61L))).isFalse();
    assertThat(bankHolds(Map.of("a", 40L))).isFalse();
    assertThat(bankHolds(Map.of("a", 110L, "b", -10L))).isFalse();
  }

  @Test
  void aSetHoldsExactlyTheAddedElements() {
    var surely = Set.of("a", "b");
    var maybe = Set.of("a", "b", "c");
    assertThat(SetChecker.findAnomaly(surely, maybe, List.of("a", "b"))).isEmpty();
    assertThat(SetChecker.findAnomaly(surely, maybe, List.of("c", "a", "b"))).isEmpty();
    assertThat(SetChecker.findAnomaly(surely, maybe, List.of("a")).orElseThrow().evidence())
        .containsExactly("lost: b");
    assertThat(
            SetChecker.findAnomaly(surely, maybe, List.of("a", "b", "z")).orElseThrow().evidence())
        .containsExactly("never added: z");
    assertThat(
            SetChecker.findAnomaly(surely, maybe, List.of("a", "b", "a")).orElseThrow().evidence())
        .containsExactly("duplicate: a");
  }

  private static boolean counterHolds(CounterOperation... operations) {
    return CounterChecker.findAnomaly(Arrays.asList(operations)).isEmpty();
  }

  @Test
  void aCounterCountsEverythingOnce() {
    var two = new CounterOperation.Add(0, 1, 2);
    assertThat(counterHolds()).isTrue();
    assertThat(counterHolds(two, new CounterOperation.Read(2, 3, 2))).isTrue();
    assertThat(counterHolds(two, new CounterOperation.Read(2, 3, 0))).as("lost").isFalse();
    assertThat(counterHolds(two, new CounterOperation.Read(2, 3, 4))).as("counted twice").isFalse();
  }

  @Test
  void anInFlightAdditionMayBeReadAndThenMustStay() {
    var slow = new CounterOperation.Add(0, 9, 5);
    var unknown = new CounterOperation.Add(0, Long.MAX_VALUE, 3);
    assertThat(counterHolds(slow, new CounterOperation.Read(1, 2, 0))).isTrue();
    assertThat(counterHolds(slow, new CounterOperation.Read(1, 2, 5))).isTrue();
    assertThat(
            counterHolds(
                slow, new CounterOperation.Read(1, 2, 5), new CounterOperation.Read(3, 4, 0)))
        .isFalse();
    assertThat(counterHolds(unknown, new CounterOperation.Read(50, 51, 3))).isTrue();
    assertThat(counterHolds(unknown, new CounterOperation.Read(50, 51, 0))).isTrue();
    assertThat(counterHolds(new CounterOperation.Read(0, 1, 1), new CounterOperation.Add(2, 3, 1)))
        .as("early")
        .isFalse();
  }

  private static boolean timestampsHold(Batch... batches) {
    return TimestampChecker.findAnomaly(Arrays.asList(batches)).isEmpty();
  }

  @Test
  void timestampsAreUniqueAndIncrease() {
    assertThat(timestampsHold()).isTrue();
    assertThat(timestampsHold(new Batch(1, 0, 1, 10, 10), new Batch(2, 2, 3, 11, 1))).isTrue();
    assertThat(timestampsHold(new Batch(1, 0, 1, 10, 10), new Batch(2, 2, 3, 12, 3)))
        .as("10 was issued twice")
        .isFalse();
    assertThat(timestampsHold(new Batch(1, 0, 1, 10, 1), new Batch(2, 2, 3, 9, 1)))
        .as("smaller although requested later")
        .isFalse();
    assertThat(timestampsHold(new Batch(1, 0, 5, 10, 1), new Batch(2, 2, 3, 9, 1)))
        .as("concurrent requests")
        .isTrue();
  }
}
