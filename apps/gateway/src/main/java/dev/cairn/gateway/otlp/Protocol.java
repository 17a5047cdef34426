package dev.cairn.gateway.otlp;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.google.common.net.PercentEscaper;
import com.google.rpc.Status;
import io.netty.buffer.Unpooled;
import io.netty.handler.codec.http.DefaultFullHttpResponse;
import io.netty.handler.codec.http.FullHttpResponse;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpVersion;
import io.opentelemetry.proto.collector.metrics.v1.ExportMetricsServiceResponse;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/// The forms of OTLP, with their responses. An export over gRPC is one POST with one framed message
/// in each direction.
enum Protocol {
  GRPC("application/grpc"),
  PROTOBUF("application/x-protobuf"),
  JSON("application/json");

  /// A flag for compression, and the length.
  static final int GRPC_PREFIX_BYTES = 5;

  private static final int RETRY_AFTER_SECONDS = 1;
  private static final PercentEscaper GRPC_MESSAGE = new PercentEscaper(" '.,:;/=-_()", false);

  private final String contentType;

  Protocol(String contentType) {
    this.contentType = contentType;
  }

  static @Nullable Protocol of(String contentType) {
    return switch (contentType.split(";", -1)[0].strip().toLowerCase(Locale.ROOT)) {
      case "application/grpc", "application/grpc+proto" -> GRPC;
      case "application/x-protobuf" -> PROTOBUF;
      case "application/json" -> JSON;
      default -> null;
    };
  }

  String path() {
    return this == GRPC
        ? "/opentelemetry.proto.collector.metrics.v1.MetricsService/Export"
        : "/v1/metrics";
  }

  String encodingHeader() {
    return this == GRPC ? "grpc-encoding" : "content-encoding";
  }

  FullHttpResponse response(Outcome outcome) {
    var response =
        switch (this) {
          case GRPC -> grpc(outcome);
          case PROTOBUF -> http(outcome, protobuf(outcome));
          case JSON -> http(outcome, json(outcome));
        };
    response.headers().set(HttpHeaderNames.CONTENT_TYPE, contentType);
    return response;
  }

  private static FullHttpResponse grpc(Outcome outcome) {
    var response =
        new DefaultFullHttpResponse(HttpVersion.HTTP_1_1, HttpResponseStatus.OK, Unpooled.buffer());
    response.headers().set("grpc-accept-encoding", "gzip,deflate");
    if (outcome.code() == Outcome.Code.OK) {
      var message = protobuf(outcome);
      response.content().writeByte(0).writeInt(message.length).writeBytes(message);
      response.trailingHeaders().setInt("grpc-status", 0);
    } else {
      response
          .headers()
          .setInt("grpc-status", outcome.code().grpc)
          .set("grpc-message", GRPC_MESSAGE.escape(outcome.message().strip()));
    }
    return response;
  }

  private static FullHttpResponse http(Outcome outcome, byte[] body) {
    var response =
        new DefaultFullHttpResponse(
            HttpVersion.HTTP_1_1,
            HttpResponseStatus.valueOf(outcome.code().http),
            Unpooled.wrappedBuffer(body));
    var headers = response.headers().setInt(HttpHeaderNames.CONTENT_LENGTH, body.length);
    switch (outcome.code()) {
      case UNAVAILABLE -> headers.setInt(HttpHeaderNames.RETRY_AFTER, RETRY_AFTER_SECONDS);
      case UNAUTHENTICATED -> headers.set(HttpHeaderNames.WWW_AUTHENTICATE, "Bearer");
      case WRONG_METHOD -> headers.set(HttpHeaderNames.ALLOW, "POST");
      default -> {}
    }
    return response;
  }

  private static byte[] protobuf(Outcome outcome) {
    if (outcome.code() != Outcome.Code.OK) {
      return Status.newBuilder()
          .setCode(outcome.code().grpc)
          .setMessage(outcome.message())
          .build()
          .toByteArray();
    }
    var response = ExportMetricsServiceResponse.newBuilder();
    if (outcome.rejectedPoints() > 0) {
      response
          .getPartialSuccessBuilder()
          .setRejectedDataPoints(outcome.rejectedPoints())
          .setErrorMessage(outcome.message());
    }
    return response.build().toByteArray();
  }

  private static byte[] json(Outcome outcome) {
    var body = JsonNodeFactory.instance.objectNode();
    if (outcome.code() != Outcome.Code.OK) {
      body.put("code", outcome.code().grpc).put("message", outcome.message());
    } else if (outcome.rejectedPoints() > 0) {
      body.putObject("partialSuccess")
          .put("rejectedDataPoints", Long.toString(outcome.rejectedPoints()))
          .put("errorMessage", outcome.message());
    }
    return body.toString().getBytes(UTF_8);
  }
}
