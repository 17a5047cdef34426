package dev.cairn.it.access;

import static dev.cairn.it.access.RolesFixture.ANONYMOUS;
import static dev.cairn.it.access.RolesFixture.key;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import dev.cairn.client.CairnClient;
import dev.cairn.it.cluster.CairnClients;
import dev.cairn.it.cluster.ChannelCache;
import dev.cairn.it.cluster.RealCluster;
import io.grpc.Channel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import kvproto.kvrpcpb.CheckTxnStatusRequest;
import kvproto.kvrpcpb.CleanupRequest;
import kvproto.kvrpcpb.CommitRequest;
import kvproto.kvrpcpb.Mutation;
import kvproto.kvrpcpb.MvccGetByKeyRequest;
import kvproto.kvrpcpb.MvccInfo;
import kvproto.kvrpcpb.PrewriteRequest;
import kvproto.kvrpcpb.RawBatchDeleteRequest;
import kvproto.kvrpcpb.RawGetRequest;
import kvproto.kvrpcpb.RawPutRequest;
import kvproto.kvrpcpb.RawPutResponse;
import kvproto.kvrpcpb.ResolveLockRequest;
import kvproto.tikvpb.BatchCommandsRequest.Request;
import kvproto.tikvpb.TikvGrpc;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests what each role may do on a running cluster, directly, in batches and through forwarding.
@Tag("full")
final class RolesIT extends EtcdRoleCases {
  private static final String DENIED = "permission denied for";
  private static final ByteString VALUE = ByteString.copyFromUtf8("secret-value");

  @AutoClose private static RolesFixture cluster;

  @BeforeAll
  static void start() {
    cluster = new RolesFixture();
  }

  @Override
  RolesFixture cluster() {
    return cluster;
  }

  /// The routes that do not deny `name`. Paths of single readiness checks are left out.
  private static Set<String> permitted(
      String name, List<String> routes, Channel grpc, String http) {
    var permitted = new TreeSet<String>();
    for (var route : routes) {
      var outcome =
          route.contains(" ")
              ? cluster.http(name, http, route, "").body()
              : Calls.sendEmpty(grpc, route);
      if (!outcome.contains(DENIED) && !route.startsWith("GET /ready/")) {
        permitted.add(route);
      }
    }
    return permitted;
  }

