package dev.cairn.server.raw;

import dev.cairn.engine.replicated.Mutation;
import dev.cairn.engine.replicated.WriteCommand;
import dev.cairn.server.error.ErrorMapper;
import dev.cairn.server.handler.NamedHandler;
import dev.cairn.server.handler.ResponseCallback;
import java.util.List;
import kvproto.kvrpcpb.RawPutRequest;
import kvproto.kvrpcpb.RawPutResponse;
import org.jspecify.annotations.Nullable;

/// Handles RawPut, with or without a TTL.
final class RawPut extends NamedHandler<RawPutRequest, RawPutResponse> {
  private final RawWriteExecutor writer;

  RawPut(RawWriteExecutor writer) {
    super("raw_put", RawPutRequest::getContext);
    this.writer = writer;
  }

  @Override
  public void handle(RawPutRequest request, ResponseCallback<RawPutResponse> callback) {
    String invalid = validate(request);
    var family = writer.rules().family(request.getCf());
    if (invalid != null || family == null) {
      callback.send(
          error(invalid != null ? invalid : writer.rules().unknownFamily(request.getCf())));
      return;
    }
    var rules = writer.rules();
    byte[] key = rules.storedKey(request.getKey());
    byte[] value =
        rules.storedValue(request.getValue(), request.getTtl(), rules.clock().wallMillis());
    var put = new WriteCommand.Mutate(List.of(new Mutation.Put(family, key, value)));
    writer.submit(request.getContext(), put, result -> callback.send(toResponse(result)));
  }

  private @Nullable String validate(RawPutRequest request) {
    var rules = writer.rules();
    String invalid = rules.validateWrite(name(), request.getContext(), request.getKey());
    return invalid != null ? invalid : rules.validateTtl(request.getTtl());
  }

  private static RawPutResponse toResponse(RawWriteResult result) {
    if (result.rejection() != null) {
      return error(result.rejection());
    }
    var error = result.regionError();
    return error == null
        ? RawPutResponse.getDefaultInstance()
        : RawPutResponse.newBuilder().setRegionError(ErrorMapper.regionError(error)).build();
  }

  private static RawPutResponse error(String text) {
    return RawPutResponse.newBuilder().setError(text).build();
  }
}
