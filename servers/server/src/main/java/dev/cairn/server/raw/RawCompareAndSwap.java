package dev.cairn.server.raw;

import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.ErrorCode;
import dev.cairn.engine.replicated.WriteCommand;
import dev.cairn.engine.replicated.WriteOutcome;
import dev.cairn.rpc.channel.WireBytes;
import dev.cairn.server.error.ErrorMapper;
import dev.cairn.server.handler.NamedHandler;
import dev.cairn.server.handler.ResponseCallback;
import kvproto.kvrpcpb.RawCASRequest;
import kvproto.kvrpcpb.RawCASResponse;
import org.jspecify.annotations.Nullable;

/// Handles RawCompareAndSwap. An expired value counts as absent. The response always carries the
/// previous value.
final class RawCompareAndSwap extends NamedHandler<RawCASRequest, RawCASResponse> {
  private final RawWriteExecutor writer;

  RawCompareAndSwap(RawWriteExecutor writer) {
    super("raw_compare_and_swap", RawCASRequest::getContext);
    this.writer = writer;
  }

  @Override
  public void handle(RawCASRequest request, ResponseCallback<RawCASResponse> callback) {
    String invalid = validate(request);
    var family = writer.rules().family(request.getCf());
    if (invalid != null || family == null) {
      String text = invalid != null ? invalid : writer.rules().unknownFamily(request.getCf());
      callback.send(RawCASResponse.newBuilder().setError(text).build());
      return;
    }
    var rules = writer.rules();
    long now = rules.clock().wallMillis();
    byte[] key = rules.storedKey(request.getKey());
    byte[] value = rules.storedValue(request.getValue(), request.getTtl(), now);
    byte[] expected =
        request.getPreviousNotExist() ? null : WireBytes.of(request.getPreviousValue());
    writer.submit(
        request.getContext(),
        new WriteCommand.CompareAndSwap(
            family, key, expected, value, rules.format(), RawRules.seconds(now)),
        result -> callback.send(toResponse(result)));
  }

  private @Nullable String validate(RawCASRequest request) {
    var rules = writer.rules();
    String invalid = rules.validateWrite(name(), request.getContext(), request.getKey());
    if (invalid == null) {
      invalid = rules.validateTtl(request.getTtl());
    }
    if (invalid == null && request.getDelete()) {
      invalid = "compare and swap with delete is not supported: swap to an empty value, or delete";
    }
    return invalid;
  }

  private static RawCASResponse toResponse(RawWriteResult result) {
    if (result.rejection() != null) {
      return RawCASResponse.newBuilder().setError(result.rejection()).build();
    }
    return switch (result.outcome()) {
      case WriteOutcome.Refused(var error) ->
          RawCASResponse.newBuilder().setRegionError(ErrorMapper.regionError(error)).build();
      case WriteOutcome.Swapped(var swapped, var previous) -> {
        var response = RawCASResponse.newBuilder().setSucceed(swapped);
        yield previous == null
            ? response.setPreviousNotExist(true).build()
            : response.setPreviousValue(WireBytes.wrap(previous)).build();
      }
      case WriteOutcome.Applied() ->
          throw new CairnException(
              ErrorCode.BUG, "a compare-and-swap completed with the outcome of a put");
    };
  }
}
