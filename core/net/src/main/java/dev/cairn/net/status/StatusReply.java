package dev.cairn.net.status;

import com.google.protobuf.ByteString;
import java.util.Objects;

/// The HTTP response of a route.
///
/// @param status the HTTP status code
/// @param contentType the Content-Type header, omitted when the body is empty
public record StatusReply(int status, String contentType, ByteString body) {
  /// Rejects nulls and status codes outside 200 to 599.
  public StatusReply {
    Objects.requireNonNull(contentType);
    Objects.requireNonNull(body);
    if (status < 200 || status > 599) {
      throw new IllegalArgumentException("HTTP status " + status + " is not in 200..599");
    }
  }

  /// Creates a reply with a UTF-8 body.
  public StatusReply(int status, String contentType, String body) {
    this(status, contentType, ByteString.copyFromUtf8(body));
  }

  /// Plain text.
  public static StatusReply text(int status, String body) {
    return new StatusReply(status, "text/plain; charset=utf-8", body);
  }

  /// 200 with a JSON document.
  public static StatusReply json(String document) {
    return new StatusReply(200, "application/json", document);
  }

  /// 200 without a body.
  public static StatusReply empty() {
    return text(200, "");
  }

  /// The body as UTF-8 text.
  public String text() {
    return body.toStringUtf8();
  }
}
