package dev.cairn.server.feature.function;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.ErrorCode;
import dev.cairn.engine.ColumnFamily;
import dev.cairn.engine.replicated.RawFormat;
import dev.cairn.functions.run.CallOutcome;
import dev.cairn.server.error.ErrorMapper;
import dev.cairn.server.handler.Cost.Work;
import dev.cairn.server.handler.KeyPrefix;
import dev.cairn.server.handler.RequestHandler;
import dev.cairn.server.handler.ResponseCallback;
import dev.cairn.server.handler.Rpc;
import dev.cairn.server.raw.ExpiredPairRemover;
import dev.cairn.server.raw.RawWriteExecutor;
import kvproto.cairnpb.FunctionCall;
import kvproto.cairnpb.FunctionResult;
import kvproto.kvrpcpb.Context;
import kvproto.kvrpcpb.RawCoprocessorRequest;
import kvproto.kvrpcpb.RawCoprocessorResponse;
import kvproto.tikvpb.BatchCommandsRequest.Request;
import kvproto.tikvpb.BatchCommandsResponse.Response;
import org.jspecify.annotations.Nullable;

/// Handles RawCoprocessor, which calls a function.
record RawCoprocessor(
    RawWriteExecutor writer, FunctionExtension functions, ExpiredPairRemover remover)
    implements RequestHandler<RawCoprocessorRequest, RawCoprocessorResponse> {
  static final Rpc<RawCoprocessor, RawCoprocessorRequest, RawCoprocessorResponse> ROW =
      Rpc.named("RawCoprocessor", (RawCoprocessor handler) -> handler)
          .reads((scope, call) -> scope.ranges(call.getRangesList(), false))
          .withReadOnlyForm(RawCoprocessor::readOnly)
          .withKind(Rpc.Kind.WRITE)
          .batched(Request::getRawCoprocessor, Response.Builder::setRawCoprocessor)
          .withWork(RawCoprocessor::work);

  private static final int RANGES_MAX = 1_024;
  private static final int REQUEST_ID_BYTES_MAX = 64;

  @Override
  public String name() {
    return "raw_coprocessor";
  }

  @Override
  public Context context(RawCoprocessorRequest request) {
    return request.getContext();
  }

  @Override
  public void handle(
      RawCoprocessorRequest request, ResponseCallback<RawCoprocessorResponse> callback) {
    FunctionCall input;
    try {
      input = FunctionCall.parseFrom(request.getData());
    } catch (InvalidProtocolBufferException _) {
      callback.send(
          RawCoprocessorResponse.newBuilder()
              .setError("data is not a cairnpb.FunctionCall")
              .build());
      return;
    }
    var invalid = validate(request, input);
    if (invalid != null) {
      callback.send(RawCoprocessorResponse.newBuilder().setError(invalid).build());
      return;
    }
    var busy = writer.kv().redirect(request.getContext().getRegionId());
    if (busy != null) {
      callback.send(toResponse(new CallOutcome.Refused(busy)));
      return;
    }
    var expired = new ExpiredPairRemover.Skipped(writer.rules().nowSeconds());
    functions.call(
        request,
        input,
        callback::isCancelled,
        key -> {
          if (!expired.isFull()) {
            expired.add(key.bytes());
          }
        },
        outcome -> {
          remover.remove(request.getContext(), ColumnFamily.DEFAULT, expired);
          callback.send(toResponse(outcome));
        });
  }

  private @Nullable String validate(RawCoprocessorRequest request, FunctionCall input) {
    var rules = writer.rules();
    var invalid = rules.validateApiVersion(name(), request.getContext());
    if (invalid != null) {
      return invalid;
    }
    if (request.getRangesCount() == 0 || request.getRangesCount() > RANGES_MAX) {
      return "a call needs 1 to " + RANGES_MAX + " keys or ranges, not " + request.getRangesCount();
    }
    if (input.getRequestId().size() > REQUEST_ID_BYTES_MAX) {
      return "a request id has at most " + REQUEST_ID_BYTES_MAX + " bytes";
    }
    if (input.getCopiedReceiptsCount() > 0 && request.getContext().getCairnFenceToken() == 0) {
      return "only the replicator of a standby can store receipts";
    }
    var first = request.getRanges(0).getStartKey();
    for (var range : request.getRangesList()) {
      invalid = validateRange(first, range.getStartKey(), range.getEndKey());
      if (invalid != null) {
        return invalid;
      }
    }
    // The first key becomes part of the receipt's key.
    return input.getRequestId().isEmpty() ? null : rules.validateKeySize(first);
  }

  private @Nullable String validateRange(ByteString first, ByteString start, ByteString end) {
    if (!end.isEmpty() && ByteString.unsignedLexicographicalComparator().compare(start, end) >= 0) {
      return "the start of a range must be less than its end";
    }
    var invalid = writer.rules().validateRange(name(), start, end);
    return invalid == null
            && writer.rules().format() == RawFormat.V2
            && !first.startsWith(start.substring(0, KeyPrefix.KEYSPACE_BYTES))
        ? "the keys of a call must lie in one keyspace"
        : invalid;
  }

  private static RawCoprocessorResponse toResponse(CallOutcome outcome) {
    var response = RawCoprocessorResponse.newBuilder();
    switch (outcome) {
      case CallOutcome.Returned(var result) -> response.setData(result.toByteString());
      case CallOutcome.Failed(var reason, var costs) ->
          response
              .setError(reason.isEmpty() ? "it failed without a message" : reason)
              .setData(costs.toByteString());
      case CallOutcome.Refused(var error) ->
          response.setRegionError(ErrorMapper.regionError(error));
    }
    return response.build();
  }

  private static @Nullable RawCoprocessorRequest readOnly(RawCoprocessorRequest call) {
    try {
      var input = FunctionCall.newBuilder().mergeFrom(call.getData()).setReadOnly(true).build();
      return call.toBuilder().setData(input.toByteString()).build();
    } catch (InvalidProtocolBufferException _) {
      return null;
    }
  }

  private static Work work(RawCoprocessorResponse response) {
    try {
      var costs = FunctionResult.parseFrom(response.getData());
      return new Work(costs.getReadBytes(), costs.getWrittenBytes(), costs.getCpuNanos());
    } catch (InvalidProtocolBufferException e) {
      throw new CairnException(ErrorCode.BUG, "a function's response holds no FunctionResult", e);
    }
  }
}
