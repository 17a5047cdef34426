package dev.cairn.dashboard;

import com.fasterxml.jackson.annotation.JsonUnwrapped;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.linecorp.armeria.common.HttpData;
import com.linecorp.armeria.common.HttpHeaderNames;
import com.linecorp.armeria.common.HttpResponse;
import com.linecorp.armeria.common.HttpStatus;
import com.linecorp.armeria.common.MediaType;
import com.linecorp.armeria.common.ResponseHeaders;
import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.ErrorCode;
import dev.cairn.net.json.Json;
import java.util.List;
import java.util.Map;

/// Writes the API's responses.
final class JsonResponses {
  /// What every successful response says about its source.
  ///
  /// @param leader the name of the member that answered
  /// @param members where the page can turn if its member stops answering
  /// @param storeNames by store id, for the stores that have one
  record Meta(
      long time,
      String clusterId,
      String version,
      String leader,
      boolean redacted,
      boolean apiV2,
      List<MemberUrl> members,
      Map<Long, String> storeNames) {}

  record MemberUrl(String name, String url) {}

  private record Success(Meta meta, @JsonUnwrapped Record view) {}

  private record Failure(String error) {}

  private JsonResponses() {}

  static HttpResponse ok(Meta meta, Record view) {
    return respond(HttpStatus.OK, new Success(meta, view));
  }

  static HttpResponse error(HttpStatus status, String message) {
    return respond(status, new Failure(message));
  }

  private static HttpResponse respond(HttpStatus status, Record body) {
    var headers =
        ResponseHeaders.builder(status)
            .contentType(MediaType.JSON_UTF_8)
            .set(HttpHeaderNames.CACHE_CONTROL, "no-store");
    try {
      return HttpResponse.of(headers.build(), HttpData.wrap(Json.MAPPER.writeValueAsBytes(body)));
    } catch (JsonProcessingException e) {
      throw new CairnException(ErrorCode.BUG, "cannot serialize the response as JSON", e);
    }
  }
}
