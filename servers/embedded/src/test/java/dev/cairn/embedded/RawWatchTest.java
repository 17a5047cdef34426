package dev.cairn.embedded;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import dev.cairn.client.CairnClient;
import dev.cairn.client.Range;
import dev.cairn.client.RawChange;
import dev.cairn.client.RawWatch;
import dev.cairn.client.RawWatchOptions;
import dev.cairn.client.error.RejectedException;
import dev.cairn.client.internal.ClusterConnection;
import dev.cairn.client.routing.KeyCodec;
import io.grpc.Channel;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import kvproto.cairnpb.RestoreGrpc;
import kvproto.cairnpb.RestoreWriteRequest;
import kvproto.cdcpb.ChangeDataRequest;
import kvproto.kvrpcpb.Context;
import kvproto.kvrpcpb.RawScanRequest;
import kvproto.kvrpcpb.UnsafeDestroyRangeRequest;
import kvproto.tikvpb.TikvGrpc;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// Raw watches in API V1, on a store with one Region whose feeds have the least memory.
@CairnCluster(stores = 1, storeSettings = "change-feed.memory-quota=1MiB")
@Timeout(180)
@Tag("full")
final class RawWatchTest {
  private static final RawWatchOptions SNAPSHOT = RawWatchOptions.fromNow().withSnapshot();

  private CairnClient client;
  @AutoClose private ClusterConnection connection;
  private EditedTransport transport;
  private Channel store;
  private Context context;

  @BeforeEach
  void connect(EmbeddedCluster cluster) {
    client = cluster.client();
    client.raw().put("ready", "");
    connection =
        ClusterConnection.connect(List.of(cluster.pdAddresses()), Duration.ofSeconds(60), 1);
    transport = new EditedTransport(connection);
    var region = connection.pd().region(ByteString.EMPTY).join().orElseThrow().getRegion();
    var peer = region.getPeers(0);
    store = connection.channels().channel(connection.stores().address(peer.getStoreId()).join());
    context =
        Context.newBuilder()
            .setRegionId(region.getId())
            .setRegionEpoch(region.getRegionEpoch())
            .setPeer(peer)
            .build();
  }

  private RawCopy copy(Range range, RawWatchOptions options) {
    var codec = KeyCodec.RAW.inCluster(connection.pd().clusterId().join());
    return new RawCopy(client, new RawWatch(client.txn(), codec, transport, range, options));
  }

  private static ByteString bytes(String text) {
    return ByteString.copyFromUtf8(text);
  }

  @Test
  void aWatchFromNowReturnsEveryKindOfWriteInOrder() {
    var raw = client.raw();
    raw.put("a/old", "0");
    try (var copy = new RawCopy(client, client.watchRaw(Range.prefix("a/")))) {
      raw.put("a/1", "1");
      raw.put("a0", "outside");
      var _ = raw.compareAndSwap("a/1", "wrong", "2");
      var _ = raw.compareAndSwap("a/1", "1", "");
      var _ = client.functions().append("a/2", "x");
      raw.delete("a/1");
      raw.deleteRange(Range.of("a/2", "a1"));
      var ingest = RestoreWriteRequest.newBuilder().setContext(context).setRawFormat("V1");
      ingest.setCommitTs(client.txn().timestamp());
      ingest.addRecordsBuilder().setRawCf("default").setKey(bytes("a/3")).setValue(bytes("3"));
      assertThat(RestoreGrpc.newBlockingStub(store).write(ingest.setIngest(true).build()))
          .hasToString("");

      assertThat(copy.catchUp())
          .hasToString("[a/1=1, a/1=, a/2=x, a/1 deleted, ['a/2', 'a0') deleted, a/3=3]");
    }
  }

  @Test
  void theLongValuesOfTransactionsAreNoRawKeys() {
    var value = "x".repeat(1_000);
    client.txn().execute(txn -> txn.put("b/1", value));
    client.raw().put("b/raw", "1");
    var stored =
        RawScanRequest.newBuilder().setContext(context).setStartKey(bytes("b/1")).setLimit(1);
    byte[] valueKey =
        TikvGrpc.newBlockingStub(store).rawScan(stored.build()).getKvs(0).getKey().toByteArray();
    // This range has the value, but not its write record.
    var range = Range.of(valueKey, "b0".getBytes(UTF_8));
    try (var watch = client.watchRaw(range, SNAPSHOT)) {
      var changes = List.<RawChange>of();
      while (changes.isEmpty()) {
        changes = watch.poll(Duration.ofSeconds(1)).map(set -> set.changes()).orElse(changes);
      }
      assertThat(((RawChange.Image) changes.getFirst()).pairs()).hasToString("[b/raw=1]");
    }
    try (var copy = copy(Range.prefix("b/"), SNAPSHOT)) {
      assertThat(copy.catchUp()).hasToString("[['b/', 'b0') is [b/raw=1]]");
      client.txn().execute(txn -> txn.put("b/2", value));
      client.txn().executePessimistic(txn -> txn.put("b/3", value));
      assertThat(copy.catchUp()).isEmpty();
    }
  }

