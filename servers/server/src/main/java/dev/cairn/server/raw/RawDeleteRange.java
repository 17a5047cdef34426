package dev.cairn.server.raw;

import com.google.protobuf.ByteString;
import dev.cairn.engine.ColumnFamily;
import dev.cairn.engine.replicated.Mutation;
import dev.cairn.engine.replicated.WriteCommand;
import dev.cairn.server.error.ErrorMapper;
import dev.cairn.server.handler.NamedHandler;
import dev.cairn.server.handler.ResponseCallback;
import java.util.List;
import kvproto.kvrpcpb.Context;
import kvproto.kvrpcpb.RawDeleteRangeRequest;
import kvproto.kvrpcpb.RawDeleteRangeResponse;
import org.jspecify.annotations.Nullable;

/// Handles RawDeleteRange: deletes a range of one Region. An empty end key means the Region's end.
/// The deletion is atomic, except in API V1 if the range has many transactional keys, or is in
/// `lock` or `write`: that takes several writes.
final class RawDeleteRange extends NamedHandler<RawDeleteRangeRequest, RawDeleteRangeResponse> {
  private final RawWriteExecutor writer;

  RawDeleteRange(RawWriteExecutor writer) {
    super("raw_delete_range", RawDeleteRangeRequest::getContext);
    this.writer = writer;
  }

  @Override
  public void handle(
      RawDeleteRangeRequest request, ResponseCallback<RawDeleteRangeResponse> callback) {
    String invalid = validate(request);
    var family = writer.rules().family(request.getCf());
    if (invalid != null || family == null) {
      callback.send(
          error(invalid != null ? invalid : writer.rules().unknownFamily(request.getCf())));
      return;
    }
    byte[] start = writer.rules().storedKey(request.getStartKey());
    byte[] end = writer.rules().storedKey(request.getEndKey());
    delete(request.getContext(), family, start, end, callback);
  }

  private void delete(
      Context context,
      ColumnFamily family,
      byte[] start,
      byte[] end,
      ResponseCallback<RawDeleteRangeResponse> callback) {
    var delete = new WriteCommand.Mutate(List.of(new Mutation.DeleteRange(family, start, end)));
    writer.submit(
        context,
        delete,
        result -> {
          var last = result.resumeAfter();
          if (last == null || result.regionError() != null || writer.rules().mayEndEarly(context)) {
            callback.send(toResponse(result));
          } else {
            // Not the key after it, which can be outside the Region.
            delete(context, family, last.bytes(), end, callback);
          }
        });
  }

  private @Nullable String validate(RawDeleteRangeRequest request) {
    var rules = writer.rules();
    String invalid = rules.validateApiVersion(name(), request.getContext());
    if (invalid == null) {
      invalid = rules.validateRange(name(), request.getStartKey(), request.getEndKey());
    }
    // A deletion resumes after a stored key, which can be longer than any key of a client.
    if (invalid == null && !rules.mayEndEarly(request.getContext())) {
      invalid = rules.validateKeySize(request.getStartKey());
    }
    if (invalid == null) {
      invalid = rules.validateKeySize(request.getEndKey());
    }
    if (invalid == null && isBackwards(request)) {
      invalid = "invalid delete range command, the start key is greater than the end key";
    }
    return invalid;
  }

  private static boolean isBackwards(RawDeleteRangeRequest request) {
    return !request.getEndKey().isEmpty()
        && ByteString.unsignedLexicographicalComparator()
                .compare(request.getStartKey(), request.getEndKey())
            > 0;
  }

  private static RawDeleteRangeResponse toResponse(RawWriteResult result) {
    var error = result.regionError();
    var response = RawDeleteRangeResponse.newBuilder();
    if (error != null) {
      response.setRegionError(ErrorMapper.regionError(error));
    } else if (result.resumeAfter() != null) {
      response.setCairnResumeAfter(ByteString.copyFrom(result.resumeAfter().bytes()));
    }
    return response.build();
  }

  private static RawDeleteRangeResponse error(String text) {
    return RawDeleteRangeResponse.newBuilder().setError(text).build();
  }
}
