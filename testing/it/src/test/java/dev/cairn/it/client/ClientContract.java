package dev.cairn.it.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.cairn.client.CairnClient;
import dev.cairn.client.CairnClientBuilder;
import dev.cairn.client.KeyValue;
import dev.cairn.client.KvTransaction;
import dev.cairn.client.Range;
import dev.cairn.client.Scan;
import dev.cairn.client.error.ConflictException;
import dev.cairn.client.error.DeadlockException;
import dev.cairn.client.error.RejectedException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// The raw and transactional API, which is the same in every API version.
abstract class ClientContract {
  /// Subclasses split Regions at these keys.
  static final List<String> RAW_BOUNDS = List.of("raw/100", "raw/2005");

  static final List<String> TXN_BOUNDS = List.of("txn/100", "txn/2005");

  private static final Range RAW = Range.prefix("raw/");
  private static final Range TXN = Range.prefix("txn/");
  private static final String LOW = "txn/0";
  private static final String HIGH = "txn/9";

  abstract CairnClient client();

  @BeforeEach
  void startEmpty() {
    client().raw().deleteRange(RAW);
    client().txn().execute(txn -> txn.scan(TXN).forEach(pair -> txn.delete(pair.key())));
  }

  private static List<KeyValue> pairs(String prefix) {
    return IntStream.range(0, 300)
        .mapToObj(i -> KeyValue.of(prefix + "%03d".formatted(i), "v" + i))
        .toList();
  }

  private static void assertScans(
      Function<Range, Scan> scans, String prefix, List<KeyValue> pairs) {
    assertThat(scans.apply(Range.prefix(prefix)).toList()).isEqualTo(pairs);
    assertThat(scans.apply(Range.prefix(prefix)).reverse().toListAsync().join())
        .isEqualTo(pairs.reversed());
    var part = Range.of(prefix + "099", prefix + "202");
    assertThat(scans.apply(part).toList()).isEqualTo(pairs.subList(99, 202));
    assertThat(scans.apply(part).reverse().limit(70).toList())
        .isEqualTo(pairs.subList(132, 202).reversed());
    assertThat(scans.apply(Range.of(prefix, prefix + "100")).reverse().limit(1).toList())
        .containsExactly(pairs.get(99));
  }

  @Test
  void rawSingleKeys() {
    var raw = client().raw();
    assertThat(raw.get("raw/a")).isEmpty();
    raw.put("raw/a", "");
    assertThat(raw.get("raw/a")).contains("");
    assertThat(raw.batchGet("raw/a", "raw/b")).isEqualTo(Map.of("raw/a", ""));
    assertThat(raw.compareAndSwap("raw/a", null, "1").swapped()).isFalse();
    assertThat(raw.compareAndSwap("raw/a", "", "1").swapped()).isTrue();
    assertThat(raw.async().compareAndSwap("raw/a", "2", "3").join().previousString()).contains("1");
    raw.async().delete("raw/a").join();
    assertThat(raw.compareAndSwap("raw/a", null, "4").swapped()).isTrue();
    assertThat(raw.async().get("raw/a").join()).contains("4");
  }

  @Test
  void rawBatchesScansAndRangesAcrossRegions() {
    var raw = client().raw();
    var pairs = pairs("raw/");
    raw.batchPut(pairs);
    assertThat(raw.batchGet(pairs.reversed().stream().map(KeyValue::key).toList()))
        .isEqualTo(pairs);
    assertScans(raw::scan, "raw/", pairs);
    raw.deleteRange(Range.of("raw/002", "raw/298"));
    raw.batchDelete("raw/000", "raw/299");
    assertThat(raw.scan(RAW)).containsExactly(pairs.get(1), pairs.get(298));
  }

  @Test
  void largeRawValues() {
    var raw = client().raw();
    var pairs =
        IntStream.range(0, 12)
            .mapToObj(i -> KeyValue.of("raw/" + (char) ('a' + i), "x".repeat(1 << 20)))
            .toList();
    raw.batchPut(pairs);
    assertThat(raw.scan(RAW).toList().equals(pairs)).isTrue();
    for (int megabytes : List.of(9, 40)) {
      assertThatThrownBy(() -> raw.put("raw/z", "x".repeat(megabytes << 20)))
          .isInstanceOf(RejectedException.class);
    }
    assertThat(raw.get("raw/z")).isEmpty();
  }

  @Test
  void transactionsAndSnapshotsAcrossRegions() {
    var txns = client().txn();
    var pairs = pairs("txn/");
    var empty = txns.snapshot();
    var txn = txns.begin();
    pairs.forEach(pair -> txn.put(pair.key(), pair.value()));
    assertScans(txn::scan, "txn/", pairs);
    long committed = txn.commitAsync().join();
    assertScans(txns.snapshot()::scan, "txn/", pairs);
    assertThat(empty.scan(TXN)).isEmpty();
    assertThat(txns.snapshotAt(committed - 1).get("txn/000")).isEmpty();
    assertThat(txns.snapshotAt(committed).batchGet("txn/299", "txn/000", "txn/x"))
        .isEqualTo(Map.of("txn/000", "v0", "txn/299", "v299"));
  }

