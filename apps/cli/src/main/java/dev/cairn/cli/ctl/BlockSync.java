package dev.cairn.cli.ctl;

import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.ErrorCode;
import dev.cairn.client.internal.ClusterConnection;
import dev.cairn.rpc.placement.PdClient;
import java.util.List;
import java.util.function.Predicate;
import kvproto.cairnpb.StoreClientsGrpc;
import kvproto.cairnpb.SyncBlocksRequest;
import kvproto.cairnpb.SyncBlocksResponse;

/// Has every store confirm a block or a keyspace's state that PD has stored.
final class BlockSync {
  private BlockSync() {}

  /// Returns the stores' answers, or throws [CairnException] unless all enforce the change.
  ///
  /// @param refuses whether the change stops something
  /// @param isRefused reads that from an answer
  static List<SyncBlocksResponse> confirm(
      ClusterConnection cluster,
      SyncBlocksRequest.Builder request,
      boolean refuses,
      Predicate<SyncBlocksResponse> isRefused) {
    request.setClusterId(PdClient.await(cluster.pd().clusterId()));
    var stores = StoreAnswers.of(cluster, StoreClientsGrpc.getSyncBlocksMethod(), request.build());
    var answers = stores.answers();
    if (refuses && !answers.stream().allMatch(SyncBlocksResponse::hasIsKeyspaceRefused)) {
      throw failure(
          "PD has the change, but stores of the previous release ignore keyspace states, and block"
              + " only reads and writes; it takes full effect when all stores are upgraded");
    }
    if (answers.stream().anyMatch(answer -> isRefused.test(answer) != refuses)) {
      throw failure("another command has just changed it again");
    }
    if (!stores.failures().isEmpty()) {
      throw failure(
          "PD and %d stores have the change, but not all have confirmed it; a store that is down gets it when it returns: %s"
              .formatted(answers.size(), stores.describeFailures()));
    }
    return answers;
  }

  private static CairnException failure(String reason) {
    return new CairnException(ErrorCode.REQUEST_FAILED, reason);
  }
}
