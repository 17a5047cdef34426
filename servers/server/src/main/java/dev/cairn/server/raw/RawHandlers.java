package dev.cairn.server.raw;

import dev.cairn.server.admission.WriteQueueLimit;
import dev.cairn.server.handler.ReadExecutor;
import dev.cairn.server.handler.RequestHandler;
import java.util.function.LongSupplier;
import kvproto.kvrpcpb.RawBatchDeleteRequest;
import kvproto.kvrpcpb.RawBatchDeleteResponse;
import kvproto.kvrpcpb.RawBatchGetRequest;
import kvproto.kvrpcpb.RawBatchGetResponse;
import kvproto.kvrpcpb.RawBatchPutRequest;
import kvproto.kvrpcpb.RawBatchPutResponse;
import kvproto.kvrpcpb.RawBatchScanRequest;
import kvproto.kvrpcpb.RawBatchScanResponse;
import kvproto.kvrpcpb.RawCASRequest;
import kvproto.kvrpcpb.RawCASResponse;
import kvproto.kvrpcpb.RawChecksumRequest;
import kvproto.kvrpcpb.RawChecksumResponse;
import kvproto.kvrpcpb.RawDeleteRangeRequest;
import kvproto.kvrpcpb.RawDeleteRangeResponse;
import kvproto.kvrpcpb.RawDeleteRequest;
import kvproto.kvrpcpb.RawDeleteResponse;
import kvproto.kvrpcpb.RawGetKeyTTLRequest;
import kvproto.kvrpcpb.RawGetKeyTTLResponse;
import kvproto.kvrpcpb.RawGetRequest;
import kvproto.kvrpcpb.RawGetResponse;
import kvproto.kvrpcpb.RawPutRequest;
import kvproto.kvrpcpb.RawPutResponse;
import kvproto.kvrpcpb.RawScanRequest;
import kvproto.kvrpcpb.RawScanResponse;

/// The handlers of all raw requests.
public record RawHandlers(
    RequestHandler<RawGetRequest, RawGetResponse> get,
    RequestHandler<RawBatchGetRequest, RawBatchGetResponse> batchGet,
    RequestHandler<RawPutRequest, RawPutResponse> put,
    RequestHandler<RawBatchPutRequest, RawBatchPutResponse> batchPut,
    RequestHandler<RawDeleteRequest, RawDeleteResponse> delete,
    RequestHandler<RawBatchDeleteRequest, RawBatchDeleteResponse> batchDelete,
    RequestHandler<RawDeleteRangeRequest, RawDeleteRangeResponse> deleteRange,
    RequestHandler<RawScanRequest, RawScanResponse> scan,
    RequestHandler<RawBatchScanRequest, RawBatchScanResponse> batchScan,
    RequestHandler<RawChecksumRequest, RawChecksumResponse> checksum,
    RequestHandler<RawCASRequest, RawCASResponse> compareAndSwap,
    RequestHandler<RawGetKeyTTLRequest, RawGetKeyTTLResponse> getKeyTtl) {

  /// Creates the handlers. Writes share the Regions and the memory quota of `readExecutor`.
  /// `pdTimestamp` estimates PD's current timestamp without blocking, or supplies 0.
  public static RawHandlers create(
      ReadExecutor readExecutor, RawRules rules, LongSupplier pdTimestamp) {
    var kv = readExecutor.kv();
    var queue = new WriteQueueLimit(readExecutor.clock());
    var writer = new RawWriteExecutor(kv, readExecutor.quota(), queue, rules);
    var remover = new ExpiredPairRemover(writer, pdTimestamp);
    return new RawHandlers(
        new RawGet(readExecutor, rules),
        new RawBatchGet(readExecutor, rules),
        new RawPut(writer),
        new RawBatchPut(writer),
        new RawDelete(writer),
        new RawBatchDelete(writer),
        new RawDeleteRange(writer),
        new RawScan(readExecutor, rules, remover),
        new RawBatchScan(readExecutor, rules, remover),
        new RawChecksum(readExecutor, rules),
        new RawCompareAndSwap(writer),
        new RawGetKeyTtl(readExecutor, rules));
  }
}
