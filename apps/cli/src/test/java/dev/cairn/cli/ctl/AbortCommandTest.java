package dev.cairn.cli.ctl;

import static dev.cairn.cli.terminal.Exit.FAILED;
import static dev.cairn.cli.terminal.Exit.OK;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.common.util.concurrent.Futures;
import com.google.protobuf.ByteString;
import dev.cairn.cli.Main;
import dev.cairn.cli.terminal.Console;
import dev.cairn.client.CairnClient;
import dev.cairn.client.error.RejectedException;
import dev.cairn.client.internal.ClusterConnection;
import dev.cairn.client.routing.KeyCodec;
import dev.cairn.embedded.EmbeddedCluster;
import dev.cairn.rpc.placement.PdClient;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import kvproto.kvrpcpb.Mutation;
import kvproto.kvrpcpb.Op;
import kvproto.kvrpcpb.PessimisticLockRequest;
import kvproto.kvrpcpb.PessimisticLockResponse;
import kvproto.kvrpcpb.PrewriteRequest;
import kvproto.tikvpb.TikvGrpc;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/// `cairn ctl abort` and `cairn ctl block` on a cluster without TLS.
final class AbortCommandTest {
  private static final Duration TIMEOUT = Duration.ofMinutes(1);

  private static EmbeddedCluster cluster;
  private static CairnClient client;
  private static ClusterConnection connection;

  @BeforeAll
  static void start() {
    cluster = EmbeddedCluster.builder().stores(1).start();
    client = CairnClient.builder(cluster.pdAddresses()).timeout(TIMEOUT).connect();
    connection = ClusterConnection.connect(List.of(cluster.pdAddresses()), TIMEOUT, 1);
    client.txn().execute(txn -> txn.put("ready", "1"));
  }

  @AfterAll
  static void stop() {
    connection.close();
    client.close();
    cluster.close();
  }

  private static String ctl(int code, String command, Object argument) {
    var text = new StringWriter();
    var console = new Console(new PrintWriter(text), new PrintWriter(text));
    var pd = "--pd=" + cluster.pdAddresses();
    int exit = Main.run(console, "ctl", command, argument.toString(), pd, "--timeout=60s");
    assertThat(exit).as(text.toString()).isEqualTo(code);
    return text.toString();
  }

  /// Prewrites one key of a transaction with the keys `primary` and `primary` + "2".
  private static List<String> prewrite(long startTs, String key, String primary, boolean isAsync) {
    return prewrite(startTs, key, primary, isAsync, Duration.ofHours(1).toMillis());
  }

  private static List<String> prewrite(
      long startTs, String key, String primary, boolean isAsync, long ttlMillis) {
    var wire = ByteString.copyFromUtf8(key);
    var stored = ByteString.copyFrom(KeyCodec.TXN.toStored(wire).bytes());
    var route = PdClient.await(connection.regions().locate(stored));
    var request =
        PrewriteRequest.newBuilder()
            .setContext(route.context())
            .setStartVersion(startTs)
            .setLockTtl(ttlMillis)
            .setPrimaryLock(ByteString.copyFromUtf8(primary))
            .setUseAsyncCommit(isAsync)
            .addMutations(Mutation.newBuilder().setKey(wire).setValue(wire));
    if (isAsync && key.equals(primary)) {
      request.addSecondaries(ByteString.copyFromUtf8(primary + "2"));
    }
    var response =
        Futures.getUnchecked(
            connection.call(
                route.address(), TikvGrpc.getKvPrewriteMethod(), request.build(), TIMEOUT));
    assertThat(response.hasRegionError()).as("%s", response).isFalse();
    return response.getErrorsList().stream().map(Object::toString).toList();
  }

  @Test
  void theOwnerGetsAnErrorAndDoesNotRunItsBodyAgain() {
    var runs = new AtomicInteger();
    assertThatThrownBy(() ->
            client
                .txn()
                .executePessimistic(txn -> {
                  runs.incrementAndGet();
                  txn.put("a", "1");
                  txn.put("a2", "1");
                  assertThat(ctl(OK, "abort", txn.startTimestamp())).contains("is aborted");
                }))
        .isInstanceOf(RejectedException.class)
        .hasMessageContaining("was aborted by an administrator");
    assertThat(runs).hasValue(1);
    assertThat(client.txn().snapshot().batchGet("a", "a2")).isEmpty();
  }

