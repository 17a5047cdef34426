package dev.cairn.it.br;

import com.google.protobuf.ByteString;
import dev.cairn.base.bytes.MemComparable;
import dev.cairn.benchmarks.br.BrClient;
import dev.cairn.client.ApiVersion;
import dev.cairn.client.CairnClient;
import dev.cairn.it.cluster.RealCluster;
import dev.cairn.rpc.tls.Tls;
import kvproto.kvrpcpb.APIVersion;
import kvproto.pdpb.SplitRegionsRequest;

/// A started cluster with a [BrClient] and an ordinary client.
final class BrFixture implements AutoCloseable {
  static final String KEY = "0123456789abcdef".repeat(4);

  final RealCluster servers;
  final BrClient br;
  final CairnClient client;

  private BrFixture(RealCluster servers, APIVersion apiVersion) {
    this.servers = servers;
    var builder = servers.cairnClient();
    client = (apiVersion == APIVersion.V2 ? builder.apiVersion(ApiVersion.V2) : builder).connect();
    br = new BrClient(servers.pdAddresses(), Tls.NONE, apiVersion, RealCluster.DEADLINE);
  }

  /// A cluster of API V1 in this JVM.
  static BrFixture start(int stores) {
    return start(stores, APIVersion.V1);
  }

  static BrFixture start(int stores, APIVersion apiVersion) {
    var options =
        RealCluster.withStores(stores)
            .stableLeaders()
            .storeSettings(
                "storage.enable-ttl=" + (apiVersion != APIVersion.V1),
                "storage.api-version=" + (apiVersion == APIVersion.V2 ? 2 : 1));
    return new BrFixture(options.inProcess().start(), apiVersion);
  }

  /// Runs a `cairn` command, which must succeed.
  void cairn(String... arguments) {
    servers.cairn(arguments).assertSuccess();
  }

  static ByteString encoded(ByteString key) {
    return ByteString.copyFrom(MemComparable.encode(key.toByteArray()));
  }

  /// Splits at a key that Region bounds have in encoded form.
  void split(ByteString key) {
    splitAtStored(encoded(key));
  }

  void splitAtStored(ByteString bound) {
    var pd = servers.pdView();
    RealCluster.awaiting("the split")
        .until(() -> {
          var request = SplitRegionsRequest.newBuilder().setHeader(pd.header()).setRetryLimit(20);
          var _ = pd.longDeadlineStub().splitRegions(request.addSplitKeys(bound).build());
          return pd.region(bound).getRegion().getStartKey().equals(bound);
        });
  }

  @Override
  public void close() {
    br.close();
    client.close();
    servers.close();
  }
}
