package dev.cairn.it.br;

import com.google.protobuf.ByteString;
import dev.cairn.base.bytes.MemComparable;
import dev.cairn.benchmarks.br.BrClient;
import dev.cairn.client.ApiVersion;
import dev.cairn.client.CairnClient;
import dev.cairn.it.cluster.CairnClients;
import dev.cairn.it.cluster.Command;
import dev.cairn.it.cluster.RealCluster;
import dev.cairn.net.tls.Tls;
import java.util.ArrayList;
import java.util.List;
import kvproto.kvrpcpb.APIVersion;
import kvproto.pdpb.SplitRegionsRequest;

/// A started cluster with a [BrClient] and an ordinary client.
final class BrCluster implements AutoCloseable {
  static final String KEY = "0123456789abcdef".repeat(4);

  final RealCluster servers;
  final BrClient br;
  final CairnClient client;

  /// Takes over `servers`, which need not have been started.
  BrCluster(RealCluster servers, APIVersion apiVersion) {
    this.servers = servers;
    try {
      servers.start();
      var builder = CairnClients.patient(servers.pdAddresses());
      client =
          (apiVersion == APIVersion.V2 ? builder.apiVersion(ApiVersion.V2) : builder).connect();
    } catch (AssertionError | RuntimeException failure) {
      servers.close();
      throw failure;
    }
    br = new BrClient(servers.pdAddresses(), Tls.NONE, apiVersion, RealCluster.DEADLINE);
  }

  /// A cluster of API V1 in this JVM.
  static BrCluster start(int stores) {
    return start(stores, APIVersion.V1);
  }

  static BrCluster start(int stores, APIVersion apiVersion) {
    var arguments = new ArrayList<>(RealCluster.STABLE_LEADERS);
    arguments.add("--set=storage.enable-ttl=" + (apiVersion != APIVersion.V1));
    arguments.add("--set=storage.api-version=" + (apiVersion == APIVersion.V2 ? 2 : 1));
    return new BrCluster(new RealCluster(stores, arguments).inProcess(), apiVersion);
  }

  /// Runs a `cairn` command, which must succeed.
  void cairn(String... arguments) {
    var line = new ArrayList<>(List.of(arguments));
    line.addAll(List.of("--pd", servers.pdAddresses()));
    Command.cairn(line).assertSuccess();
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