  @Test
  void anAsyncCommitThatHasAllItsLocksIsCommitted() {
    long startTs = client.txn().timestamp();
    assertThat(prewrite(startTs, "b", "b", true)).isEmpty();
    assertThat(prewrite(startTs, "b2", "b", true)).isEmpty();

    assertThat(ctl(FAILED, "abort", startTs)).contains("is not aborted, because it has committed");
    assertThat(client.txn().snapshot().batchGet("b", "b2")).hasSize(2);
  }

  @Test
  void anAsyncCommitThatLacksALockCanNeverGetIt() {
    long startTs = client.txn().timestamp();
    assertThat(prewrite(startTs, "c", "c", true)).isEmpty();

    assertThat(ctl(OK, "abort", startTs)).contains("is aborted");
    assertThat(prewrite(startTs, "c2", "c", true))
        .singleElement()
        .asString()
        .contains("administrator");
    assertThat(client.txn().snapshot().batchGet("c", "c2")).isEmpty();
  }

  @Test
  void aPrimaryKeyThatIsNotPrewrittenYetIsRolledBackToo() {
    long startTs = client.txn().timestamp();
    assertThat(prewrite(startTs, "d2", "d", false)).isEmpty();

    assertThat(ctl(OK, "abort", startTs)).contains("is aborted");
    assertThat(prewrite(startTs, "d", "d", false))
        .singleElement()
        .asString()
        .contains("administrator");
  }

  /// Locks keys as a client that dies at once.
  private static void lockAndDie(long startTs, String primary, List<String> keys) {
    var route = PdClient.await(connection.regions().locate(ByteString.copyFromUtf8(primary)));
    var request =
        PessimisticLockRequest.newBuilder()
            .setContext(route.context())
            .setStartVersion(startTs)
            .setForUpdateTs(startTs)
            .setLockTtl(1)
            .setPrimaryLock(ByteString.copyFromUtf8(primary));
    keys.forEach(key ->
        request
            .addMutationsBuilder()
            .setOp(Op.PessimisticLock)
            .setKey(ByteString.copyFromUtf8(key)));
    assertThat(
            Futures.getUnchecked(
                connection.call(
                    route.address(),
                    TikvGrpc.getKvPessimisticLockMethod(),
                    request.build(),
                    TIMEOUT)))
        .returns(false, PessimisticLockResponse::hasRegionError)
        .returns(0, PessimisticLockResponse::getErrorsCount);
  }

  @Test
  void locksWithoutTheirPrimaryLockProveNoOutcome() {
    long startTs = client.txn().timestamp();
    lockAndDie(startTs, "g", List.of("g2"));

    assertThat(ctl(OK, "abort", startTs))
        .contains("primary lock was not among them")
        .doesNotContain("took effect");
  }

  /// A wait for each of the locks would take several times the client's timeout.
  @Test
  void oneRequestGetsTheManyLocksOfADeadTransaction() {
    var pessimistic = IntStream.range(0, 300).mapToObj(i -> "h" + i).toList();
    lockAndDie(client.txn().timestamp(), "h", pessimistic);
    var prewritten = IntStream.range(0, 300).mapToObj(i -> "i" + i).toList();
    long startTs = client.txn().timestamp();
    prewritten.forEach(key -> assertThat(prewrite(startTs, key, "i", false, 1)).isEmpty());

    for (var keys : List.of(pessimistic, prewritten)) {
      client
          .txn()
          .executePessimistic(
              txn -> assertThat(txn.batchGet(keys.toArray(String[]::new))).isEmpty());
    }
  }

  @Test
  void aTransactionWithoutLocksIsLeftAlone() {
    try (var txn = client.txn().begin()) {
      txn.put("e", "1");
      assertThat(ctl(FAILED, "abort", txn.startTimestamp())).contains("nothing was aborted");
      txn.commit();
    }
    assertThat(client.txn().snapshot().get("e")).contains("1");
  }

  @Test
  void aClientWithoutACertificateIsBlockedByItsLabelAndAddress() {
    var builder = CairnClient.builder(cluster.pdAddresses()).timeout(TIMEOUT);
    try (var labelled = builder.name("büro\n1").connect()) {
      ctl(OK, "block", "büro?1@127.0.0.1");
      assertThatThrownBy(() -> labelled.raw().get("f")).hasMessageContaining("has blocked");
      client.raw().put("f", "1");

      assertThat(ctl(OK, "unblock", "büro?1@127.0.0.1")).contains("is unblocked");
      assertThat(labelled.raw().get("f")).contains("1");
    }
  }
}
