package dev.cairn.server.feature.fence;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import com.google.protobuf.Empty;
import dev.cairn.base.env.SystemEnv;
import dev.cairn.rpc.channel.ChannelPool;
import dev.cairn.rpc.channel.EventLoops;
import dev.cairn.rpc.channel.HostPort;
import dev.cairn.rpc.testing.FakePd;
import dev.cairn.server.StoreServer;
import dev.cairn.server.config.StoreServerConfig;
import dev.cairn.server.grpc.GrpcTestServer;
import dev.cairn.server.handler.NamedHandler;
import dev.cairn.server.handler.ResponseCallback;
import dev.cairn.server.handler.Rpc;
import dev.cairn.server.handler.WriteGuard;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.protobuf.ProtoUtils;
import io.grpc.stub.ClientCalls;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import kvproto.kvrpcpb.Context;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Fails for a new method of a store until someone has decided what a write fence does to it.
final class FencedRpcsTest {
  /// The methods outside the RPC table that ask [WriteGuard#admit]. `WriteFenceTest` sends them.
  private static final Map<String, String> GUARDED =
      Map.of(
          "cairnpb.Restore",
          "Write Clear",
          "cairnpb.RawUndo",
          "Write",
          "cairnpb.Records",
          "Repair",
          "import_sstpb.ImportSST",
          "Ingest MultiIngest");

  /// The methods outside the RPC table that start no change of user data.
  private static final Map<String, String> HARMLESS =
      Map.ofEntries(
          Map.entry("tikvpb.Tikv", "BatchCommands Raft BatchRaft Snapshot"),
          Map.entry("cairnpb.Restore", "Describe Checksum SyncSafePoints"),
          Map.entry(
              "cairnpb.RawUndo", "CatchUp StartTracking NarrowTracking StopTracking FindWritten"),
          Map.entry("cairnpb.Records", "Check"),
          Map.entry("cairnpb.StoreFences", "SyncFences"),
          Map.entry("cairnpb.StoreClients", "PrepareAbort SyncBlocks"),
          // Upload, Write, RawWrite and Download only stage files.
          Map.entry(
              "import_sstpb.ImportSST",
              "Upload Write RawWrite SwitchMode GetMode DuplicateDetect ClearFiles"
                  + " AddForcePartitionRange RemoveForcePartitionRange Download"
                  + " SetDownloadSpeedLimit"),
          Map.entry("backup.Backup", "backup"),
          Map.entry("cairnpb.BackupStorage", "ProbeStorage"),
          Map.entry("logbackup.LogBackup", "GetLastFlushTSOfRegion SubscribeFlushEvent FlushNow"),
          Map.entry("cdcpb.ChangeData", "EventFeed EventFeedV2"),
          Map.entry(
              "debugpb.Debug",
              "GetAllRegionsInStore RegionInfo RegionSize GetRegionProperties"
                  + " CheckRegionConsistency Compact GetMetrics GetStoreInfo GetClusterInfo"),
          Map.entry("deadlock.Deadlock", "Detect GetWaitForEntries"),
          Map.entry("diagnosticspb.Diagnostics", "search_log server_info"),
          Map.entry("grpc.health.v1.Health", "Check Watch"));

  private static final class NewHandler extends NamedHandler<Empty, Empty> {
    NewHandler() {
      super("new", _ -> Context.getDefaultInstance());
    }

    @Override
    public void handle(Empty request, ResponseCallback<Empty> callback) {
      callback.send(request);
    }
  }

  @Test
  void aStoreDoesNotStartWithAWritingRowThatIsNotClassified() {
    var row = Rpc.named("KvImport", (NewHandler handler) -> handler).writes((_, _) -> true);

    assertThatIllegalArgumentException()
        .isThrownBy(() -> FencedRpcs.protect(row.bind(new NewHandler()), WriteGuard.OPEN))
        .withMessageContainingAll("KvImport", "FencedRpcs");
  }

  @Test
  void everyMethodOutsideTheRpcTableIsClassifiedOrUnimplemented(@TempDir Path directory)
      throws IOException {
    var rows =
        GrpcTestServer.allRpcs().rows().stream()
            .map(row -> "tikvpb.Tikv/" + row.method().getName());
    var known = Stream.of(rows, names(GUARDED), names(HARMLESS)).flatMap(names -> names).toList();
    var env = SystemEnv.create();
    var anyPort = new HostPort("127.0.0.1", 0);
    try (var pd = new FakePd();
        var loops = EventLoops.open("test", 1);
        var channels = new ChannelPool(loops, env.loops(), ChannelPool.Config.DEFAULT)) {
      var config =
          StoreServerConfig.DEFAULT
              .withAddresses(anyPort, anyPort)
              .withPdEndpoints(List.of(pd.address()))
              .withDataDir(directory);
      try (var store = StoreServer.start(env, loops, StoreServer.plan(config), config, null)) {
        var channel = channels.channel(store.address().toString());
        var methods = store.routes().stream().filter(route -> !route.contains(" ")).toList();

        assertThat(methods).containsAll(known);
        assertThat(methods)
            .filteredOn(method -> !known.contains(method) && isImplemented(channel, method))
            .as("methods that need an entry in GUARDED or HARMLESS")
            .isEmpty();
      }
    }
  }

  private static Stream<String> names(Map<String, String> services) {
    return services.entrySet().stream()
        .flatMap(service ->
            Stream.of(service.getValue().split(" ")).map(name -> service.getKey() + "/" + name));
  }

  private static boolean isImplemented(Channel channel, String name) {
    var marshaller = ProtoUtils.marshaller(Empty.getDefaultInstance());
    var method =
        MethodDescriptor.newBuilder(marshaller, marshaller)
            .setFullMethodName(name)
            .setType(MethodDescriptor.MethodType.UNARY)
            .build();
    var options = CallOptions.DEFAULT.withDeadlineAfter(Duration.ofSeconds(30));
    try {
      var _ = ClientCalls.blockingUnaryCall(channel, method, options, Empty.getDefaultInstance());
      return true;
    } catch (StatusRuntimeException e) {
      return e.getStatus().getCode() != Status.Code.UNIMPLEMENTED;
    }
  }
}
