package dev.cairn.embedded;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import dev.cairn.client.CairnClient;
import dev.cairn.client.KvTransaction;
import dev.cairn.client.Transactions;
import dev.cairn.client.error.ConflictException;
import dev.cairn.client.error.RejectedException;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// On API V1, the empty key can be any key of a transaction except its primary key.
@Tag("full")
final class EmptyKeyTest {
  @Test
  @CairnCluster(stores = 1)
  void theEmptyKeyCommitsOnlyWithOthers(EmbeddedCluster cluster, CairnClient client) {
    cluster.splitAt("m");
    var txn = client.txn();
    for (var begin : List.<Supplier<KvTransaction>>of(txn::begin, txn::beginPessimistic)) {
      assertCommitsWith(List.of("a"), txn, begin);
      assertCommitsWith(List.of("z"), txn, begin);
      // Too many keys for async commit.
      assertCommitsWith(IntStream.range(0, 257).mapToObj(i -> "z" + i).toList(), txn, begin);
      assertRefused(begin, t -> t.put("", "alone"));
      assertRefused(begin, t -> t.put("", t.startTimestamp() + " alone"));
      assertRefused(begin, t -> t.getForUpdate(""));
    }

    txn.executePessimistic(t -> t.put("", t.batchGet("", "a").size() + " found"));
    assertThat(txn.snapshot().get("")).contains("1 found");
    assertAnUnlockedWriteConflicts(txn);
  }

  private static void assertCommitsWith(
      List<String> others, Transactions txn, Supplier<KvTransaction> begin) {
    try (var t = begin.get()) {
      t.put("", "first");
      others.forEach(key -> t.put(key, "other"));
      t.commit();
    }
    assertThat(txn.snapshot().get("")).contains("first");
    try (var t = begin.get()) {
      t.put(others.getFirst(), "changed");
      t.delete("");
      t.commit();
    }
    assertThat(txn.snapshot().get("")).isEmpty();
  }

  private static void assertRefused(Supplier<KvTransaction> begin, Consumer<KvTransaction> body) {
    try (var t = begin.get()) {
      assertThatExceptionOfType(RejectedException.class)
          .isThrownBy(() -> {
            body.accept(t);
            t.commit();
          })
          .withMessageContaining("the empty key");
    }
  }

  private static void assertAnUnlockedWriteConflicts(Transactions txn) {
    try (var late = txn.beginPessimistic()) {
      late.put("", "late");
      late.put("b", "late");
      txn.execute(t -> {
        t.put("", "early");
        t.put("c", "early");
      });
      assertThatExceptionOfType(ConflictException.class).isThrownBy(late::commit);
    }
    assertThat(txn.snapshot().get("")).contains("early");
  }
}