  @Test
  void transactionLargerThanARaftEntry() {
    var value = "x".repeat(512 << 10);
    client().txn().execute(txn -> IntStream.range(10, 34).forEach(i -> txn.put(HIGH + i, value)));
    assertThat(
            client().txn().snapshot().scan(TXN).stream()
                .filter(pair -> pair.valueString().equals(value))
                .count())
        .isEqualTo(24);
    assertThatThrownBy(() -> client().txn().execute(txn -> txn.put(LOW, value.repeat(18))))
        .isInstanceOf(RejectedException.class);
  }

  @Test
  void secondWriterConflictsAndHasNoEffect() {
    try (var loser = client().txn().begin()) {
      assertThat(loser.get(HIGH)).isEmpty();
      client().txn().execute(txn -> txn.put(HIGH, "winner"));
      loser.put(LOW, "loser");
      loser.put(HIGH, "loser");
      assertThatThrownBy(loser::commit).isInstanceOf(ConflictException.class);
    }
    assertThat(client().txn().snapshot().scan(TXN)).containsExactly(KeyValue.of(HIGH, "winner"));
  }

  @Test
  void pessimisticTransactionCannotOverwriteAChangeThatItsScanMissed() {
    try (var txn = client().txn().beginPessimistic()) {
      assertThat(txn.get(LOW)).isEmpty();
      client()
          .txn()
          .execute(other -> {
            other.put(HIGH, "missed");
            other.put("txn/5", "locked");
          });
      assertThat(txn.get("txn/5")).contains("locked");
      assertThat(txn.scan(TXN)).containsExactly(KeyValue.of("txn/5", "locked"));
      txn.put(HIGH, "lost update");
      assertThatThrownBy(txn::commit).isInstanceOf(ConflictException.class);
    }
  }

  @Test
  void deadlockRollsBackOneTransactionAndTheOtherCommits() {
    var first = client().txn().beginPessimistic();
    var second = client().txn().beginPessimistic();
    first.put(LOW, "first");
    second.put(HIGH, "second");
    var results =
        Stream.of(finish(first, HIGH, "first"), finish(second, LOW, "second"))
            .map(CompletableFuture::join)
            .toList();
    assertThat(results).containsOnlyOnce("deadlock");
    var winner = results.getFirst().equals("deadlock") ? "second" : "first";
    assertThat(client().txn().snapshot().batchGet(LOW, HIGH))
        .isEqualTo(Map.of(LOW, winner, HIGH, winner));
  }

  private static CompletableFuture<String> finish(KvTransaction txn, String key, String value) {
    return CompletableFuture.supplyAsync(
        () -> {
          try (txn) {
            txn.put(key, value);
            txn.commit();
            return "committed";
          } catch (DeadlockException _) {
            return "deadlock";
          }
        },
        Thread::startVirtualThread);
  }

  @Test
  void concurrentIncrementsAreNotLost() {
    Function<KvTransaction, Boolean> increment =
        txn -> {
          for (var key : List.of(LOW, HIGH)) {
            txn.put(key, Integer.toString(Integer.parseInt(txn.get(key).orElse("0")) + 1));
          }
          return true;
        };
    var txns = client().txn();
    IntStream.range(0, 12)
        .mapToObj(_ -> txns.transactAsync(increment))
        .toList()
        .forEach(CompletableFuture::join);
    IntStream.range(0, 12)
        .mapToObj(_ -> txns.transactPessimisticAsync(increment))
        .toList()
        .forEach(CompletableFuture::join);
    IntStream.range(0, 12)
        .mapToObj(i ->
            i % 2 == 0 ? txns.transactAsync(increment) : txns.transactPessimisticAsync(increment))
        .toList()
        .forEach(CompletableFuture::join);
    assertThat(txns.snapshot().batchGet(LOW, HIGH)).isEqualTo(Map.of(LOW, "36", HIGH, "36"));
  }

  /// Checks that every kind of call is rejected, and that the client then leaves nothing behind.
  static void assertWrongApiVersion(CairnClientBuilder builder) {
    Leaks.assertNoneAfter(() -> {
      try (var wrong = builder.connect()) {
        List<Runnable> calls =
            List.of(
                () -> wrong.raw().get("a"),
                () -> wrong.raw().put("a", "1"),
                () -> wrong.raw().batchGet("a", "b"),
                () -> wrong.raw().scan(Range.prefix("a")).toList(),
                () -> wrong.txn().snapshot().get("a"),
                () -> wrong.txn().execute(txn -> txn.put("a", "1")),
                () -> wrong.txn().executePessimistic(txn -> txn.put("a", "1")));
        assertThat(calls)
            .allSatisfy(call ->
                assertThatThrownBy(call::run)
                    .isInstanceOf(RejectedException.class)
                    .hasMessageFindingMatch("(?i)api.?(version|v[12])"));
      }
    });
  }
}
