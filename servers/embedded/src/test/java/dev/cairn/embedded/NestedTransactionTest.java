package dev.cairn.embedded;

import static org.assertj.core.api.Assertions.assertThat;

import dev.cairn.client.CairnClient;
import dev.cairn.client.KvTransaction;
import dev.cairn.client.Transactions;
import java.util.concurrent.Executors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@CairnCluster(stores = 1)
@Tag("full")
final class NestedTransactionTest {
  private static final int CALLS = 64;

  @Test
  void itWritesAHotKeyThatItsCallerHasRead(CairnClient client) {
    countAtOnce(client, /* isNested= */ false);
    countAtOnce(client, /* isNested= */ true);
    assertThat(client.txn().snapshot().get("counter")).contains("x".repeat(2 * CALLS));
  }

  private static void countAtOnce(CairnClient client, boolean isNested) {
    try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
      for (int i = 0; i < CALLS; i++) {
        threads.execute(() -> count(client.txn(), isNested));
      }
    }
  }

  private static void count(Transactions transactions, boolean isNested) {
    transactions.execute(txn -> {
      if (isNested) {
        txn.get("counter");
        transactions.execute(NestedTransactionTest::append);
      } else {
        append(txn);
      }
    });
  }

  private static void append(KvTransaction txn) {
    txn.put("counter", txn.get("counter").orElse("") + "x");
  }
}
