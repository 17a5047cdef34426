package dev.cairn.it.memory;

import static org.junit.jupiter.api.DynamicTest.dynamicTest;

import com.google.common.collect.Sets;
import java.io.IOException;
import java.util.Set;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.DynamicNode;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;

/// No request stops a server. Each RPC and HTTP route gets its most expensive requests, and must
/// answer or refuse each of them within the server's memory.
///
/// A new route fails [#everyRouteHasACase] until one of the classes `...Cases` has its requests.
/// `-Dit.memory.only=REGEX` sends only the requests whose names match.
final class LargestRequestsIT {
  private static final Pattern ONLY = Pattern.compile(System.getProperty("it.memory.only", ""));

  @AutoClose private final LoadedCluster cluster = new LoadedCluster();

  private static boolean selected(String name) {
    return ONLY.matcher(name).find();
  }

  @Test
  void everyRouteHasACase() throws IOException {
    var served = ServedRoutes.find();
    SoftAssertions.assertSoftly(softly -> {
      compare(softly, "the store", served.store(), store());
      compare(softly, "PD", served.pd(), pd());
      compare(softly, "the HTTP API", served.httpApi(), httpApi());
    });
  }

  private static void compare(
      SoftAssertions softly, String server, Set<String> served, Catalog catalog) {
    softly
        .assertThat(Sets.difference(served, catalog.routes()))
        .as("routes of %s without a case", server)
        .isEmpty();
    softly
        .assertThat(Sets.difference(catalog.routes(), served))
        .as("cases of routes that %s does not have", server)
        .isEmpty();
  }

  /// The order matters, because the data is written once and the last cases destroy it.
  @TestFactory
  Stream<DynamicNode> eachRequestIsAnsweredOrRefusedWithinTheMemoryLimit() {
    cluster.start();
    cluster.loader().writePairs();
    cluster.assertWithinMemory();
    return Stream.of(
            tests("HTTP API", httpApi()),
            Stream.<DynamicNode>of(dynamicTest("write the locks", this::writeLocks)),
            tests("store", store()),
            tests("PD", pd()))
        .flatMap(Function.identity());
  }

  private void writeLocks() {
    cluster.loader().writeLocks();
    cluster.assertWithinMemory();
  }

  private Stream<DynamicNode> tests(String server, Catalog catalog) {
    return catalog.cases().stream()
        .flatMap(one -> {
          var name = server + ": " + one.route() + ": " + one.label();
          return one.route().isEmpty() || selected(name)
              ? Stream.of(dynamicTest(name, () -> run(one)))
              : Stream.empty();
        });
  }

  private void run(Catalog.Case one) {
    Outcome outcome;
    try {
      outcome = one.send().get();
    } finally {
      // The end of a server explains any other failure.
      cluster.assertWithinMemory();
    }
    one.check().accept(outcome);
  }

  private Catalog store() {
    var catalog = new Catalog();
    var loader = cluster.loader();
    var tikv = new TikvCases(catalog, cluster.storeCalls());
    var raw = new RawCases(tikv);
    var txn = new TxnCases(catalog, tikv, loader);
    var services = new StoreServiceCases(catalog, tikv, cluster.storeCalls(), loader);
    txn.addReads();
    raw.addReadsAndWrites();
    new CoprocessorCases(catalog, tikv, loader).add();
    new BulkCases(catalog, tikv, cluster).add();
    services.addReadsAndWrites();
    txn.addWrites();
    tikv.addOthers();
    new HttpRouteCases(catalog, cluster.store()).addListed("status-port.txt");
    services.addAbort();
    txn.addDeletions();
    raw.addDeletions();
    services.addDeletions();
    txn.addSplit();
    return catalog;
  }

  private Catalog pd() {
    var catalog = new Catalog();
    var http = new HttpRouteCases(catalog, cluster.servers().pd());
    var etcd = new EtcdCases(catalog, cluster.pdCalls());
    var services = new PdCases(catalog, cluster.pdCalls());
    services.addRegions();
    etcd.addWritesAndReads();
    http.addPdDefinitions();
    services.addOthers();
    http.addListed("pd.txt");
    etcd.addDeletions();
    return catalog;
  }

  private Catalog httpApi() {
    var catalog = new Catalog();
    new HttpApiCases(catalog, cluster).add();
    return catalog;
  }
}
