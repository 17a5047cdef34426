package dev.cairn.server.grpc;

import dev.cairn.server.raw.RawHandlers;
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

/// The raw request handlers with their duration metrics.
record TimedRawHandlers(
    TimedHandler<RawGetRequest, RawGetResponse> get,
    TimedHandler<RawBatchGetRequest, RawBatchGetResponse> batchGet,
    TimedHandler<RawPutRequest, RawPutResponse> put,
    TimedHandler<RawBatchPutRequest, RawBatchPutResponse> batchPut,
    TimedHandler<RawDeleteRequest, RawDeleteResponse> delete,
    TimedHandler<RawBatchDeleteRequest, RawBatchDeleteResponse> batchDelete,
    TimedHandler<RawDeleteRangeRequest, RawDeleteRangeResponse> deleteRange,
    TimedHandler<RawScanRequest, RawScanResponse> scan,
    TimedHandler<RawBatchScanRequest, RawBatchScanResponse> batchScan,
    TimedHandler<RawChecksumRequest, RawChecksumResponse> checksum,
    TimedHandler<RawCASRequest, RawCASResponse> compareAndSwap,
    TimedHandler<RawGetKeyTTLRequest, RawGetKeyTTLResponse> getKeyTtl) {
  static TimedRawHandlers of(RawHandlers raw, GrpcMetrics metrics) {
    return new TimedRawHandlers(
        TimedHandler.of(raw.get(), metrics),
        TimedHandler.of(raw.batchGet(), metrics),
        TimedHandler.of(raw.put(), metrics),
        TimedHandler.of(raw.batchPut(), metrics),
        TimedHandler.of(raw.delete(), metrics),
        TimedHandler.of(raw.batchDelete(), metrics),
        TimedHandler.of(raw.deleteRange(), metrics),
        TimedHandler.of(raw.scan(), metrics),
        TimedHandler.of(raw.batchScan(), metrics),
        TimedHandler.of(raw.checksum(), metrics),
        TimedHandler.of(raw.compareAndSwap(), metrics),
        TimedHandler.of(raw.getKeyTtl(), metrics));
  }
}
