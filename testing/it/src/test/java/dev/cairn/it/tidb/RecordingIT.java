package dev.cairn.it.tidb;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.google.protobuf.StringValue;
import dev.cairn.it.cluster.RealCluster;
import dev.cairn.it.tidb.RecordingProxy.Exchange;
import dev.cairn.it.tidb.random.QueryGenerator;
import dev.cairn.it.tidb.random.RandomQueries;
import dev.cairn.it.tidb.sql.SqlSession;
import dev.cairn.net.port.FreePorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.zip.GZIPOutputStream;
import kvproto.kvrpcpb.KvPair;
import kvproto.kvrpcpb.ScanRequest;
import kvproto.kvrpcpb.ScanResponse;
import kvproto.tikvpb.TikvGrpc;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Records the requests that the module `coprocessor` replays without TiDB, in the format that its
/// `ReplayTest` describes. Only queries whose outcome equals the reference's are kept.
///
/// The file is `target/recorded-requests.gz`; `-Dit.tidb.record` replaces the committed one
/// instead.
@Tag("tidb")
final class RecordingIT {
  private static final String NAME = "recorded-requests.gz";
  private static final Path FILE =
      Boolean.getBoolean("it.tidb.record")
          ? Path.of("../../servers/coprocessor/src/test/resources", NAME)
          : Path.of("target", NAME);
  private static final int QUERIES = 400;
  private static final long FILE_BYTES_MAX = 300_000;

  private record Recorded(String sql, Exchange exchange) {}

  @Test
  void recordsRequestsWhoseResultsTheReferenceConfirms() throws IOException {
    int port = FreePorts.next();
    try (var cluster =
        RealCluster.withStores(1).storeFlags("--advertise-addr", "127.0.0.1:" + port).build()) {
      var store = cluster.channels().to(cluster.stores().getFirst().address());
      var config =
          Files.writeString(
              cluster.home().resolve("tidb.toml"), "[tikv-client]\nmax-batch-size = 0\n");
      try (var proxy = new RecordingProxy(port, store)) {
        cluster.start();
        try (var tidb = Tidb.on(cluster, "--config=" + config);
            var unistore = Tidb.reference(cluster);
            var cairn = tidb.connect();
            var reference = unistore.connect()) {
          var recorded = runQueries(cairn, reference, proxy);
          assertThat(recorded).hasSizeGreaterThan(QUERIES);
          write(pairs(TikvGrpc.newBlockingStub(store), recorded), recorded);
        }
      }
    }
    assertThat(Files.size(FILE)).isLessThan(FILE_BYTES_MAX);
  }

  private static List<Recorded> runQueries(
      SqlSession cairn, SqlSession reference, RecordingProxy proxy) {
    RandomQueries.prepare(cairn);
    RandomQueries.prepare(reference);
    cairn.run("SET tidb_store_batch_size = 0");
    long connection = Long.parseLong(cairn.run("SELECT CONNECTION_ID()").getFirst());
    var generator = new QueryGenerator(1, ".*");
    var recorded = new ArrayList<Recorded>();
    for (int i = 0; i < QUERIES; i++) {
      var query = generator.next();
      var expected = query.run(reference);
      proxy.drain();
      if (query.run(cairn).matches(expected)) {
        proxy.drain().stream()
            .filter(call -> call.request().getConnectionId() == connection)
            .filter(call -> !call.response().getData().isEmpty())
            .forEach(call -> recorded.add(new Recorded(query.sql(), call)));
      }
    }
    return recorded;
  }

  /// The pairs in the requests' ranges, read with plain scans.
  private static ScanResponse pairs(TikvGrpc.TikvBlockingStub store, List<Recorded> recorded) {
    var pairs = new TreeMap<ByteString, KvPair>(ByteString.unsignedLexicographicalComparator());
    for (var each : recorded) {
      var request = each.exchange().request();
      for (var range : request.getRangesList()) {
        var scan =
            ScanRequest.newBuilder()
                .setContext(request.getContext())
                .setVersion(request.getStartTs())
                .setStartKey(range.getStart())
                .setEndKey(range.getEnd())
                .setLimit(10_000);
        var response = store.kvScan(scan.build());
        assertThat(response.hasRegionError() || response.hasError()).as("%s", response).isFalse();
        response.getPairsList().forEach(pair -> pairs.put(pair.getKey(), pair));
      }
    }
    return ScanResponse.newBuilder().addAllPairs(pairs.values()).build();
  }

  private static void write(ScanResponse pairs, List<Recorded> recorded) throws IOException {
    Files.createDirectories(FILE.getParent());
    try (var out = new GZIPOutputStream(Files.newOutputStream(FILE))) {
      pairs.writeDelimitedTo(out);
      for (var each : recorded) {
        StringValue.of(each.sql()).writeDelimitedTo(out);
        each.exchange().request().toBuilder().clearContext().build().writeDelimitedTo(out);
        each.exchange().response().toBuilder()
            .clearExecDetails()
            .clearExecDetailsV2()
            .build()
            .writeDelimitedTo(out);
      }
    }
  }
}
