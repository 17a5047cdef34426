package dev.cairn.pd.feature.quota;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import dev.cairn.base.bytes.Printable;
import dev.cairn.pd.api.grpc.etcd.LeaderGuard;
import dev.cairn.pd.api.grpc.etcd.MappedCallback;
import dev.cairn.pd.service.etcd.BlockingEtcd;
import io.grpc.stub.StreamObserver;
import java.util.TreeMap;
import java.util.function.Function;
import kvproto.etcdserverpb.Compare;
import kvproto.etcdserverpb.DeleteRangeRequest;
import kvproto.etcdserverpb.RangeRequest;
import kvproto.etcdserverpb.RangeResponse;
import kvproto.etcdserverpb.TxnRequest;
import kvproto.mvccpb.KeyValue;
import kvproto.resource_manager.DeleteResourceGroupRequest;
import kvproto.resource_manager.DeleteResourceGroupResponse;
import kvproto.resource_manager.Error;
import kvproto.resource_manager.GetResourceGroupRequest;
import kvproto.resource_manager.GetResourceGroupResponse;
import kvproto.resource_manager.KeyspaceIDValue;
import kvproto.resource_manager.ListResourceGroupsRequest;
import kvproto.resource_manager.ListResourceGroupsResponse;
import kvproto.resource_manager.PutResourceGroupRequest;
import kvproto.resource_manager.PutResourceGroupResponse;
import kvproto.resource_manager.ResourceGroup;
import kvproto.resource_manager.ResourceManagerGrpc;
import kvproto.resource_manager.TokenBucketsRequest;
import kvproto.resource_manager.TokenBucketsResponse;

/// The `resource_manager.ResourceManager` service. Refusals are returned in the response.
/// Thread-safe.
final class ResourceManagerService extends ResourceManagerGrpc.ResourceManagerImplBase {
  private static final String SUCCESS = "Success!";

  private final LeaderGuard guard;

  private final TokenServer tokens;

  ResourceManagerService(LeaderGuard guard, TokenServer tokens) {
    this.tokens = tokens;
    this.guard = guard;
  }

  @Override
  public void listResourceGroups(
      ListResourceGroupsRequest request, StreamObserver<ListResourceGroupsResponse> out) {
    var range = BlockingEtcd.under(ResourceGroups.key(request.getKeyspaceId(), ""));
    read(range.toBuilder(), out, found -> toList(request, found));
  }

  @Override
  public void getResourceGroup(
      GetResourceGroupRequest request, StreamObserver<GetResourceGroupResponse> out) {
    var key = key(request.getKeyspaceId(), request.getResourceGroupName());
    read(RangeRequest.newBuilder().setKey(key), out, found -> toGroup(request, found));
  }

  /// Replaces a group of the same name, so that TiDB can retry a DDL job.
  @Override
  public void addResourceGroup(
      PutResourceGroupRequest request, StreamObserver<PutResourceGroupResponse> out) {
    put(request.getGroup(), /* mustExist= */ false, out);
  }

  @Override
  public void modifyResourceGroup(
      PutResourceGroupRequest request, StreamObserver<PutResourceGroupResponse> out) {
    put(request.getGroup(), !isDefault(request.getGroup().getName()), out);
  }

  /// Succeeds for a group that does not exist, so that TiDB can retry a DDL job.
  @Override
  public void deleteResourceGroup(
      DeleteResourceGroupRequest request, StreamObserver<DeleteResourceGroupResponse> out) {
    var response = DeleteResourceGroupResponse.newBuilder();
    if (isDefault(request.getResourceGroupName())) {
      respond(out, response.setError(error("cannot delete reserved group default")).build());
      return;
    }
    var key = key(request.getKeyspaceId(), request.getResourceGroupName());
    var delete = DeleteRangeRequest.newBuilder().setKey(key).build();
    var done = response.setBody(SUCCESS).build();
    guard.callUnary(
        out,
        (store, callback) ->
            store.deleteRange(
                delete,
                new MappedCallback<>(
                    callback,
                    _ -> {
                      tokens.remove(key.toStringUtf8());
                      return done;
                    })));
  }

  @Override
  public StreamObserver<TokenBucketsRequest> acquireTokenBuckets(
      StreamObserver<TokenBucketsResponse> out) {
    return new TokenBucketStream(guard, tokens, out);
  }

