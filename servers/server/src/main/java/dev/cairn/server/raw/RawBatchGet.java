package dev.cairn.server.raw;

import com.google.protobuf.ByteString;
import dev.cairn.engine.ColumnFamily;
import dev.cairn.engine.replicated.RegionError;
import dev.cairn.engine.replicated.RegionView;
import dev.cairn.mvcc.read.TxnValues;
import dev.cairn.net.channel.WireBytes;
import dev.cairn.server.admission.MemoryPermit;
import dev.cairn.server.error.ErrorMapper;
import dev.cairn.server.handler.NamedHandler;
import dev.cairn.server.handler.ReadExecutor;
import dev.cairn.server.handler.RegionRequests;
import dev.cairn.server.handler.ResponseCallback;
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
    readExecutor.read(
        request.getContext(),
        request.getSerializedSize(),
        new BatchGetTask(request, family, rules),
        callback);
  }

  private record BatchGetTask(RawBatchGetRequest request, ColumnFamily family, RawRules rules)
      implements ReadExecutor.ReadTask<RawBatchGetResponse> {
    @Override
    public RawBatchGetResponse read(RegionView view, MemoryPermit permit) {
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
        boolean hides = rules.hidesTxnValues(request.getContext(), family);
        var response = RawBatchGetResponse.newBuilder();
        long now = rules.nowSeconds();
        long bytes = 0;
        for (int i = 0; i < keys.size(); i++) {
          byte[] stored =
              hides && txnValues.contains(keys.get(i)) ? null : snapshot.get(family, keys.get(i));
          view.countRead(keys.get(i), ReadExecutor.bytesRead(keys.get(i), stored));
          if (stored != null && rules.format().isLive(stored, now)) {
            bytes += stored.length + RawPairCollector.PAIR_OVERHEAD_BYTES;
            long limit =
                RegionRequests.responseBytesMax(request.getContext(), rules.responseBytesMax());
            if (bytes > limit) {
              return regionErrorResponse(
                  ErrorMapper.regionError(
                      new RegionError.AnswerTooLarge(view.region().id(), limit)));
            }
            if (!permit.tryAdd(stored.length + RawPairCollector.PAIR_MEMORY_BYTES)) {
              return regionErrorResponse(ErrorMapper.regionError(permit.busyError()));
            }
            response.addPairs(
                KvPair.newBuilder()
                    .setKey(request.getKeys(i))
                    .setValue(WireBytes.wrap(rules.format().value(stored))));
          }
        }
        return response.build();
      }
    }

    @Override
    public RawBatchGetResponse regionErrorResponse(Error error) {
      return RawBatchGetResponse.newBuilder().setRegionError(error).build();
    }
  }
}
