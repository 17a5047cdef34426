package dev.cairn.it.clients;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.Lists;
import com.google.protobuf.ByteString;
import dev.cairn.base.tso.Timestamps;
import dev.cairn.client.CairnClient;
import dev.cairn.it.cluster.CairnClients;
import dev.cairn.it.cluster.GrpcProxy;
import dev.cairn.it.cluster.RealCluster;
import dev.cairn.net.port.FreePorts;
import dev.cairn.net.proxy.PartitionProxy;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import java.util.function.Function;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Each client dies at each step of each kind of commit that it has, and each client then meets the
/// locks with each kind of read and write. See [AbandonedCommit].
///
/// The store advertises the address of a TCP proxy. While the writers run, that leads to a
/// [CommitFilter]. All cases are abandoned together, so their locks expire together. The survivors
/// then reach the store directly.
@Tag("seeded")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
abstract class ClientMatrix {
  private static final String NEXT_VALUE = "next";
  private static final int KEYS_PER_CALL = 200;
  private static final int COMMITS_PER_WRITER = 24;
  private static final int FAULTS_SHOWN = 30;

  private final boolean isApiV2;
  private final List<Client> clients;
  private final List<AbandonedCommit> cases;
  private volatile Optional<String> route = Optional.empty();
  private PartitionProxy front;
  private Path programs;
  private long afterDeathsTs;

  RealCluster cluster;

  /// Cairn's client.
  CairnClient auditor;

  ClientMatrix(boolean isApiV2, Client... clients) {
    this.isApiV2 = isApiV2;
    this.clients = List.of(clients);
    this.cases = AbandonedCommit.all(this.clients, isApiV2);
  }

  final List<Client> clients() {
    return clients;
  }

  final ClientDriver connect(Client client, boolean withApiV2) {
    var pd = cluster.pdAddresses();
    return switch (client) {
      case PYTHON -> ProcessDriver.python(pd);
      case CAIRN -> new CairnDriver(pd);
      case GO -> ProcessDriver.go(programs, pd, withApiV2);
      case JAVA -> new ClientJavaDriver(pd, withApiV2);
    };
  }

  /// Splits a Region at a transactional key.
  final void split(String key) {
    var line = new ArrayList<>(List.of("ctl", "split", "--txn", key));
    if (isApiV2) {
      line.add("--keyspace=0");
    }
    cluster.cairn(line.toArray(String[]::new)).assertSuccess();
  }

  @BeforeAll
  final void abandonAllCommits(@TempDir Path directory) throws IOException {
    var _ = ProcessDriver.pythonInterpreter();
    programs = directory;
    ProcessDriver.buildGo(programs);
    startCluster();
    for (var part : Lists.partition(keysOf(cases), KEYS_PER_CALL)) {
      auditor.txn().execute(txn -> part.forEach(key -> txn.put(key, AbandonedCommit.OLD_VALUE)));
    }
    // Leaves no lock of the old values for a writer to resolve.
    var _ = valuesAt(auditor.txn().timestamp(), cases);

    var filter = new CommitFilter(cases, auditor.txn().context().codec().toWire(ByteString.EMPTY));
    var store = cluster.stores().getFirst().address();
    int port = FreePorts.next();
    try (var _ = new GrpcProxy(port, cluster.channels().to(store), filter::forMethod);
        var closing = Executors.newVirtualThreadPerTaskExecutor()) {
      route = Optional.of("127.0.0.1:" + port);
      clients.forEach(writer -> abandonCommitsOf(writer, filter, closing));
    }
    route = Optional.of(store);
    RealCluster.awaiting("the expiry of all locks")
        .until(() -> Timestamps.physicalMillis(auditor.txn().timestamp()) > filter.expiryMillis());
    afterDeathsTs = auditor.txn().timestamp();
  }

  private void startCluster() throws IOException {
    front = PartitionProxy.inFrontOf(FreePorts.next(), () -> route);
    var options =
        RealCluster.withStores(1)
            .replicas(1)
            .storeFlags("--advertise-addr=127.0.0.1:" + front.address().getPort())
            .inProcess();
    cluster = (isApiV2 ? options.apiV2() : options).build();
    route = Optional.of(cluster.stores().getFirst().address());
    cluster.start();
    auditor = CairnClients.patient(cluster.pdAddresses()).connect();
    split(AbandonedCommit.SPLIT_KEY);
  }

  /// Each part gets a new client, because unanswered requests use up a client's concurrency.
  private void abandonCommitsOf(Client writer, CommitFilter filter, Executor closing) {
    var own = cases.stream().filter(it -> it.writer() == writer).toList();
    for (var part : Lists.partition(own, COMMITS_PER_WRITER)) {
      var driver = connect(writer, isApiV2);
      try {
        for (var group : Lists.partition(part, ClientDriver.CONCURRENCY)) {
          var ids = group.stream().map(it -> driver.start(commitOf(it))).toList();
          RealCluster.awaiting("the last step of each commit")
              .until(() -> unfinished(group, ids, driver, filter), List::isEmpty);
        }
      } finally {
        // Cairn's client waits some time for its unanswered commits.
        closing.execute(driver::close);
      }
    }
  }