  private <T> void read(
      RangeRequest.Builder range, StreamObserver<T> out, Function<RangeResponse, T> convert) {
    guard.callUnary(
        out,
        (store, callback) -> store.range(range.build(), new MappedCallback<>(callback, convert)));
  }

  private void put(
      ResourceGroup group, boolean mustExist, StreamObserver<PutResourceGroupResponse> out) {
    var refusal = ResourceGroups.refusal(group);
    if (refusal != null) {
      respond(out, PutResourceGroupResponse.newBuilder().setError(error(refusal)).build());
      return;
    }
    var key = key(group.getKeyspaceId(), group.getName());
    var txn = TxnRequest.newBuilder();
    txn.addSuccessBuilder().getRequestPutBuilder().setKey(key).setValue(group.toByteString());
    if (mustExist) {
      txn.addCompareBuilder()
          .setKey(key)
          .setTarget(Compare.CompareTarget.VERSION)
          .setResult(Compare.CompareResult.GREATER)
          .setVersion(0);
    }
    var done = PutResourceGroupResponse.newBuilder().setBody(SUCCESS).build();
    var missing = PutResourceGroupResponse.newBuilder().setError(notFound(group.getName())).build();
    guard.callUnary(
        out,
        (store, callback) ->
            store.txn(
                txn.build(),
                new MappedCallback<>(callback, result -> result.getSucceeded() ? done : missing)));
  }

  private ListResourceGroupsResponse toList(
      ListResourceGroupsRequest request, RangeResponse found) {
    var response = ListResourceGroupsResponse.newBuilder();
    var groups = new TreeMap<String, ResourceGroup>();
    groups.put(ResourceGroups.DEFAULT_NAME, defaultGroup(request.getKeyspaceId()));
    for (var pair : found.getKvsList()) {
      try {
        var group = ResourceGroup.parseFrom(pair.getValue());
        groups.put(group.getName(), group);
      } catch (InvalidProtocolBufferException _) {
        return response.setError(undecodable(pair)).build();
      }
    }
    groups.replaceAll((_, group) -> withUsage(group, request.getWithRuStats()));
    return response.addAllGroups(groups.values()).build();
  }

  private GetResourceGroupResponse toGroup(GetResourceGroupRequest request, RangeResponse found) {
    var response = GetResourceGroupResponse.newBuilder();
    var name = request.getResourceGroupName();
    if (found.getKvsCount() == 0) {
      return isDefault(name)
          ? response
              .setGroup(withUsage(defaultGroup(request.getKeyspaceId()), request.getWithRuStats()))
              .build()
          : response.setError(notFound(name)).build();
    }
    try {
      var group = ResourceGroup.parseFrom(found.getKvs(0).getValue());
      return response.setGroup(withUsage(group, request.getWithRuStats())).build();
    } catch (InvalidProtocolBufferException _) {
      return response.setError(undecodable(found.getKvs(0))).build();
    }
  }

  private static ResourceGroup defaultGroup(KeyspaceIDValue keyspace) {
    return ResourceGroups.defaultGroup().toBuilder()
        .setKeyspaceId(KeyspaceIDValue.newBuilder().setValue(ResourceGroups.keyspaceId(keyspace)))
        .build();
  }

  private static boolean isDefault(String name) {
    return name.equals(ResourceGroups.DEFAULT_NAME);
  }

  private ResourceGroup withUsage(ResourceGroup group, boolean isWanted) {
    var key = ResourceGroups.key(group.getKeyspaceId(), group.getName());
    return isWanted ? group.toBuilder().setRUStats(tokens.usage().of(key)).build() : group;
  }

  private static ByteString key(KeyspaceIDValue keyspace, String name) {
    return ByteString.copyFromUtf8(ResourceGroups.key(keyspace, name));
  }

  /// Clients match "resource group does not exist".
  private static Error notFound(String name) {
    return error("the " + name + " resource group does not exist");
  }

  private static Error undecodable(KeyValue pair) {
    return error(
        "etcd key "
            + Printable.of(pair.getKey().toByteArray())
            + " does not hold a resource group");
  }

  private static Error error(String message) {
    return Error.newBuilder().setMessage(message).build();
  }

  private static <T> void respond(StreamObserver<T> out, T response) {
    out.onNext(response);
    out.onCompleted();
  }
}
