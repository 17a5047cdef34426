package dev.cairn.embedded;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.cairn.client.ApiVersion;
import dev.cairn.client.CairnClient;
import dev.cairn.client.KeyValue;
import dev.cairn.client.KvTransaction;
import dev.cairn.client.Range;
import dev.cairn.client.Scan;
import dev.cairn.client.Transactions;
import dev.cairn.client.error.ConflictException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Which changes make a serializable transaction conflict. The keys b, d, n and p exist, in two
/// Regions.
@CairnCluster(stores = 1, apiVersion = ApiVersion.V2)
@Tag("full")
final class SerializableTest {
  private static CairnClient client;
  private final Transactions transactions = client.txn();

  @BeforeAll
  static void connect(EmbeddedCluster cluster) {
    cluster.splitAt("m");
    client =
        CairnClient.builder(cluster.pdAddresses())
            .keyspace("DEFAULT")
            .timeout(Duration.ofMinutes(2))
            .connect();
  }

  @AfterAll
  static void disconnect() {
    client.close();
  }

  @BeforeEach
  void resetTheKeys() {
    transactions.execute(txn -> {
      txn.scan(Range.all()).toList().forEach(pair -> txn.delete(pair.key()));
      List.of("b", "d", "n", "p").forEach(key -> txn.put(key, "old"));
    });
  }

  /// Whether a transaction with these steps and a write commits after another has made the change.
  private boolean commits(Consumer<KvTransaction> steps, Consumer<KvTransaction> change) {
    resetTheKeys();
    try (var txn = transactions.beginSerializable()) {
      steps.accept(txn);
      transactions.execute(change);
      txn.put("result", "1");
      txn.commit();
      assertThat(transactions.snapshot().get("result")).isPresent();
      return true;
    } catch (ConflictException e) {
      assertThat(e).hasMessageContaining("read conflict");
      assertThat(transactions.snapshot().get("result")).isEmpty();
      return false;
    }
  }

  /// The keys whose put causes a conflict.
  private String conflicting(Consumer<KvTransaction> steps, String keys) {
    return keys.chars()
        .mapToObj(Character::toString)
        .filter(key -> !commits(steps, txn -> txn.put(key, "new")))
        .collect(Collectors.joining());
  }

  private static Consumer<KvTransaction> scanning(UnaryOperator<Scan> options, String... expected) {
    return txn ->
        assertThat(options.apply(txn.scan(Range.all())))
            .map(KeyValue::keyString)
            .containsExactly(expected);
  }

  @Test
  void aGetDependsOnItsKeyEvenIfThatIsMissing() {
    assertThat(conflicting(txn -> txn.batchGet("b", "c", "n"), "abcdn")).isEqualTo("bcn");
    assertThat(commits(txn -> txn.get("b"), txn -> txn.delete("b"))).isFalse();
    assertThat(commits(txn -> txn.get("c"), txn -> txn.put("c", ""))).isFalse();
    assertThat(commits(txn -> txn.get("b"), txn -> txn.put("b", "old"))).isTrue();
  }

  @Test
  void aScanDependsOnItsWholeRange() {
    var all = scanning(scan -> scan, "b", "d", "n", "p");
    assertThat(conflicting(all, "adoz")).isEqualTo("adoz");
    assertThat(commits(all, txn -> txn.delete("p"))).isFalse();
    assertThat(commits(all, txn -> txn.delete("missing"))).isTrue();
    assertThat(conflicting(txn -> assertThat(txn.scan(Range.prefix("e"))).isEmpty(), "def"))
        .isEqualTo("e");
  }

  @Test
  void aScanWithALimitDependsOnNothingBeyondItsLastKey() {
    assertThat(conflicting(scanning(scan -> scan.limit(3), "b", "d", "n"), "amnop"))
        .isEqualTo("amn");
    assertThat(conflicting(scanning(scan -> scan.reverse().limit(3), "p", "n", "d"), "bcdez"))
        .isEqualTo("dez");
  }

  @Test
  void ownWritesMoveTheEndOfALimitedScan() {
    Consumer<KvTransaction> writes =
        txn -> {
          txn.delete("b");
          txn.put("f", "own");
        };
    assertThat(conflicting(writes.andThen(scanning(scan -> scan.limit(2), "d", "f")), "adegn"))
        .isEqualTo("ade");
  }

  @Test
  void everyPageAndEveryByteOfAScanCounts() {
    var value = "v".repeat(20_000);
    Consumer<KvTransaction> scan =
        txn -> {
          transactions.execute(
              other -> IntStream.range(100, 200).forEach(i -> other.put("k" + i, value + "a")));
          assertThat(txn.scan(Range.prefix("k")).toList()).hasSize(100);
        };
    assertThat(commits(scan, txn -> txn.put("k199", value + "a"))).isTrue();
    assertThat(commits(scan, txn -> txn.put("k199", value + "b"))).isFalse();
  }

  @Test
  void aLaterLockDoesNotHideAChangeSinceTheRead() {
    try (var txn = transactions.beginSerializable()) {
      var read = txn.get("b").orElseThrow();
      transactions.execute(other -> other.put("b", "new"));
      assertThat(txn.getForUpdate("b")).contains("new");
      txn.put("b", read + "er");
      assertThatThrownBy(txn::commit).isInstanceOf(ConflictException.class);
    }
  }

  @Test
  void concurrentInsertsRespectALimitOnTheirRange() {
    var bookings =
        IntStream.range(0, 12)
            .mapToObj(guest ->
                transactions.transactSerializableAsync(txn -> {
                  boolean hasRoom = txn.scan(Range.prefix("seat/")).toList().size() < 5;
                  if (hasRoom) {
                    txn.put("seat/" + guest, "taken");
                  }
                  return hasRoom;
                }))
            .toList();
    assertThat(bookings).filteredOn(CompletableFuture::join).hasSize(5);
    assertThat(transactions.snapshot().scan(Range.prefix("seat/"))).hasSize(5);
  }
}
