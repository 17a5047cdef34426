package dev.cairn.server.raw;

import dev.cairn.engine.replicated.Mutation;
import dev.cairn.engine.replicated.WriteCommand;
import dev.cairn.server.error.ErrorMapper;
import dev.cairn.server.handler.NamedHandler;
import dev.cairn.server.handler.ResponseCallback;
import java.util.List;
import kvproto.kvrpcpb.RawDeleteRequest;
import kvproto.kvrpcpb.RawDeleteResponse;
import org.jspecify.annotations.Nullable;

/// Handles RawDelete. Deleting a missing key succeeds.
final class RawDelete extends NamedHandler<RawDeleteRequest, RawDeleteResponse> {
  private final RawWriteExecutor writer;

  RawDelete(RawWriteExecutor writer) {
    super("raw_delete", RawDeleteRequest::getContext);
    this.writer = writer;
  }

  @Override
  public void handle(RawDeleteRequest request, ResponseCallback<RawDeleteResponse> callback) {
    String invalid = validate(request);
    var family = writer.rules().family(request.getCf());
    if (invalid != null || family == null) {
      callback.send(
          error(invalid != null ? invalid : writer.rules().unknownFamily(request.getCf())));
      return;
    }
    byte[] key = writer.rules().storedKey(request.getKey());
    var delete = new WriteCommand.Mutate(List.of(new Mutation.Delete(family, key)));
    writer.submit(request.getContext(), delete, result -> callback.send(toResponse(result)));
  }

  private @Nullable String validate(RawDeleteRequest request) {
    return writer.rules().validateWrite(name(), request.getContext(), request.getKey());
  }

  private static RawDeleteResponse toResponse(RawWriteResult result) {
    var error = result.regionError();
    return error == null
        ? RawDeleteResponse.getDefaultInstance()
        : RawDeleteResponse.newBuilder().setRegionError(ErrorMapper.regionError(error)).build();
  }

  private static RawDeleteResponse error(String text) {
    return RawDeleteResponse.newBuilder().setError(text).build();
  }
}
