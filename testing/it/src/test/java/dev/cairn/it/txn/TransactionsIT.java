package dev.cairn.it.txn;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.cairn.base.tso.Timestamps;
import dev.cairn.it.cluster.ClusterExtension;
import dev.cairn.it.cluster.OfficialClient;
import dev.cairn.it.cluster.PauseMonitor;
import dev.cairn.it.cluster.RealCluster;
import dev.cairn.it.cluster.TransientErrors;
import dev.cairn.it.load.OfficialBank;
import dev.cairn.it.load.OfficialTransaction;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestReporter;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.tikv.kvproto.Kvrpcpb.KvPair;
import org.tikv.shade.com.google.protobuf.ByteString;
import org.tikv.txn.KVClient;

/// Transactions over several Regions, through the unmodified official client.
final class TransactionsIT {
  @RegisterExtension static final ClusterExtension CLUSTER = ClusterExtension.inProcess(3);

  private static final long SHORT_MILLIS = 1_000;
  private static final long ONE_HOUR_MILLIS = 3_600_000;

  private static OfficialClient connection;
  private static KVClient reader;

  @BeforeAll
  static void connectAndSplit() {
    connection = OfficialClient.connectTransactional(CLUSTER.cluster().pd().address());
    reader = connection.session().createKVClient();
    connection.session().splitRegionAndScatter(List.of(utf8("g"), utf8("n"), utf8("t")));
    RealCluster.awaiting("PD knows the new Regions")
        .until(() -> CLUSTER.cluster().pdView().regions().size() >= 4);
    CLUSTER.cluster().awaitReplicated();
  }

  @AfterAll
  static void disconnect() {
    connection.close();
  }

  private static OfficialTransaction transaction(Map<String, String> pairs) {
    return transaction(pairs, ONE_HOUR_MILLIS);
  }

  private static OfficialTransaction transaction(Map<String, String> pairs, long ttlMillis) {
    return new OfficialTransaction(connection, connection.timestamp(), pairs, ttlMillis);
  }

  private static byte[] utf8(String text) {
    return text.getBytes(UTF_8);
  }

  private static ByteString bytes(String text) {
    return ByteString.copyFromUtf8(text);
  }

  private static Map<String, String> texts(List<KvPair> pairs) {
    return pairs.stream()
        .collect(
            Collectors.toMap(
                pair -> pair.getKey().toStringUtf8(), pair -> pair.getValue().toStringUtf8()));
  }

  @Test
  void aMultiRegionCommitIsVisibleToGetBatchGetAndScan() {
    var pairs = new TreeMap<String, String>();
    for (String region : List.of("a", "h", "o", "u")) {
      for (int i = 0; i < 50; i++) {
        pairs.put("%s/every/%02d".formatted(region, i), "value %d".formatted(i).repeat(1 + i));
      }
    }
    long before = connection.timestamp();
    transaction(pairs).prewrite().commit();
    long now = connection.timestamp();
    assertThat(reader.get(bytes("h/every/07"), now)).isEqualTo(bytes("value 7".repeat(8)));
    // The client sorts the list.
    var keys = new ArrayList<>(pairs.keySet().stream().map(TransactionsIT::bytes).toList());
    assertThat(texts(reader.batchGet(OfficialTransaction.backOffer(), keys, now))).isEqualTo(pairs);
    assertThat(texts(reader.scan(bytes("a/every/"), bytes("u/every0"), now)))
        .containsAllEntriesOf(pairs);
    assertThat(reader.batchGet(OfficialTransaction.backOffer(), keys, before)).isEmpty();
  }

  @Test
  void anOldTimestampStillSeesTheOldValue() {
    transaction(Map.of("b/old", "old", "p/old", "old")).prewrite().commit();
    long then = connection.timestamp();
    transaction(Map.of("b/old", "new", "p/old", "new")).prewrite().commit();
    long now = connection.timestamp();
    assertThat(reader.get(bytes("p/old"), then)).isEqualTo(bytes("old"));
    assertThat(reader.get(bytes("p/old"), now)).isEqualTo(bytes("new"));
    assertThat(texts(reader.scan(bytes("b/old"), bytes("b/old0"), then)))
        .isEqualTo(Map.of("b/old", "old"));
  }

