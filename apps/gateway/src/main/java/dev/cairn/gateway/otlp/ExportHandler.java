package dev.cairn.gateway.otlp;

import dev.cairn.gateway.otlp.Outcome.Code;
import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.handler.codec.http.DefaultFullHttpResponse;
import io.netty.handler.codec.http.HttpContent;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpObject;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.codec.http.LastHttpContent;
import java.util.Locale;
import java.util.Objects;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// Serves the requests of one HTTP/1 connection, one at a time, or that of one HTTP/2 stream.
///
/// The body of a refused request is read and dropped, since many clients send all of it before they
/// look for a response. Confined to the event loop.
final class ExportHandler extends SimpleChannelInboundHandler<HttpObject> {
  /// For the arrival of a request, and again for its write.
  private static final int TIMEOUT_SECONDS = 30;

  private final Exports exports;
  private final boolean isStream;
  private final Runnable onRequest;
  private @Nullable Exchange current;

  ExportHandler(Exports exports, boolean isStream, Runnable onRequest) {
    this.exports = exports;
    this.isStream = isStream;
    this.onRequest = onRequest;
  }

  @Override
  protected void channelRead0(ChannelHandlerContext context, HttpObject part) {
    if (!context.channel().isActive()) {
      return;
    }
    if (part instanceof HttpRequest request) {
      // The client does not wait for its responses, or does not read them.
      if (current != null || !context.channel().isWritable()) {
        var _ = context.close();
        return;
      }
      onRequest.run();
      current = new Exchange(context, request);
    }
    if (current != null) {
      current.read(part);
    }
  }

  @Override
  public void channelInactive(ChannelHandlerContext context) {
    if (current != null) {
      current.end();
    }
    context.fireChannelInactive();
  }

  @Override
  public void exceptionCaught(ChannelHandlerContext context, Throwable failure) {
    OtlpSource.closeAfter(failure, context, exports);
  }

  private final class Exchange {
    private final ChannelHandlerContext context;
    private final @Nullable Protocol declared;
    private final Protocol protocol;
    private Exports.@Nullable Body body;
    private @Nullable Outcome refusal;
    private @Nullable Future<?> timer;
    private boolean hasResponded;

    Exchange(ChannelHandlerContext context, HttpRequest request) {
      this.context = context;
      var named = Protocol.of(request.headers().get(HttpHeaderNames.CONTENT_TYPE, ""));
      this.declared = named == Protocol.GRPC && !isStream ? null : named;
      this.protocol = Objects.requireNonNullElse(declared, Protocol.JSON);
    }

    void read(HttpObject part) {
      if (part.decoderResult().isFailure()) {
        abort(exports.invalid("invalid HTTP; check that both sides use TLS, or neither"));
        return;
      }
      if (part instanceof HttpRequest request) {
        begin(request);
      }
      if (part instanceof HttpContent content) {
        append(content.content());
      }
      if (part instanceof LastHttpContent) {
        finish();
      }
    }

    private void begin(HttpRequest request) {
      schedule(() -> abort(Code.TIMEOUT.because("the request has not arrived in time")));
      var encoding =
          request.headers().get(protocol.encodingHeader(), "identity").toLowerCase(Locale.ROOT);
      var reason = check(request, encoding);
      boolean isWaiting = HttpUtil.is100ContinueExpected(request);
      if (reason == null) {
        body =
            new Exports.Body(protocol, encoding, context.alloc().directBuffer(0, bodyBytesMax()));
        if (isWaiting) {
          var _ =
              context.writeAndFlush(
                  new DefaultFullHttpResponse(HttpVersion.HTTP_1_1, HttpResponseStatus.CONTINUE));
        }
      } else if (isWaiting) {
        abort(reason);
      } else {
        refuse(reason);
      }
    }

    private int bodyBytesMax() {
      return exports.bytesMax() + Protocol.GRPC_PREFIX_BYTES;
    }

    /// Returns null if the request has been admitted.
    private @Nullable Outcome check(HttpRequest request, String encoding) {
      if (!exports.isAuthorized(request.headers().get(HttpHeaderNames.AUTHORIZATION, ""))) {
        return Code.UNAUTHENTICATED.because("send the header 'authorization: Bearer TOKEN'");
      }
      if (!request.uri().split("\\?", -1)[0].equals(protocol.path())) {
        return Code.NOT_FOUND.because(
            "the gateway accepts only metrics, at %s, and no traces or logs"
                .formatted(protocol.path()));
      }
      if (!request.method().equals(HttpMethod.POST)) {
        return Code.WRONG_METHOD.because("use POST");
      }
      if (declared == null) {
        return exports.undecodable(
            Code.UNSUPPORTED,
            "the content type must be application/x-protobuf or application/json, or application/grpc over HTTP/2");
      }
      if (!Exports.ENCODINGS.contains(encoding)) {
        return exports.undecodable(
            Code.UNSUPPORTED, "the compression must be gzip, deflate or none");
      }
      if (HttpUtil.getContentLength(request, 0L) > bodyBytesMax()) {
        return exports.tooLarge();
      }
      return exports.admit();
    }

    private void append(ByteBuf bytes) {
      if (body == null) {
        return;
      }
      if (bytes.readableBytes() > body.bytes().maxWritableBytes()) {
        refuse(exports.tooLarge());
      } else {
        body.bytes().writeBytes(bytes);
      }
    }

    private void refuse(Outcome reason) {
      discardBody();
      refusal = reason;
      // A streaming call does not end its request first.
      if (protocol == Protocol.GRPC) {
        respond(reason, false);
      }
    }

    private void finish() {
      var whole = body;
      if (whole != null) {
        body = null;
        schedule(() ->
            complete(Code.UNAVAILABLE.because("Cairn has yet to store the export; retry later")));
        exports.submit(whole, this::completeLater);
      } else if (refusal != null) {
        complete(refusal);
      }
    }

    /// For any thread.
    private void completeLater(Outcome outcome) {
      try {
        context.executor().execute(() -> complete(outcome));
      } catch (RejectedExecutionException _) {
        // The port has been closed, with this connection.
      }
    }

    private void complete(Outcome outcome) {
      respond(outcome, false);
      end();
    }

    /// Responds and closes without waiting for the rest of the request.
    private void abort(Outcome outcome) {
      if (hasResponded) {
        var _ = context.close();
      }
      respond(Objects.requireNonNullElse(refusal, outcome), true);
      end();
    }

    private void respond(Outcome outcome, boolean isLast) {
      if (hasResponded) {
        return;
      }
      hasResponded = true;
      var response = protocol.response(outcome);
      HttpUtil.setKeepAlive(response, isStream || !isLast);
      context
          .writeAndFlush(response)
          .addListener(sent -> {
            if (isLast || !sent.isSuccess()) {
              var _ = context.close();
            }
          });
    }

    private void schedule(Runnable onTimeout) {
      cancelTimer();
      timer = context.executor().schedule(onTimeout, TIMEOUT_SECONDS, TimeUnit.SECONDS);
    }

    private void cancelTimer() {
      if (timer != null) {
        timer.cancel(false);
      }
    }

    private void discardBody() {
      if (body != null) {
        exports.discard(body);
        body = null;
      }
    }

    void end() {
      hasResponded = true;
      cancelTimer();
      discardBody();
      if (equals(current)) {
        current = null;
      }
    }
  }
}
