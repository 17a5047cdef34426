package dev.cairn.server.raw;

import dev.cairn.server.operation.Operation;
import dev.cairn.server.operation.Reading;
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
public record RawOperations(
    Operation<RawGetRequest, RawGetResponse> get,
    Operation<RawBatchGetRequest, RawBatchGetResponse> batchGet,
    Operation<RawPutRequest, RawPutResponse> put,
    Operation<RawBatchPutRequest, RawBatchPutResponse> batchPut,
    Operation<RawDeleteRequest, RawDeleteResponse> delete,
    Operation<RawBatchDeleteRequest, RawBatchDeleteResponse> batchDelete,
    Operation<RawDeleteRangeRequest, RawDeleteRangeResponse> deleteRange,
    Operation<RawScanRequest, RawScanResponse> scan,
    Operation<RawBatchScanRequest, RawBatchScanResponse> batchScan,
    Operation<RawChecksumRequest, RawChecksumResponse> checksum,
    Operation<RawCASRequest, RawCASResponse> compareAndSwap,
    Operation<RawGetKeyTTLRequest, RawGetKeyTTLResponse> getKeyTtl) {

  /// Creates the handlers. Writes share the Regions and the memory quota of `reading`.
  public static RawOperations over(Reading reading, RawRules rules) {
    var kv = reading.kv();
    var writing = new Writing(kv, reading.admission(), rules);
    return new RawOperations(
        new RawGet(reading, rules),
        new RawBatchGet(reading, rules),
        new RawPut(writing),
        new RawBatchPut(writing),
        new RawDelete(writing),
        new RawBatchDelete(writing),
        new RawDeleteRange(writing),
        new RawScan(reading, rules),
        new RawBatchScan(reading, rules),
        new RawChecksum(reading, rules),
        new RawCompareAndSwap(writing),
        new RawGetKeyTtl(reading, rules));
  }
}