  @Test
  void aReaderCommitsSecondariesOfACommittedPrimary() {
    transaction(Map.of("c/half", "done", "i/half", "done", "q/half", "done"))
        .prewrite()
        .commitPrimary();
    long now = connection.timestamp();
    assertThat(reader.get(bytes("i/half"), now)).isEqualTo(bytes("done"));
    assertThat(texts(reader.scan(bytes("q/half"), bytes("q/half0"), now)))
        .isEqualTo(Map.of("q/half", "done"));
  }

  @Test
  void aReaderRollsBackExpiredLocks() {
    transaction(Map.of("d/left", "before", "j/left", "before")).prewrite().commit();
    var left = transaction(Map.of("d/left", "after", "j/left", "after"), SHORT_MILLIS);
    left.prewrite();
    RealCluster.awaiting("the lock's TTL expires")
        .until(() ->
            Timestamps.physicalMillis(connection.timestamp())
                > Timestamps.physicalMillis(left.startTs()) + SHORT_MILLIS);
    assertThat(reader.get(bytes("j/left"), connection.timestamp())).isEqualTo(bytes("before"));
    assertThatThrownBy(() -> left.commitPrimary(connection.timestamp()))
        .hasStackTraceContaining("Key exception");
    assertThat(reader.get(bytes("d/left"), connection.timestamp())).isEqualTo(bytes("before"));
  }

  @Test
  void aReaderPushesTheMinCommitTsOfALiveTransaction() {
    var slow = transaction(Map.of("f/slow", "after", "k/slow", "after")).prewrite();
    long early = connection.timestamp();
    assertThat(reader.get(bytes("k/slow"), connection.timestamp())).isEqualTo(ByteString.EMPTY);
    assertThatThrownBy(() -> slow.commitPrimary(early)).hasStackTraceContaining("Key exception");
    slow.commit();
    assertThat(reader.get(bytes("k/slow"), connection.timestamp())).isEqualTo(bytes("after"));
  }

  @Test
  void theLaterPrewriteOfAKeyGetsAWriteConflict(TestReporter reporter) throws Throwable {
    // The short backoff does not outlast an election.
    PauseMonitor.repeatIfDisturbed(
        CLUSTER.cluster(), reporter, TransactionsIT::assertWriteConflict);
  }

  private static void assertWriteConflict() {
    var first = transaction(Map.of("e/same", "first")).withShortBackoff();
    transaction(Map.of("e/same", "second")).prewrite().commit();
    assertThat(TransientErrors.thrownBy(first::prewrite, "onflict"))
        .hasStackTraceContaining("onflict");
    assertThat(reader.get(bytes("e/same"), connection.timestamp())).isEqualTo(bytes("second"));
  }

  @Test
  void theBankTotalIsConstantWhileStoresAreKilled(TestReporter reporter) {
    var cluster = CLUSTER.cluster();
    try (var bank = new OfficialBank(connection, List.of("a", "g", "n", "t"))) {
      bank.start();
      bank.awaitProgress();
      for (var store : cluster.stores()) {
        store.process().kill();
        bank.awaitProgress();
        store.process().start();
        cluster.awaitServing(store, RealCluster.DEADLINE);
        bank.awaitProgress();
      }
      bank.stopAndCheck();
      reporter.publishEntry("bank", bank.toString());
    }
  }

  @Test
  void cairnsClientSharesTransactions() {
    // The secondary lock stays, so the read must resolve it.
    transaction(Map.of("a1", "1", "a2", "2"), 60_000).prewrite().commitPrimary();
    try (var client = CLUSTER.cluster().cairnClient().connect()) {
      client
          .txn()
          .execute(txn -> txn.put("a3", txn.get("a2").orElseThrow() + txn.get("a1").orElseThrow()));
    }
    assertThat(connection.session().createSnapshot().get(utf8("a3")))
        .asString(UTF_8)
        .isEqualTo("21");
  }
}
