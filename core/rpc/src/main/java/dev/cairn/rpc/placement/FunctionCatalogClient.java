package dev.cairn.rpc.placement;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import kvproto.cairnpb.DeleteFunctionRequest;
import kvproto.cairnpb.DeleteFunctionResponse;
import kvproto.cairnpb.DeployFunctionRequest;
import kvproto.cairnpb.DeployFunctionResponse;
import kvproto.cairnpb.FunctionCatalogGrpc;
import kvproto.cairnpb.FunctionDefinition;
import kvproto.cairnpb.FunctionHeartbeatRequest;
import kvproto.cairnpb.FunctionHeartbeatResponse;
import kvproto.cairnpb.FunctionStatus;
import kvproto.cairnpb.ListFunctionsRequest;
import kvproto.cairnpb.ListFunctionsResponse;
import kvproto.cairnpb.LoadedFunction;

/// The calls of `cairnpb.FunctionCatalog`.
public record FunctionCatalogClient(PdClient pd) {
  /// Returns the version.
  public CompletableFuture<String> deploy(FunctionDefinition definition) {
    return pd.call(
            new PdCall<>(
                FunctionCatalogGrpc.getDeployFunctionMethod(),
                header ->
                    DeployFunctionRequest.newBuilder()
                        .setHeader(header)
                        .setDefinition(definition)
                        .build(),
                DeployFunctionResponse::getHeader))
        .thenApply(DeployFunctionResponse::getVersion);
  }

  /// Returns whether the function existed.
  public CompletableFuture<Boolean> delete(String name) {
    return pd.call(
            new PdCall<>(
                FunctionCatalogGrpc.getDeleteFunctionMethod(),
                header ->
                    DeleteFunctionRequest.newBuilder().setHeader(header).setName(name).build(),
                DeleteFunctionResponse::getHeader))
        .thenApply(DeleteFunctionResponse::getExisted);
  }

  public CompletableFuture<List<FunctionStatus>> list() {
    return pd.call(
            new PdCall<>(
                FunctionCatalogGrpc.getListFunctionsMethod(),
                header -> ListFunctionsRequest.newBuilder().setHeader(header).build(),
                ListFunctionsResponse::getHeader))
        .thenApply(ListFunctionsResponse::getFunctionsList);
  }

  public CompletableFuture<List<FunctionDefinition>> heartbeat(
      long store, List<LoadedFunction> loaded) {
    return pd.call(
            new PdCall<>(
                FunctionCatalogGrpc.getFunctionHeartbeatMethod(),
                header ->
                    FunctionHeartbeatRequest.newBuilder()
                        .setHeader(header)
                        .setStoreId(store)
                        .addAllLoaded(loaded)
                        .build(),
                FunctionHeartbeatResponse::getHeader))
        .thenApply(FunctionHeartbeatResponse::getDefinitionsList);
  }
}