  @Test
  void aDestroyedRangeIsReplacedByAnImage() {
    client.raw().batchPut(Map.of("c/1", "1", "c/3", "3"));
    try (var copy = copy(Range.prefix("c/"), SNAPSHOT)) {
      var _ = copy.catchUp();
      var destroy =
          UnsafeDestroyRangeRequest.newBuilder().setStartKey(bytes("c/0")).setEndKey(bytes("c/2"));
      assertThat(TikvGrpc.newBlockingStub(store).unsafeDestroyRange(destroy.build()).getError())
          .isEmpty();

      assertThat(copy.catchUp()).hasToString("[['c/', 'c0') is [c/3=3]]");
    }
  }

  @Test
  void aNewSubscriptionGetsAnImageOnlyIfItHasMissedAWrite() {
    try (var copy = copy(Range.prefix("d/"), RawWatchOptions.fromNow())) {
      client.raw().put("d/1", "1");
      assertThat(copy.catchUp()).hasToString("[d/1=1]");

      transport.breakStreams();
      assertThat(copy.catchUp()).isEmpty();

      transport.breakStreams();
      client.raw().put("d/2", "2");
      assertThat(copy.catchUp()).hasToString("[['d/', 'd0') is [d/1=1, d/2=2]]");
    }
  }

  @Test
  void aValueBeyondTheQuotaArrivesInAnImage() {
    try (var copy = copy(Range.prefix("e/"), RawWatchOptions.fromNow())) {
      client.raw().put("e/1", "x".repeat(2 << 20));
      client.raw().put("e/2", "2");

      assertThat(copy.catchUp()).first().isInstanceOf(RawChange.Image.class);
      copy.assertEqualsScan(Range.prefix("e/"));
    }
  }

  /// Each round of writes exceeds what the store holds for an image, so the scan needs several
  /// snapshots. The consumer reads too little for it to finish meanwhile.
  @Test
  void noKeyGoesBackWhileAnImageIsReadUnderWrites() {
    var padding = " ".repeat(4_000);
    var keys = IntStream.range(1_000, 4_000).mapToObj(i -> "f/" + i).toList();
    var all = new HashMap<String, String>();
    keys.forEach(key -> all.put(key, "0" + padding));
    client.raw().batchPut(all);
    var newest = new HashMap<String, Integer>();
    var images = new ArrayList<Range>();
    try (var copy = copy(Range.prefix("f/"), SNAPSHOT)) {
      copy.afterChange =
          change -> {
            var puts =
                change instanceof RawChange.Put put ? List.of(put) : List.<RawChange.Put>of();
            if (change instanceof RawChange.Image image) {
              puts = image.pairs();
              images.add(image.range());
            }
            for (var put : puts) {
              int version = Integer.parseInt(put.valueString().strip());
              assertThat(version).isGreaterThanOrEqualTo(newest.getOrDefault(put.keyString(), 0));
              newest.put(put.keyString(), version);
            }
          };
      for (int version = 1; copy.watch.checkpoint().isEmpty(); version++) {
        var batch = new HashMap<String, String>();
        for (int i = version; i < keys.size(); i += 300) {
          batch.put(keys.get(i), version + padding);
        }
        client.raw().batchPut(batch);
        var _ = copy.step();
      }

      var _ = copy.catchUp();
      copy.assertEqualsScan(Range.prefix("f/"));
      assertThat(images).hasSizeGreaterThan(100);
    }
  }

  @Test
  void rowsInTikvsFormatFailTheWatch() {
    transport.onRequest = request -> request.setKvApi(ChangeDataRequest.KvAPI.TiDB);
    try (var copy = copy(Range.prefix("h/"), SNAPSHOT)) {
      assertThatThrownBy(copy::catchUp)
          .isInstanceOf(RejectedException.class)
          .hasMessageContaining("unknown format");
    }
  }

  @Test
  void rawCallsPassMoreValuesOfTransactionsThanOneRequestCovers() {
    var range = Range.prefix("mixed/");
    var value = "v".repeat(300);
    var keys = IntStream.range(0, 4_200).mapToObj("mixed/%04d"::formatted).toList();
    client.txn().execute(txn -> keys.forEach(key -> txn.put(key, value)));
    var raw = client.raw();
    raw.batchPut(Map.of("mixed/0", "", "mixed/2", "", "mixed/9", ""));

    assertThat(raw.scan(range).stream().count()).isEqualTo(3);
    assertThat(raw.scan(range).reverse().stream().count()).isEqualTo(3);
    try (var copy = new RawCopy(client, client.watchRaw(range))) {
      raw.deleteRange(range);
      assertThat(copy.catchUp()).hasToString("[mixed/0 deleted, mixed/2 deleted, mixed/9 deleted]");
    }
    assertThat(raw.scan(range).stream()).isEmpty();
    assertThat(client.txn().snapshot().scan(range).stream().count()).isEqualTo(keys.size());
  }

  @Test
  void rangeDeletionsSpareTransactionsThatCommitMeanwhile() {
    var range = Range.prefix("racing/");
    for (int i = 0; i < 100; i++) {
      var key = "racing/" + i;
      client.raw().put(key + "r".repeat(2_000), "");
      var deletion = client.raw().async().deleteRange(range);
      client.txn().execute(txn -> txn.put(key, "v".repeat(300)));
      deletion.join();
    }

    assertThat(client.raw().scan(range).stream()).isEmpty();
    assertThat(client.txn().snapshot().scan(range).stream().count()).isEqualTo(100);
  }
}
