package dev.cairn.gateway.otlp;

/// The response to an export, in any protocol.
///
/// @param rejectedPoints of an export that was written
record Outcome(Code code, String message, long rejectedPoints) {
  /// The status in HTTP and in gRPC. Exporters retry only after the last two.
  enum Code {
    OK(200, 0),
    INVALID(400, 3),
    UNAUTHENTICATED(401, 16),
    NOT_FOUND(404, 12),
    WRONG_METHOD(405, 12),
    TOO_LARGE(413, 8),
    UNSUPPORTED(415, 12),
    TIMEOUT(504, 4),
    UNAVAILABLE(503, 14);

    final int http;
    final int grpc;

    Code(int http, int grpc) {
      this.http = http;
      this.grpc = grpc;
    }

    Outcome because(String message) {
      return new Outcome(this, message, 0);
    }
  }
}
