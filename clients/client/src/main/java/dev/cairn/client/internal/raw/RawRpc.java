package dev.cairn.client.internal.raw;

import dev.cairn.client.routing.CallLimiter;
import io.grpc.MethodDescriptor;
import java.util.List;
import java.util.function.Function;
import java.util.function.Predicate;
import kvproto.errorpb.Error;
import kvproto.kvrpcpb.KvPair;
import kvproto.kvrpcpb.RawBatchDeleteRequest;
import kvproto.kvrpcpb.RawBatchDeleteResponse;
import kvproto.kvrpcpb.RawBatchGetRequest;
import kvproto.kvrpcpb.RawBatchGetResponse;
import kvproto.kvrpcpb.RawBatchPutRequest;
import kvproto.kvrpcpb.RawBatchPutResponse;
import kvproto.kvrpcpb.RawCASRequest;
import kvproto.kvrpcpb.RawCASResponse;
import kvproto.kvrpcpb.RawCoprocessorRequest;
import kvproto.kvrpcpb.RawCoprocessorResponse;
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
import kvproto.tikvpb.TikvGrpc;
import org.jspecify.annotations.Nullable;

/// A raw RPC method, and where its responses carry errors.
///
/// @param isWrite false if the request is always safe to repeat after a lost response
/// @param error extracts the error that is no Region error; empty for none
/// @param <Q> the request type
/// @param <R> the response type
public record RawRpc<Q, R>(
    MethodDescriptor<Q, R> method,
    boolean isWrite,
    Predicate<R> hasRegionError,
    Function<R, Error> regionError,
    Function<R, String> error) {
  static final RawRpc<RawGetRequest, RawGetResponse> GET =
      new RawRpc<>(
          TikvGrpc.getRawGetMethod(),
          false,
          RawGetResponse::hasRegionError,
          RawGetResponse::getRegionError,
          RawGetResponse::getError);
  static final RawRpc<RawGetKeyTTLRequest, RawGetKeyTTLResponse> GET_TTL =
      new RawRpc<>(
          TikvGrpc.getRawGetKeyTTLMethod(),
          false,
          RawGetKeyTTLResponse::hasRegionError,
          RawGetKeyTTLResponse::getRegionError,
          RawGetKeyTTLResponse::getError);
  static final RawRpc<RawBatchGetRequest, RawBatchGetResponse> BATCH_GET =
      new RawRpc<>(
          TikvGrpc.getRawBatchGetMethod(),
          false,
          RawBatchGetResponse::hasRegionError,
          RawBatchGetResponse::getRegionError,
          response -> errorIn(response.getPairsList()));
  static final RawRpc<RawScanRequest, RawScanResponse> SCAN =
      new RawRpc<>(
          TikvGrpc.getRawScanMethod(),
          false,
          RawScanResponse::hasRegionError,
          RawScanResponse::getRegionError,
          response -> errorIn(response.getKvsList()));
  static final RawRpc<RawPutRequest, RawPutResponse> PUT =
      new RawRpc<>(
          TikvGrpc.getRawPutMethod(),
          true,
          RawPutResponse::hasRegionError,
          RawPutResponse::getRegionError,
          RawPutResponse::getError);
  static final RawRpc<RawBatchPutRequest, RawBatchPutResponse> BATCH_PUT =
      new RawRpc<>(
          TikvGrpc.getRawBatchPutMethod(),
          true,
          RawBatchPutResponse::hasRegionError,
          RawBatchPutResponse::getRegionError,
          RawBatchPutResponse::getError);
  static final RawRpc<RawCASRequest, RawCASResponse> COMPARE_AND_SWAP =
      new RawRpc<>(
          TikvGrpc.getRawCompareAndSwapMethod(),
          true,
          RawCASResponse::hasRegionError,
          RawCASResponse::getRegionError,
          RawCASResponse::getError);
  static final RawRpc<RawDeleteRequest, RawDeleteResponse> DELETE =
      new RawRpc<>(
          TikvGrpc.getRawDeleteMethod(),
          true,
          RawDeleteResponse::hasRegionError,
          RawDeleteResponse::getRegionError,
          RawDeleteResponse::getError);
  static final RawRpc<RawBatchDeleteRequest, RawBatchDeleteResponse> BATCH_DELETE =
      new RawRpc<>(
          TikvGrpc.getRawBatchDeleteMethod(),
          true,
          RawBatchDeleteResponse::hasRegionError,
          RawBatchDeleteResponse::getRegionError,
          RawBatchDeleteResponse::getError);
  static final RawRpc<RawDeleteRangeRequest, RawDeleteRangeResponse> DELETE_RANGE =
      new RawRpc<>(
          TikvGrpc.getRawDeleteRangeMethod(),
          true,
          RawDeleteRangeResponse::hasRegionError,
          RawDeleteRangeResponse::getRegionError,
          RawDeleteRangeResponse::getError);

  static RawRpc<RawCoprocessorRequest, RawCoprocessorResponse> function(boolean isWrite) {
    return new RawRpc<>(
        TikvGrpc.getRawCoprocessorMethod(),
        isWrite,
        RawCoprocessorResponse::hasRegionError,
        RawCoprocessorResponse::getRegionError,
        RawCoprocessorResponse::getError);
  }

  private static String errorIn(List<KvPair> pairs) {
    for (var pair : pairs) {
      if (pair.hasError()) {
        var abort = pair.getError().getAbort();
        return abort.isEmpty() ? "key error: " + pair.getError() : abort;
      }
    }
    return "";
  }

  /// The Region error of a response, or null.
  @Nullable Error regionErrorOf(R response) {
    return hasRegionError.test(response) ? regionError.apply(response) : null;
  }

  /// The limit that its requests count towards.
  CallLimiter.Kind kind(RawCall call, CallLimiter limiter) {
    if (method.equals(TikvGrpc.getRawCoprocessorMethod())) {
      return limiter.functionKind(call.name);
    }
    if (isWrite) {
      return equals(BATCH_PUT) || equals(BATCH_DELETE) || equals(DELETE_RANGE)
          ? CallLimiter.Kind.BATCH
          : CallLimiter.Kind.WRITE;
    }
    return equals(SCAN) || equals(BATCH_GET) ? CallLimiter.Kind.SCAN : CallLimiter.Kind.READ;
  }
}
