package dev.cairn.client.saga;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.cairn.client.KvTransaction;
import dev.cairn.client.Transactions;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

final class BarrierTest {
  private final MemoryCluster cluster = new MemoryCluster();
  private final Transactions txn = cluster.client();
  private final Barrier barrier = Barrier.of(txn);

  private static Consumer<KvTransaction> append(String effect) {
    return transaction -> transaction.put("log", transaction.get("log").orElse("") + effect);
  }

  private String effects() {
    return txn.snapshot().get("log").orElse("");
  }

  @Test
  void repeatedCallsTakeEffectOnce() {
    for (int i = 0; i < 2; i++) {
      barrier.apply("k", append("try "));
      barrier.apply("k", append("try "));
      barrier.confirm("k", append("confirm"));
    }
    assertThat(effects()).isEqualTo("try confirm");
  }

  @Test
  void aCancelUndoesItsTryOnce() {
    barrier.apply("k", append("try "));
    barrier.cancel("k", append("cancel"));
    barrier.cancel("k", append("cancel"));
    assertThat(effects()).isEqualTo("try cancel");
  }

  @Test
  void aCancelBeforeItsTryDoesNothingAndRefusesTheTry() {
    barrier.cancel("k", append("cancel"));
    assertThatThrownBy(() -> barrier.apply("k", append("try")))
        .isInstanceOf(StepFailedException.class);
    assertThat(effects()).isEmpty();
  }

  @Test
  void aCancelDuringAWriteOnlyTryRefusesTheTry() {
    var isFirst = new AtomicBoolean(true);
    Consumer<KvTransaction> overtaken =
        transaction -> {
          transaction.put("log", "try");
          if (isFirst.getAndSet(false)) {
            barrier.cancel("k", append("cancel"));
          }
        };
    assertThatThrownBy(() -> barrier.apply("k", overtaken)).isInstanceOf(StepFailedException.class);
    assertThat(effects()).isEmpty();
  }

  @Test
  void contradictoryCallsAreErrors() {
    barrier.cancel("cancelled", append("x"));
    barrier.apply("confirmed", _ -> {});
    barrier.confirm("confirmed", _ -> {});
    assertError(() -> barrier.confirm("new", append("x")), "has not been tried");
    assertError(() -> barrier.confirm("cancelled", append("x")), "has been cancelled");
    assertError(() -> barrier.cancel("confirmed", append("x")), "has been confirmed");
    assertThat(effects()).isEmpty();
  }

  @Test
  void aBodyThatThrowsOrRollsBackRecordsNothing() {
    assertError(
        () ->
            barrier.apply(
                "k",
                _ -> {
                  throw new IllegalStateException("no stock");
                }),
        "no stock");
    assertError(() -> barrier.apply("k", KvTransaction::rollback), "rolled back");
    barrier.apply("k", append("try"));
    assertThat(effects()).isEqualTo("try");
  }

  @ParameterizedTest
  @EnumSource
  void anUndeterminedCommitTakesEffectOnce(MemoryCluster.Loss loss) {
    cluster.loseCommits(1, loss);
    barrier.apply("k", append("try"));
    assertThat(effects()).isEqualTo("try");
  }

  @Test
  void onlyOldRecordsAreDeleted() {
    barrier.apply("old", append("a"));
    cluster.pause(Duration.ofHours(1));
    barrier.apply("new", append("b"));
    assertThat(barrier.deleteOlderThan(Duration.ofMinutes(1))).isEqualTo(1);
    barrier.apply("old", append("a"));
    barrier.apply("new", append("b"));
    assertThat(effects()).isEqualTo("aba");
  }

  private static void assertError(Runnable call, String message) {
    assertThatIllegalStateException().isThrownBy(call::run).withMessageContaining(message);
  }
}
