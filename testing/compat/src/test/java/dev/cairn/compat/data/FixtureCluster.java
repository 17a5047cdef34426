package dev.cairn.compat.data;

import com.google.protobuf.ByteString;
import dev.cairn.base.bytes.MemComparable;
import dev.cairn.client.internal.ClusterConnection;
import dev.cairn.engine.replicated.RawFormat;
import dev.cairn.pd.PdServer;
import dev.cairn.rpc.placement.PdClient;
import dev.cairn.server.StoreServer;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.HexFormat;
import java.util.List;
import java.util.concurrent.locks.LockSupport;
import kvproto.etcdserverpb.KVGrpc;
import kvproto.kvrpcpb.APIVersion;
import kvproto.kvrpcpb.Context;
import kvproto.kvrpcpb.GetRequest;
import kvproto.kvrpcpb.RawGetRequest;
import kvproto.pdpb.PDGrpc;
import kvproto.pdpb.RequestHeader;
import kvproto.tikvpb.TikvGrpc;

/// One PD and one store on a fixture's directories, with stubs to call them. Also compiled against
/// the released jars, so it uses no test library and nothing newer than that release.
final class FixtureCluster implements AutoCloseable {
  /// The wall clock's time when a fixture is written.
  static final Instant WRITTEN = Instant.parse("2020-01-01T00:00:00Z");

  /// The fixture's transactions use small offsets from this timestamp.
  static final long TS = WRITTEN.minusSeconds(10).toEpochMilli() << 18;

  /// Key prefixes that lie in different Regions.
  static final List<String> PREFIXES = List.of("a", "h", "q");

  /// Too long to be stored inline in the `write` column family.
  static final String LONG_VALUE = "0123456789".repeat(40);

  final RawFormat format;
  final PdServer pd;
  final StoreServer store;
  final ClusterConnection client;

  FixtureCluster(Path root, RawFormat format, Instant pdTime, Instant storeTime) {
    this(root, format, pdTime, storeTime, "", "");
  }

  /// @param pdTables TOML tables for PD
  /// @param storeTables further TOML tables for the store
  FixtureCluster(
      Path root,
      RawFormat format,
      Instant pdTime,
      Instant storeTime,
      String pdTables,
      String storeTables) {
    this.format = format;
    pd = PdServer.start(LocalServers.envAt(pdTime), LocalServers.pd(root.resolve("pd"), pdTables));
    store =
        StoreServer.start(
            LocalServers.envAt(storeTime),
            LocalServers.store(root.resolve("store"), pd, format, storeTables));
    client = ClusterConnection.connect(List.of(pd.clientAddress()), LocalServers.TIMEOUT, 1);
  }

  static ByteString bytes(String text) {
    return ByteString.copyFromUtf8(text);
  }

  static ByteString encoded(ByteString key) {
    return ByteString.copyFrom(MemComparable.encode(key.toByteArray()));
  }

  boolean hasTransactions() {
    return format != RawFormat.V1TTL;
  }

  /// In the default keyspace of API V2, and valid in API V1 too.
  static ByteString rawKey(String name) {
    return bytes("r\0\0\0" + name);
  }

  static ByteString txnKey(String name) {
    return bytes("x\0\0\0" + name);
  }

  TikvGrpc.TikvBlockingStub kv() {
    return TikvGrpc.newBlockingStub(client.channels().channel(store.address().toString()));
  }

  PDGrpc.PDBlockingStub pdCalls() {
    return PDGrpc.newBlockingStub(client.channels().channel(pd.clientAddress()));
  }

  KVGrpc.KVBlockingStub etcd() {
    return KVGrpc.newBlockingStub(client.channels().channel(pd.clientAddress()));
  }

  RequestHeader header() {
    return RequestHeader.newBuilder().setClusterId(pd.clusterId()).build();
  }

  /// The context for a request about `key`, once its Region's leader serves reads.
  Context context(ByteString key) {
    long deadline = System.nanoTime() + LocalServers.TIMEOUT.toNanos();
    while (System.nanoTime() - deadline < 0) {
      var region = PdClient.await(client.pd().region(encoded(key)));
      if (region.isPresent()) {
        var meta = region.get().getRegion();
        var context =
            Context.newBuilder()
                .setRegionId(meta.getId())
                .setRegionEpoch(meta.getRegionEpoch())
                .setPeer(meta.getPeers(0))
                .setApiVersion(format == RawFormat.V2 ? APIVersion.V2 : APIVersion.V1)
                .build();
        if (serves(context, key)) {
          return context;
        }
      }
      LockSupport.parkNanos(Duration.ofMillis(20).toNanos());
    }
    throw new IllegalStateException("no Region serves " + key);
  }

  private boolean serves(Context context, ByteString key) {
    if (key.startsWith(rawKey(""))) {
      return !kv().rawGet(RawGetRequest.newBuilder().setContext(context).setKey(key).build())
          .hasRegionError();
    }
    return !kv().kvGet(
            GetRequest.newBuilder().setContext(context).setKey(key).setVersion(TS + 1).build())
        .hasRegionError();
  }

  /// The cluster's and the store's id, and each Region's id, epoch and range.
  String topology() {
    var text = new StringBuilder("cluster " + pd.clusterId() + " store " + store.storeId() + "\n");
    for (var found :
        PdClient.await(client.pd().scanRegions(ByteString.EMPTY, ByteString.EMPTY, 0))) {
      var region = found.getRegion();
      text.append(
          "region %d version %d [%s, %s)\n"
              .formatted(
                  region.getId(),
                  region.getRegionEpoch().getVersion(),
                  HexFormat.of().formatHex(region.getStartKey().toByteArray()),
                  HexFormat.of().formatHex(region.getEndKey().toByteArray())));
    }
    return text.toString();
  }

  @Override
  public void close() {
    client.close();
    store.close();
    pd.close();
  }
}
