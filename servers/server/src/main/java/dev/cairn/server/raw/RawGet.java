package dev.cairn.server.raw;

import dev.cairn.engine.ColumnFamily;
import dev.cairn.engine.replicated.RegionError;
import dev.cairn.engine.replicated.RegionView;
import dev.cairn.mvcc.read.TxnValues;
import dev.cairn.rpc.channel.WireBytes;
import dev.cairn.server.error.ErrorMapper;
import dev.cairn.server.handler.NamedHandler;
import dev.cairn.server.handler.ReadExecutor;
import dev.cairn.server.handler.RegionRequests;
import dev.cairn.server.handler.ResponseCallback;
import kvproto.kvrpcpb.RawGetRequest;
import kvproto.kvrpcpb.RawGetResponse;
import org.jspecify.annotations.Nullable;

/// Handles RawGet. A block cache hit is served on the thread that received the request.
final class RawGet extends NamedHandler<RawGetRequest, RawGetResponse> {
  private static final RawGetResponse NOT_FOUND =
      RawGetResponse.newBuilder().setNotFound(true).build();

  private final ReadExecutor readExecutor;
  private final RawRules rules;

  RawGet(ReadExecutor readExecutor, RawRules rules) {
    super("raw_get", RawGetRequest::getContext);
    this.readExecutor = readExecutor;
    this.rules = rules;
  }

  @Override
  public void handle(RawGetRequest request, ResponseCallback<RawGetResponse> callback) {
    String invalid = rules.validateRead(name(), request.getContext(), request.getKey());
    if (invalid != null) {
      callback.send(error(invalid));
      return;
    }
    var family = rules.family(request.getCf());
    if (family == null) {
      callback.send(error(rules.unknownFamily(request.getCf())));
      return;
    }
    byte[] key = rules.storedKey(request.getKey());
    var target = RegionRequests.regionContext(request.getContext());
    if (rules.hidesTxnData() && TxnValues.mayContain(family, key)) {
      readExecutor.readKeyInSnapshot(
          target,
          (view, snapshot) ->
              respond(
                  view,
                  key,
                  family != ColumnFamily.DEFAULT || TxnValues.contains(snapshot, key)
                      ? null
                      : snapshot.get(family, key)),
          RawGet::regionErrorResponse,
          callback);
    } else {
      readExecutor.readKey(
          target,
          (view, reads) -> respond(view, key, reads.get(family, key)),
          RawGet::regionErrorResponse,
          callback);
    }
  }

  private RawGetResponse respond(RegionView view, byte[] key, byte @Nullable [] stored) {
    var outside = RegionRequests.checkKeyInRegion(view.region(), key);
    if (outside != null) {
      return regionErrorResponse(outside);
    }
    var changed = view.confirm();
    if (changed != null) {
      return regionErrorResponse(changed);
    }
    view.countRead(key, ReadExecutor.bytesRead(key, stored));
    if (stored == null || !rules.format().isLive(stored, rules.nowSeconds())) {
      return NOT_FOUND;
    }
    return RawGetResponse.newBuilder()
        .setValue(WireBytes.wrap(rules.format().value(stored)))
        .build();
  }

  private static RawGetResponse regionErrorResponse(RegionError error) {
    return RawGetResponse.newBuilder().setRegionError(ErrorMapper.regionError(error)).build();
  }

  private static RawGetResponse error(String text) {
    return RawGetResponse.newBuilder().setError(text).build();
  }
}