  /// The leader's routes, with a value for each path parameter. HEAD has the permission of GET, and
  /// no response body to tell a denial by.
  private static List<String> pdRoutes() {
    return cluster.leaderServer().routes().stream()
        .filter(route -> route.matches("(GET|POST|PUT|PATCH|DELETE) .*"))
        .map(route -> route.replaceAll(":\\w+|\\*", "1").replaceFirst("^\\w+ /(\\w+\\.)", "$1"))
        .distinct()
        .toList();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aReadOnlyCertificateIsDeniedEveryStoreRouteButTheReviewedReads(boolean forwarded) {
    var routes = cluster.store.routes();
    assertThat(routes).contains("tikvpb.Tikv/Raft", "backup.Backup/backup", "POST /config");
    var status = cluster.store.statusAddress().toString();
    assertThat(permitted("reader", routes, cluster.storeChannel("reader", forwarded), status))
        .containsExactlyInAnyOrderElementsOf(ReviewedReads.STORE);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aReadOnlyCertificateIsDeniedEveryPdRouteButTheReviewedReads(boolean forwarded) {
    var routes = pdRoutes();
    assertThat(routes)
        .contains("pdpb.PD/PutStore", "etcdserverpb.KV/Put", "DELETE /pd/api/v1/store/1");
    var http = (forwarded ? cluster.follower() : cluster.leader()).address();
    assertThat(permitted("reader", routes, cluster.pdChannel("reader", forwarded), http))
        .containsExactlyInAnyOrderElementsOf(ReviewedReads.PD);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aReadOnlyCertificateIsDeniedEveryBatchCommandButTheReviewedReads(boolean forwarded) {
    var fields = Request.getDescriptor().getFields();
    var commands =
        fields.stream()
            .map(field -> (Message) Request.getDefaultInstance().getField(field))
            .toList();
    var responses = Calls.batch(cluster.storeChannel("reader", forwarded), commands);
    assertThat(responses).hasSameSizeAs(fields);
    var permitted = new ArrayList<String>();
    for (int i = 0; i < fields.size(); i++) {
      // A denied BroadcastTxnStatus, which does nothing anyway, has no field for an error.
      if (!responses.get(i).toString().contains(DENIED)
          && !responses.get(i).hasBroadcastTxnStatus()) {
        permitted.add(fields.get(i).getName());
      }
    }
    assertThat(permitted).containsExactlyInAnyOrderElementsOf(ReviewedReads.BATCH_COMMANDS);
  }

  /// The requests claim keyspace 1 in their context.
  @ParameterizedTest
  @CsvSource({
    "--name, false, certificate two",
    "--name, true, certificate two",
    "--keyspace, false, keyspace 2"
  })
  void aQuotaLimitsOnlyItsTenant(String flag, boolean forwarded, String tenant) {
    assertThat(cluster.cairn("two", "ctl", "quota", "set", flag, "two", "9")).contains(DENIED);
    assertThat(cluster.cairn("admin", "ctl", "quota", "set", flag, "two", "0"))
        .contains("from 1 to");
    assertThat(cluster.cairn("admin", "ctl", "quota", "set", flag, "two", "1")).startsWith("0 ");
    try {
      RealCluster.awaiting("a rejection")
          .until(
              () -> busyReason("two", 2, forwarded),
              reason -> reason.contains("quota of " + tenant));
      assertThat(busyReason("one", 1, forwarded)).isEmpty();
      RealCluster.awaiting("a report")
          .until(() -> cluster.cairn("admin", "ctl", "quota"), table -> table.contains("yes"));
    } finally {
      cluster.cairn("admin", "ctl", "quota", "delete", flag, "two");
    }
    RealCluster.awaiting("the end of the quota")
        .until(() -> busyReason("two", 2, forwarded), String::isEmpty);
  }

  @Test
  void aCallThatAQuotaDelaysKeepsItsCaller() {
    var module = Path.of("../../clients/examples/functions/pop.wat").toAbsolutePath().toString();
    assertThat(cluster.cairn("admin", "function", "deploy", "--allow=two", "pop", module))
        .startsWith("0 ");
    assertThat(cluster.cairn("admin", "function", "deploy", "pop", module))
        .contains("repeat --allow");
    assertThat(cluster.cairn("admin", "ctl", "quota", "set", "--function", "pop", "10"))
        .startsWith("0 ");
    try (var client = cluster.client("two", "two")) {
      RealCluster.awaiting("throttling")
          .until(() -> {
            for (int i = 0; i < 20; i++) {
              client.raw().put("item", "v");
              assertThat(client.functions().call("pop", "item", "")).isEqualTo("v");
            }
            return cluster.cairn("admin", "ctl", "quota").contains("yes");
          });
    } finally {
      cluster.cairn("admin", "ctl", "quota", "delete", "--function", "pop");
    }
  }

  /// Sends a write that costs hundreds of request units and changes nothing.
  private static String busyReason(String name, int keyspace, boolean forwarded) {
    var key = RolesFixture.key('r', keyspace, "absent".repeat(1000));
    var request =
        RawBatchDeleteRequest.newBuilder()
            .setContext(cluster.context(key))
            .addAllKeys(Collections.nCopies(100, key));
    return TikvGrpc.newBlockingStub(cluster.storeChannel(name, forwarded))
        .rawBatchDelete(request.build())
        .getRegionError()
        .getServerIsBusy()
        .getReason();
  }

  @Test
  void aCommandWithoutARoleDoesNotWaitForItsTimeout() {
    for (var command : List.of("raw get k", "txn get k", "log status")) {
      assertThat(cluster.cairn("stranger", (command + " --timeout=1h").split(" ", -1)))
          .startsWith("1 cairn: PD denied access")
          .contains(DENIED);
    }
  }

  @Test
  void aNameWithoutARoleMayOnlyProbe() {
    var status = cluster.store.statusAddress().toString();
    assertThat(
            permitted(
                "stranger",
                cluster.store.routes(),
                cluster.storeChannel("stranger", false),
                status))
        .containsExactlyInAnyOrder("GET /status", "GET /livez", "GET /ready");
    var pd = cluster.leader().address();
    assertThat(permitted("stranger", pdRoutes(), cluster.pdChannel("stranger", false), pd))
        .containsExactlyInAnyOrder("GET /livez", "GET /ready");
  }

  @Test
  void onlyProbesWorkWithoutACertificate() {
    var status = cluster.store.statusAddress().toString();
    for (var address : List.of(cluster.leader().address(), cluster.follower().address(), status)) {
      assertThat(cluster.http(ANONYMOUS, address, "GET /livez", "").status()).isEqualTo(200);
      assertThat(cluster.http(ANONYMOUS, address, "GET /ready", "").status()).isIn(200, 503);
      for (var route : List.of("GET /metrics", "POST /livez", "GET /pd/api/v1/members")) {
        assertThat(cluster.http(ANONYMOUS, address, route, "").status()).isEqualTo(403);
      }
    }
    assertThat(Calls.sendEmpty(cluster.pdChannel(ANONYMOUS, true), "pdpb.PD/GetMembers"))
        .isEqualTo("UNAUTHENTICATED PD requires a client certificate");
    var client =
        CairnClient.builder(cluster.leader().address()).tls(Path.of(cluster.file("ca.pem")));
    assertThat(CairnClients.connectFailure(client)).hasMessageContaining("certificate");
  }

  @Test
  void withoutRolesPdNeedsACertificateForEverythingButProbes() {
    try (var plain = RealCluster.withStores(0).tls("stranger").inProcess().start();
        var channels = new ChannelCache(plain.as(ANONYMOUS).files())) {
      var address = plain.pd().address();
      assertThat(plain.as(ANONYMOUS).get(address + "/livez").status()).isEqualTo(200);
      assertThat(Calls.sendEmpty(channels.to(address), "etcdserverpb.KV/Put"))
          .startsWith("UNAUTHENTICATED");
      var create = address + "/pd/api/v2/keyspaces";
      assertThat(plain.as(ANONYMOUS).send("POST", create, "{\"name\": \"a\"}").status())
          .isEqualTo(403);
      assertThat(plain.as("stranger").send("POST", create, "{\"name\": \"a\"}").status())
          .isEqualTo(200);
    }
  }

  @Test
  @SuppressWarnings({"try", "InterruptedExceptionSwallowed"}) // TiSession.close throws Exception
  void theOfficialClientWorksWithinItsRole() throws Exception {
    var key = org.tikv.shade.com.google.protobuf.ByteString.copyFromUtf8("official");
    try (var session = cluster.officialClient("one", RolesFixture.TIMEOUT);
        var raw = session.createRawClient()) {
      raw.put(key, key);
      assertThat(raw.scan(key, 10)).hasSize(1);
    }
    try (var session = cluster.officialClient("reader", Duration.ofSeconds(1));
        var raw = session.createRawClient()) {
      // client-java retries a raw error until its timeout.
      assertThatThrownBy(() -> raw.delete(key)).isInstanceOf(RuntimeException.class);
      assertThat(raw.get(key)).hasValue(key);
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void onlyAnAdminSeesTheDashboard(boolean forwarded) {
    var pd = (forwarded ? cluster.follower() : cluster.leader()).address();
    for (var path : List.of("/", "/assets/uplot/uPlot.esm.js", "/api/overview")) {
      var route = "GET /dashboard" + path;
      assertThat(cluster.http("admin", pd, route, "").status()).isEqualTo(200);
      for (var name : List.of("reader", "one", "stranger", ANONYMOUS)) {
        assertThat(cluster.http(name, pd, route, "").status()).isEqualTo(403);
      }
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void onlyAnAdminLooksUpRegionsByBinaryKey(boolean forwarded) {
    var pd = (forwarded ? cluster.follower() : cluster.leader()).address();
    var route = "GET /pd/api/v1/regions/key?key=t%80%00";
    assertThat(cluster.http("admin", pd, route, "").body()).contains("start_key");
    assertThat(cluster.http("reader", pd, route, "").status()).isEqualTo(403);
  }

  @Test
  void theDashboardAsksTheOtherNodesOverTls() {
    var pd = cluster.leader().address();
    await()
        .atMost(RolesFixture.TIMEOUT)
        .untilAsserted(() -> {
          assertThat(dashboardView(pd, "topology").findValues("readiness"))
              .hasSize(3)
              .allMatch(readiness -> !readiness.path("checks").isEmpty());
          var region = dashboardView(pd, "regions").at("/regions/0/id").asText();
          assertThat(
                  dashboardView(pd, "region?id=" + region).at("/lag/peers/0/appliedIndex").asLong())
              .isPositive();
        });
  }

  @Test
  void aFollowerCopiesTheHistoryWhichOnlyAMemberMayRead() {
    var peer = cluster.follower().peerAddress();
    var route = "GET /pd/history?source=0&version=0&cluster=" + cluster.leaderServer().clusterId();
    var leader = dashboardView(cluster.leader().address(), "overview").at("/meta/leader");
    await()
        .atMost(RolesFixture.TIMEOUT)
        .untilAsserted(() ->
            assertThat(cluster.http("member", peer, route, "").body())
                .contains("PD member " + leader.asText() + " became the leader"));
    for (var name : List.of("admin", "reader", "stranger")) {
      assertThat(cluster.http(name, peer, route, "").status()).isEqualTo(403);
    }
  }

  private static JsonNode dashboardView(String pd, String view) {
    return cluster.http("admin", pd, "GET /dashboard/api/" + view, "").json();
  }

  @Test
  void anAdminCannotActAsAMember() {
    var peerPort = cluster.channel("admin", cluster.servers.pd().peerAddress());
    for (var method : List.of("tikvpb.Tikv/BatchRaft", "tikvpb.Tikv/Snapshot")) {
      assertThat(Calls.sendEmpty(peerPort, method)).contains(DENIED, "member role");
      assertThat(Calls.sendEmpty(cluster.storeChannel("admin", true), method)).contains(DENIED);
    }
    assertThat(Calls.sendEmpty(peerPort, "pdpb.PD/GetMembers")).contains(DENIED);
    assertThat(Calls.sendEmpty(cluster.pdChannel("admin", true), "pdpb.PD/PutStore"))
        .contains(DENIED);
  }

  @Test
  void onlyAnAdminChangesTheBackupScheduleAndTheStoreRunsItWithItsOwnCertificate() {
    var storage = "--storage=" + cluster.file("scheduled");
    assertThat(cluster.cairn("viewer", "backup", "schedule", "set", storage)).contains(DENIED);
    try {
      assertThat(cluster.cairn("admin", "backup", "schedule", "set", storage, "--wait"))
          .startsWith("0 ");
      assertThat(cluster.cairn("viewer", "backup", "schedule", "status"))
          .startsWith("0 ")
          .contains("verified");
      assertThat(cluster.cairn("one", "backup", "schedule", "status")).contains(DENIED);
      assertThat(cluster.cairn("viewer", "backup", "schedule", "run")).contains(DENIED);
    } finally {
      assertThat(cluster.cairn("admin", "backup", "schedule", "remove")).startsWith("0 ");
    }
  }

  @Test
  void onlyAnAdminSavesMetadataOrRecoversPdAndOnlyAMemberReportsForAStore() {
    var file = cluster.file("pd.meta");
    assertThat(cluster.cairn("one", "ctl", "metadata", "save", file)).contains(DENIED, "admin");
    assertThat(cluster.cairn("admin", "ctl", "metadata", "save", file)).startsWith("0 ");
    assertThat(cluster.cairn("one", "pd-recover")).contains(DENIED, "admin");
    assertThat(cluster.cairn("admin", "pd-recover")).contains("already serves");
    var pd = cluster.follower().address();
    var poll = "POST /pd/api/v1/recovery/poll";
    var body = "{\"cluster\": 1, \"store\": 1}";
    assertThat(cluster.http("admin", pd, poll, body).body()).contains(DENIED, "member role");
    assertThat(cluster.http("member", pd, poll, body).body()).contains("SERVING");
  }

  private static RawPutRequest put(int keyspace, String name) {
    var key = key('r', keyspace, name);
    return RawPutRequest.newBuilder()
        .setContext(cluster.context(key))
        .setKey(key)
        .setValue(VALUE)
        .build();
  }

  private static RawGetRequest get(int keyspace, String name) {
    var key = key('r', keyspace, name);
    return RawGetRequest.newBuilder().setContext(cluster.context(key)).setKey(key).build();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aDeniedCommandDoesNotRunAndLeavesItsBatchIntact(boolean forwarded) {
    var name = "batch-" + forwarded;
    var channel = cluster.storeChannel("one", forwarded);
    var responses = Calls.batch(channel, List.of(put(2, name), put(1, name), get(2, "raw")));
    assertThat(responses.get(0).getRawPut().getError()).contains(DENIED);
    assertThat(responses.get(1).getRawPut()).isEqualTo(RawPutResponse.getDefaultInstance());
    assertThat(responses.get(2).getRawGet().getError()).contains(DENIED);
    assertThat(Calls.unary(channel, put(2, name)).toString()).contains(DENIED);

    var store = TikvGrpc.newBlockingStub(cluster.storeChannel("two", forwarded));
    assertThat(store.rawGet(get(1, name)).getValue()).isEqualTo(VALUE);
    assertThat(store.rawGet(get(2, name)).getNotFound()).isTrue();
    assertThat(store.rawPut(put(1, name)).getError()).contains(DENIED);
  }

  private static long timestamp() {
    try (var client = cluster.client("one", "one");
        var txn = client.txn().begin()) {
      return txn.startTimestamp();
    }
  }

  /// Leaves a lock that has already expired, and returns its start ts.
  private static long lock(ByteString key) {
    long startTs = timestamp();
    var prewrite =
        PrewriteRequest.newBuilder()
            .setContext(cluster.context(key))
            .addMutations(Mutation.newBuilder().setKey(key).setValue(VALUE))
            .setPrimaryLock(key)
            .setStartVersion(startTs)
            .setMinCommitTs(startTs + 1)
            .setLockTtl(1);
    assertThat(Calls.unary(cluster.storeChannel("admin", false), prewrite.build()).toString())
        .doesNotContain("error");
    return startTs;
  }

  private static MvccInfo versions(ByteString key) {
    return TikvGrpc.newBlockingStub(cluster.storeChannel("admin", false))
        .mvccGetByKey(
            MvccGetByKeyRequest.newBuilder().setContext(cluster.context(key)).setKey(key).build())
        .getInfo();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aReaderLearnsTheStatusOfATransactionButCannotEndIt(boolean forwarded) {
    var key = key('x', 1, "locked-" + forwarded);
    long startTs = lock(key);
    long now = timestamp();
    var before = versions(key);
    var context = cluster.context(key);
    var check =
        CheckTxnStatusRequest.newBuilder()
            .setContext(context)
            .setPrimaryKey(key)
            .setLockTs(startTs)
            .setCallerStartTs(now)
            .setCurrentTs(Long.MAX_VALUE)
            .setRollbackIfNotExist(true)
            .build();
    var rollback =
        ResolveLockRequest.newBuilder().setContext(context).setStartVersion(startTs).build();
    var commit = rollback.toBuilder().setCommitVersion(now).addKeys(key).build();
    var cleanup = CleanupRequest.newBuilder().setContext(context).setKey(key);
    var attempts =
        List.of(
            check,
            check.toBuilder().setLockTs(now).build(),
            rollback,
            commit,
            cleanup.setStartVersion(startTs).build(),
            cleanup.setStartVersion(now).build());
    for (var name : List.of("reader", "two")) {
      var channel = cluster.storeChannel(name, forwarded);
      attempts.forEach(request -> Calls.unary(channel, request));
      var status = Calls.batch(channel, attempts).getFirst().getCheckTxnStatus();
      assertThat(status.getLockInfo().getLockVersion()).isEqualTo(startTs);
      assertThat(status.getLockInfo().getMinCommitTs()).isEqualTo(startTs + 1);
      assertThat(versions(key)).isEqualTo(before);
    }
    // The request without keys works for the keyspace's own writer.
    Calls.unary(cluster.storeChannel("one", forwarded), rollback);
    assertThat(versions(key).hasLock()).isFalse();
  }

  @Test
  void aReadOnlyClientReadsPastACommittedTransactionsLock() {
    var primary = key('x', 2, "primary");
    var secondary = key('x', 2, "secondary");
    long startTs = lock(primary);
    var context = cluster.context(primary);
    var writer = cluster.storeChannel("two", false);
    var mutation = Mutation.newBuilder().setKey(secondary).setValue(VALUE);
    Calls.unary(
        writer,
        PrewriteRequest.newBuilder()
            .setContext(context)
            .addMutations(mutation)
            .setPrimaryLock(primary)
            .setStartVersion(startTs)
            .build());
    Calls.unary(
        writer,
        CommitRequest.newBuilder()
            .setContext(context)
            .addKeys(primary)
            .setStartVersion(startTs)
            .setCommitVersion(timestamp())
            .build());
    try (var client = cluster.client("reader", "two");
        var txn = client.txn().begin()) {
      assertThat(txn.get("secondary")).hasValue(VALUE.toStringUtf8());
      assertThat(client.raw().get("raw")).hasValue("two");
      assertThatThrownBy(() -> client.raw().put("raw", "changed")).hasMessageContaining(DENIED);
      txn.put("txn", "changed");
      assertThatThrownBy(txn::commit).hasMessageContaining(DENIED);
    }
    assertThat(versions(secondary).hasLock()).isTrue();
  }

  @ParameterizedTest
  @ValueSource(strings = {"one", "reader"})
  void anOlderClientGetsPastAnAbandonedAsyncCommit(String name) {
    var primary = key('x', 1, "async-" + name);
    var secondary = key('x', 1, "async-" + name + "2");
    long startTs = AsyncCommits.abandon(cluster, RolesIT::timestamp, primary, secondary);
    var context = cluster.context(primary);
    var store = TikvGrpc.newBlockingStub(cluster.storeChannel(name, false));

    var check = CheckTxnStatusRequest.newBuilder().setContext(context).setPrimaryKey(primary);
    check.setLockTs(startTs).setCurrentTs(timestamp());
    long commitTs = store.kvCheckTxnStatus(check.build()).getCommitVersion();
    assertThat(commitTs).isGreaterThan(startTs);
    var cleanup = CleanupRequest.newBuilder().setContext(context).setKey(primary);
    assertThat(store.kvCleanup(cleanup.setStartVersion(startTs).build()).getCommitVersion())
        .isEqualTo(commitTs);
    // Even with the wrong outcome.
    var resolve = ResolveLockRequest.newBuilder().setContext(context).setStartVersion(startTs);
    assertThat(store.kvResolveLock(resolve.build()).toString()).doesNotContain("error");
    for (var key : List.of(primary, secondary)) {
      assertThat(versions(key).hasLock()).isFalse();
      assertThat(versions(key).getWrites(0).getCommitTs()).isEqualTo(commitTs);
    }
  }

  @Test
  void aClientIsConfinedToItsKeyspaces() {
    try (var own = cluster.client("one", "one");
        var other = cluster.client("one", "two")) {
      own.transact(txn -> {
        txn.put("copy", txn.getForUpdate("txn").orElseThrow());
        return true;
      });
      assertThat(own.raw().batchGet("raw")).containsEntry("raw", "one");
      assertThatThrownBy(() -> other.raw().get("raw")).hasMessageContaining(DENIED);
      assertThatThrownBy(() -> other.transact(txn -> txn.get("txn"))).hasMessageContaining(DENIED);
    }
  }

  @Test
  void aCommandWithoutAKeyspaceNeedsOnlyRightsToTheDefaultOne() {
    assertThat(cluster.cairn("one", "raw", "get", "missing")).contains("key not found");
    assertThat(cluster.cairn("two", "raw", "get", "missing")).contains(DENIED);
  }

  @Test
  void anAdminRunsCtlAndBackupAndIsAudited() {
    assertThat(cluster.cairn("admin", "ctl", "store")).startsWith("0 ");
    assertThat(cluster.cairn("one", "ctl", "store")).doesNotStartWith("0 ").contains(DENIED);
    assertThat(
            cluster.cairn("admin", "ctl", "config", "set", "--store", "all", "log.level", "warn"))
        .startsWith("0 ");
    assertThat(
            cluster.cairn(
                "admin", "backup", "full", "--storage", "local://" + cluster.file("backup")))
        .startsWith("0 ");
    Calls.unary(cluster.storeChannel("two", false), put(1, "audited"));
    await()
        .atMost(RolesFixture.TIMEOUT)
        .untilAsserted(() ->
            assertThat(Files.readAllLines(cluster.servers.stores().getFirst().auditLog()))
                .anyMatch(line -> line.matches(auditLine("admin", "POST /config", "200")))
                .anyMatch(line -> line.matches(auditLine("admin", "backup.Backup/backup", "OK")))
                .anyMatch(line -> line.matches(auditLine("two", "tikvpb.Tikv/RawPut", "denied")))
                .noneMatch(
                    line -> line.contains(VALUE.toStringUtf8()) || line.contains("audited")));
  }

  @Test
  void aPdFollowerAuditsForwardedActionsUnderTheCallersName() {
    var follower = cluster.follower();
    var created =
        cluster.http(
            "admin", follower.address(), "POST /pd/api/v2/keyspaces", "{\"name\": \"three\"}");
    assertThat(created.status()).isEqualTo(200);
    Calls.sendEmpty(cluster.pdChannel("admin", true), "etcdserverpb.KV/Put");
    await()
        .atMost(RolesFixture.TIMEOUT)
        .untilAsserted(() ->
            assertThat(Files.readAllLines(follower.auditLog()))
                .anyMatch(
                    line -> line.matches(auditLine("admin", "POST /pd/api/v2/keyspaces", "200")))
                .anyMatch(line ->
                    line.matches(auditLine("admin", "etcdserverpb.KV/Put", "INVALID_ARGUMENT"))));
  }

  @Test
  void aViewerSeesTheDashboardButNoDataAndItsDenialsAreCounted() {
    var pd = cluster.follower().address();
    assertThat(cluster.http("viewer", pd, "GET /dashboard/api/jobs", "").body()).contains("runs");
    var changes =
        pdRoutes().stream()
            .filter(route ->
                route.matches("(POST|PUT|PATCH|DELETE) .*|.*/(Put|Set|Update|Delete|Txn).*"))
            .toList();
    assertThat(changes).hasSizeGreaterThan(50);
    assertThat(permitted("viewer", changes, cluster.pdChannel("viewer", true), pd)).isEmpty();
    assertThat(cluster.cairn("viewer", "raw", "get", "--keyspace=DEFAULT", "k")).contains(DENIED);
    var denied = "cairn_request_failures_total{class=\"error\",reason=\"permission_denied\",type=";
    assertThat(cluster.http("viewer", pd, "GET /metrics", "").body())
        .contains(denied + "\"PutStore\"}");
    assertThat(
            cluster
                .http("viewer", cluster.store.statusAddress().toString(), "GET /metrics", "")
                .body())
        .contains(denied + "\"raw_get\"}", "cairn_certificate_expiry_timestamp_seconds{");
  }
}
