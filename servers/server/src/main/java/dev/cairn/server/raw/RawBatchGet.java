package dev.cairn.server.raw;

import com.google.protobuf.ByteString;
import dev.cairn.engine.ColumnFamily;
import dev.cairn.engine.replicated.RegionView;
import dev.cairn.engine.replicated.RequestMemory;
import dev.cairn.mvcc.read.TxnValues;
import dev.cairn.rpc.channel.WireBytes;
import dev.cairn.server.error.ErrorMapper;
import dev.cairn.server.handler.NamedHandler;
import dev.cairn.server.handler.ReadExecutor;
import dev.cairn.server.handler.RegionRequests;
import dev.cairn.server.handler.ResponseCallback;
import dev.cairn.server.handler.ResponseItems;
import java.util.ArrayList;
import kvproto.errorpb.Error;
import kvproto.kvrpcpb.KvPair;
import kvproto.kvrpcpb.RawBatchGetRequest;
import kvproto.kvrpcpb.RawBatchGetResponse;

/// Handles RawBatchGet: reads keys of one Region from one snapshot, in request order. Keys without
/// a value are omitted.
final class RawBatchGet extends NamedHandler<RawBatchGetRequest, RawBatchGetResponse> {
  private final ReadExecutor readExecutor;
  private final RawRules rules;

  RawBatchGet(ReadExecutor readExecutor, RawRules rules) {
    super("raw_batch_get", RawBatchGetRequest::getContext);
    this.readExecutor = readExecutor;
    this.rules = rules;
  }

  @Override
  public void handle(RawBatchGetRequest request, ResponseCallback<RawBatchGetResponse> callback) {
    String invalid = rules.validateReads(name(), request.getContext(), request.getKeysList());
    var family = rules.family(request.getCf());
    if (invalid != null || family == null) {
      String text = invalid != null ? invalid : rules.unknownFamily(request.getCf());
      callback.send(RawBatchGetResponse.newBuilder().addPairs(ErrorPairs.failed(text)).build());
      return;
    }
    readExecutor.read(request.getContext(), new BatchGetTask(request, family, rules), callback);
  }

  private record BatchGetTask(RawBatchGetRequest request, ColumnFamily family, RawRules rules)
      implements ReadExecutor.ReadTask<RawBatchGetResponse> {
    @Override
    public RawBatchGetResponse read(RegionView view, RequestMemory memory) {
      var keys = new ArrayList<byte[]>(request.getKeysCount());
      for (ByteString wireKey : request.getKeysList()) {
        byte[] key = rules.storedKey(wireKey);
        var outside = RegionRequests.checkKeyInRegion(view.region(), key);
        if (outside != null) {
          return regionErrorResponse(ErrorMapper.regionError(outside));
        }
        keys.add(key);
      }
      try (var snapshot = view.snapshot();
          var txnValues = new TxnValues(snapshot, view.region().range())) {
        boolean hides = rules.hidesTxnData();
        var pairs =
            new ResponseItems<KvPair>(
                memory,
                RegionRequests.responseBytesMax(request.getContext(), rules.responseBytesMax()));
        long now = rules.nowSeconds();
        for (int i = 0; i < keys.size(); i++) {
          byte[] stored =
              hides && txnValues.contains(family, keys.get(i))
                  ? null
                  : snapshot.get(family, keys.get(i));
          view.countRead(keys.get(i), ReadExecutor.bytesRead(keys.get(i), stored));
          if (stored != null && rules.format().isLive(stored, now)) {
            pairs.add(
                KvPair.newBuilder()
                    .setKey(request.getKeys(i))
                    .setValue(WireBytes.wrap(rules.format().value(stored)))
                    .build());
          }
        }
        return RawBatchGetResponse.newBuilder().addAllPairs(pairs.list()).build();
      }
    }

    @Override
    public RawBatchGetResponse regionErrorResponse(Error error) {
      return RawBatchGetResponse.newBuilder().setRegionError(error).build();
    }
  }
}