  private static Call commitOf(AbandonedCommit commit) {
    return new Call(commit.kind().name(), AbandonedCommit.NEW_VALUE, commit.keys());
  }

  /// A case that commits is finished only when its writer has acknowledged that.
  private static List<String> unfinished(
      List<AbandonedCommit> part, List<Integer> ids, ClientDriver driver, CommitFilter filter) {
    var results = driver.results();
    var unfinished = new ArrayList<String>();
    for (int i = 0; i < part.size(); i++) {
      var commit = part.get(i);
      var result = results.get(ids.get(i));
      if (!filter.hasReachedItsEnd(commit)
          || commit.isCommitted() != ClientDriver.OK.equals(result)) {
        unfinished.add(commit + ": " + result);
      }
    }
    return unfinished;
  }

  @AfterAll
  final void stop() {
    try (var _ = front;
        var _ = cluster;
        var _ = auditor) {
      route = Optional.empty();
    }
  }

  @ParameterizedTest
  @MethodSource("clients")
  final void everyAcknowledgedCommitIsWholeAndEveryOtherIsAbsent(Client survivor) {
    var own = cases.stream().filter(it -> it.survivor() == survivor).toList();
    var faults = new ArrayList<String>();
    try (var driver = connect(survivor, isApiV2)) {
      var first = driver.runAll(Lists.transform(own, it -> call(it.firstCall(), it)));
      compare(own, first, it -> it.survivorReadsFirst() ? it.values() : List.of(), faults);
      var write = survivor.writes().getFirst().name();
      var second =
          driver.runAll(
              Lists.transform(own, it -> call(it.survivorReadsFirst() ? write : "GET", it)));
      compare(own, second, it -> it.survivorReadsFirst() ? List.of() : nextValues(it), faults);
    }
    var before = Lists.transform(valuesAt(afterDeathsTs, own), ClientDriver::ok);
    compare(own, before, AbandonedCommit::values, faults);
    var after = Lists.transform(valuesAt(auditor.txn().timestamp(), own), ClientDriver::ok);
    compare(own, after, ClientMatrix::nextValues, faults);
    assertThat(faults.stream().limit(FAULTS_SHOWN)).as("the first of %d", faults.size()).isEmpty();
  }

  private static Call call(String name, AbandonedCommit commit) {
    return new Call(name, NEXT_VALUE, commit.keys());
  }

  private static List<String> nextValues(AbandonedCommit commit) {
    return Collections.nCopies(commit.keys().size(), NEXT_VALUE);
  }

  private static void compare(
      List<AbandonedCommit> own,
      List<String> results,
      Function<AbandonedCommit, List<String>> words,
      List<String> faults) {
    for (int i = 0; i < own.size(); i++) {
      var expected = ClientDriver.ok(words.apply(own.get(i)));
      if (!expected.equals(results.get(i))) {
        var fault = "%n%s: expected '%s', got '%s'".formatted(own.get(i), expected, results.get(i));
        faults.add(fault.replace(AbandonedCommit.NEW_VALUE, "new"));
      }
    }
  }

  private static List<String> keysOf(List<AbandonedCommit> some) {
    return some.stream().flatMap(it -> it.keys().stream()).toList();
  }

  /// The values of each case's keys.
  private List<List<String>> valuesAt(long ts, List<AbandonedCommit> some) {
    var found = auditor.txn().snapshotAt(ts).batchGet(keysOf(some).toArray(String[]::new));
    return some.stream()
        .map(it -> it.keys().stream().map(key -> found.getOrDefault(key, Call.MISSING)).toList())
        .toList();
  }

  @ParameterizedTest
  @MethodSource("clients")
  final void aScanAcrossRegionsReturnsItsKeys(Client client) {
    var keys = writeAcrossRegions("0" + client);
    try (var driver = connect(client, isApiV2)) {
      assertThat(driver.run(Call.of("SCAN_RANGE", keys.getFirst(), keys.getLast() + "~")))
          .isEqualTo(ClientDriver.ok(keys));
    }
  }

  @Test
  final void clientGoIsToldThatAReverseScanNeedsAnUpperBound() {
    var keys = writeAcrossRegions("0reverse");
    try (var driver = connect(Client.GO, isApiV2)) {
      assertThat(driver.run(Call.of("REVERSE_SCAN", keys.getFirst(), keys.getLast() + "~")))
          .isEqualTo(ClientDriver.ok(keys.reversed()));
      assertThat(driver.run(Call.of("REVERSE_SCAN", keys.getFirst())))
          .startsWith(ClientDriver.ERROR)
          .contains("give the scan an upper bound");
    }
  }

  /// Writes keys below those of the cases, and splits around them.
  private List<String> writeAcrossRegions(String prefix) {
    var keys = List.of(prefix + "/1", prefix + "/2", prefix + "/3");
    auditor.txn().execute(txn -> keys.forEach(key -> txn.put(key, "value")));
    split(keys.get(1));
    split(prefix + "0");
    return keys;
  }
}
