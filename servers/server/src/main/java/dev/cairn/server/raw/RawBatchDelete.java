package dev.cairn.server.raw;

import com.google.protobuf.ByteString;
import dev.cairn.engine.replicated.Mutation;
import dev.cairn.engine.replicated.WriteCommand;
import dev.cairn.server.error.ErrorMapper;
import dev.cairn.server.handler.NamedHandler;
import dev.cairn.server.handler.ResponseCallback;
import java.util.ArrayList;
import kvproto.kvrpcpb.RawBatchDeleteRequest;
import kvproto.kvrpcpb.RawBatchDeleteResponse;
import org.jspecify.annotations.Nullable;

/// Handles RawBatchDelete: deletes keys of one Region atomically.
final class RawBatchDelete extends NamedHandler<RawBatchDeleteRequest, RawBatchDeleteResponse> {
  private final RawWriteExecutor writer;

  RawBatchDelete(RawWriteExecutor writer) {
    super("raw_batch_delete", RawBatchDeleteRequest::getContext);
    this.writer = writer;
  }

  @Override
  public void handle(
      RawBatchDeleteRequest request, ResponseCallback<RawBatchDeleteResponse> callback) {
    String invalid = validate(request);
    var family = writer.rules().family(request.getCf());
    if (invalid != null || family == null) {
      callback.send(
          error(invalid != null ? invalid : writer.rules().unknownFamily(request.getCf())));
      return;
    }
    if (request.getKeysCount() == 0) {
      callback.send(RawBatchDeleteResponse.getDefaultInstance());
      return;
    }
    var deletes = new ArrayList<Mutation>(request.getKeysCount());
    for (ByteString wireKey : request.getKeysList()) {
      byte[] key = writer.rules().storedKey(wireKey);
      deletes.add(new Mutation.Delete(family, key));
    }
    writer.submit(
        request.getContext(),
        new WriteCommand.Mutate(deletes),
        result -> callback.send(toResponse(result)));
  }

  private @Nullable String validate(RawBatchDeleteRequest request) {
    return writer.rules().validateWrites(name(), request.getContext(), request.getKeysList());
  }

  private static RawBatchDeleteResponse toResponse(RawWriteResult result) {
    var error = result.regionError();
    return error == null
        ? RawBatchDeleteResponse.getDefaultInstance()
        : RawBatchDeleteResponse.newBuilder()
            .setRegionError(ErrorMapper.regionError(error))
            .build();
  }

  private static RawBatchDeleteResponse error(String text) {
    return RawBatchDeleteResponse.newBuilder().setError(text).build();
  }
}
