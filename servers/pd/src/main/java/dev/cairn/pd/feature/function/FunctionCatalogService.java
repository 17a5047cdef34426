package dev.cairn.pd.feature.function;

import dev.cairn.pd.api.grpc.RpcDispatcher;
import dev.cairn.pd.cluster.StoreInfo;
import dev.cairn.pd.extension.LeaderCore;
import dev.cairn.pd.schedule.driver.PlacementDriver;
import dev.cairn.pd.service.etcd.BlockingEtcd;
import io.grpc.stub.StreamObserver;
import java.util.List;
import kvproto.cairnpb.DeleteFunctionRequest;
import kvproto.cairnpb.DeleteFunctionResponse;
import kvproto.cairnpb.DeployFunctionRequest;
import kvproto.cairnpb.DeployFunctionResponse;
import kvproto.cairnpb.FunctionCatalogGrpc;
import kvproto.cairnpb.FunctionHeartbeatRequest;
import kvproto.cairnpb.FunctionHeartbeatResponse;
import kvproto.cairnpb.FunctionStatus;
import kvproto.cairnpb.ListFunctionsRequest;
import kvproto.cairnpb.ListFunctionsResponse;

/// The `cairnpb.FunctionCatalog` service. Thread-safe.
final class FunctionCatalogService extends FunctionCatalogGrpc.FunctionCatalogImplBase {
  private final RpcDispatcher dispatcher;
  private final FunctionCatalog catalog;
  private final PlacementDriver driver;
  private final FunctionRollout rollout = new FunctionRollout();

  FunctionCatalogService(LeaderCore core) {
    this.dispatcher = core.dispatcher();
    this.catalog = new FunctionCatalog(new BlockingEtcd(core.etcd()));
    this.driver = core.driver();
  }

  @Override
  public void deployFunction(
      DeployFunctionRequest request, StreamObserver<DeployFunctionResponse> out) {
    dispatcher.respondOnCommitPool(
        request.getHeader(),
        out,
        () ->
            DeployFunctionResponse.newBuilder()
                .setHeader(dispatcher.okHeader())
                .setVersion(catalog.deploy(request.getDefinition()))
                .build());
  }

  @Override
  public void deleteFunction(
      DeleteFunctionRequest request, StreamObserver<DeleteFunctionResponse> out) {
    dispatcher.respondOnCommitPool(
        request.getHeader(),
        out,
        () ->
            DeleteFunctionResponse.newBuilder()
                .setHeader(dispatcher.okHeader())
                .setExisted(catalog.delete(request.getName()))
                .build());
  }

  @Override
  public void listFunctions(
      ListFunctionsRequest request, StreamObserver<ListFunctionsResponse> out) {
    dispatcher.respondOnCommitPool(
        request.getHeader(),
        out,
        () ->
            ListFunctionsResponse.newBuilder()
                .setHeader(dispatcher.okHeader())
                .addAllFunctions(statuses())
                .build());
  }

  @Override
  public void functionHeartbeat(
      FunctionHeartbeatRequest request, StreamObserver<FunctionHeartbeatResponse> out) {
    dispatcher.respondOnCommitPool(
        request.getHeader(),
        out,
        () ->
            FunctionHeartbeatResponse.newBuilder()
                .setHeader(dispatcher.okHeader())
                .addAllDefinitions(
                    rollout.heartbeat(
                        request.getStoreId(), request.getLoadedList(), catalog.list()))
                .build());
  }

  private List<FunctionStatus> statuses() {
    var stores = driver.stores().stream().filter(StoreInfo::isLive).map(StoreInfo::id).toList();
    return catalog.list().stream().map(function -> rollout.status(function, stores)).toList();
  }
}
