package dev.cairn.net.status;

import dev.cairn.base.env.Loops;
import dev.cairn.net.http.TidbSetConfig;
import dev.cairn.net.status.StatusRouter.Request;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.handler.codec.http.DefaultFullHttpResponse;
import io.netty.handler.codec.http.DefaultHttpHeadersFactory;
import io.netty.handler.codec.http.FullHttpRequest;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaderValues;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpHeadersFactory;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.codec.http.TooLongHttpHeaderException;
import io.netty.handler.codec.http.TooLongHttpLineException;
import io.netty.handler.ssl.SslHandler;
import io.netty.util.concurrent.Future;
import java.net.URI;
import java.net.URISyntaxException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Handles one HTTP connection to a [StatusServer]. Requests are served in order: inline if the
/// route does not block, otherwise on a virtual thread. Responses to pipelined requests are flushed
/// together. A client that is too slow to send or receive is disconnected.
///
/// Confined to the event loop.
final class StatusConnection extends SimpleChannelInboundHandler<FullHttpRequest> {
  private static final Logger log = LoggerFactory.getLogger(StatusConnection.class);

  /// How long the client may take to send a request or accept a response.
  private static final long IDLE_TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(30);

  /// The maximum number of pipelined requests awaiting a response.
  private static final int PIPELINED_MAX = 16;

  /// Response headers are generated here and need no validation.
  private static final HttpHeadersFactory RESPONSE_HEADERS =
      DefaultHttpHeadersFactory.headersFactory().withValidation(false);

  private final StatusRouter router;
  private final Loops loops;
  private final Runnable onRequest;
  private final Deque<Request> pending = new ArrayDeque<>();

  /// When the wait for the client began, on the clock of [#now].
  private long waitingSince;

  /// Whether a handler is running, which suspends the client's timeout.
  private boolean handlerRunning;

  private @Nullable Future<?> idleTimer;

  StatusConnection(StatusRouter router, Loops loops, Runnable onRequest) {
    this.onRequest = onRequest;
    this.router = router;
    this.loops = loops;
  }

  @Override
  public void channelActive(ChannelHandlerContext context) {
    waitingSince = now(context);
    scheduleIdleCheck(context, IDLE_TIMEOUT_NANOS);
    context.fireChannelActive();
  }

  @Override
  public void channelInactive(ChannelHandlerContext context) {
    if (idleTimer != null) {
      idleTimer.cancel(false);
    }
    context.fireChannelInactive();
  }

  private static long now(ChannelHandlerContext context) {
    return context.executor().ticker().nanoTime();
  }

  /// Uses one timer per connection, which is cheaper than one per request.
  private void scheduleIdleCheck(ChannelHandlerContext context, long nanos) {
    idleTimer = context.executor().schedule(() -> checkIdle(context), nanos, TimeUnit.NANOSECONDS);
  }

  private void checkIdle(ChannelHandlerContext context) {
    long left =
        handlerRunning ? IDLE_TIMEOUT_NANOS : waitingSince + IDLE_TIMEOUT_NANOS - now(context);
    if (left > 0) {
      scheduleIdleCheck(context, left);
    } else {
      var _ = context.close();
    }
  }

  @Override
  protected void channelRead0(ChannelHandlerContext context, FullHttpRequest request) {
    if (request.decoderResult().isFailure()) {
      rejectMalformed(context, request.decoderResult().cause());
      return;
    }
    Request parsed;
    try {
      parsed = parseRequest(context, request);
    } catch (URISyntaxException cause) {
      rejectMalformed(context, cause);
      return;
    }
    if (pending.size() >= PIPELINED_MAX) {
      var _ = context.close();
      return;
    }
    onRequest.run();
    pending.add(parsed);
    if (pending.size() == 1) {
      respond(context, parsed);
    }
  }

  private static Request parseRequest(ChannelHandlerContext context, FullHttpRequest request)
      throws URISyntaxException {
    var target = new URI(request.uri());
    var query = target.getRawQuery();
    return new Request(
        request.method().name(),
        target.getPath(),
        query == null ? "" : query,
        contentType(request.headers()),
        request.content().toString(StandardCharsets.UTF_8),
        TidbSetConfig.isSender(request.headers()::get),
        () -> visitor(context, request.headers()));
  }

  /// TiDB's `SET CONFIG` sends JSON without a content type. A web page can do that too, but its
  /// POST always has an Origin header.
  private static @Nullable String contentType(HttpHeaders headers) {
    var type = headers.get(HttpHeaderNames.CONTENT_TYPE);
    return type == null && !headers.contains(HttpHeaderNames.ORIGIN) ? "application/json" : type;
  }

  private static HttpCaller visitor(ChannelHandlerContext context, HttpHeaders headers) {
    var sslHandler = context.pipeline().get(SslHandler.class);
    return HttpCaller.of(
        context.channel().remoteAddress(),
        context.channel().localAddress(),
        headers::contains,
        sslHandler == null ? null : sslHandler.engine().getSession());
  }

  private void respond(ChannelHandlerContext context, Request parsed) {
    if (!router.isNonBlocking(parsed)) {
      handlerRunning = true;
      loops.spawn("status", () -> respondAsync(context, parsed));
      return;
    }
    var response = response(parsed, router.handle(parsed));
    if (context.channel().isWritable()) {
      context.write(response).addListener(ChannelFutureListener.CLOSE_ON_FAILURE);
      serveNext(context);
    } else {
      context.writeAndFlush(response).addListener(sent -> onWritten(context, sent.isSuccess()));
    }
  }

  @Override
  public void channelReadComplete(ChannelHandlerContext context) {
    context.flush();
    context.fireChannelReadComplete();
  }

  /// Runs on its own virtual thread.
  private void respondAsync(ChannelHandlerContext context, Request parsed) {
    boolean responded = false;
    try {
      var response = response(parsed, router.handle(parsed));
      context
          .executor()
          .execute(() -> {
            handlerRunning = false;
            waitingSince = now(context);
            context
                .writeAndFlush(response)
                .addListener(sent -> onWritten(context, sent.isSuccess()));
          });
      responded = true;
    } finally {
      if (!responded) {
        var _ = context.close();
      }
    }
  }

  /// Continues with the next request after a response was written, or closes on failure.
  private void onWritten(ChannelHandlerContext context, boolean success) {
    if (success) {
      serveNext(context);
      context.flush();
    } else {
      var _ = context.close();
    }
  }

  private void serveNext(ChannelHandlerContext context) {
    waitingSince = now(context);
    pending.remove();
    var nextRequest = pending.peek();
    if (nextRequest != null) {
      respond(context, nextRequest);
    }
  }

  private DefaultFullHttpResponse response(Request parsed, StatusReply reply) {
    var response = response(reply);
    if (reply.status() == HttpResponseStatus.METHOD_NOT_ALLOWED.code()) {
      response.headers().set(HttpHeaderNames.ALLOW, router.methods(parsed));
    }
    return response;
  }

  private static DefaultFullHttpResponse response(StatusReply reply) {
    var response =
        new DefaultFullHttpResponse(
            HttpVersion.HTTP_1_1,
            HttpResponseStatus.valueOf(reply.status()),
            Unpooled.wrappedBuffer(reply.body().asReadOnlyByteBuffer()),
            RESPONSE_HEADERS,
            RESPONSE_HEADERS);
    if (!reply.body().isEmpty()) {
      response.headers().set(HttpHeaderNames.CONTENT_TYPE, reply.contentType());
    }
    response.headers().set(HttpHeaderNames.CONTENT_LENGTH, reply.body().size());
    return response;
  }

  /// Responds with an error and closes, because input after a malformed request cannot be parsed.
  private static void rejectMalformed(ChannelHandlerContext context, Throwable cause) {
    int status =
        switch (cause) {
          case TooLongHttpLineException _ -> 414;
          case TooLongHttpHeaderException _ -> 431;
          default -> 400;
        };
    var response = response(StatusReply.text(status, "bad request: " + cause.getMessage() + "\n"));
    response.headers().set(HttpHeaderNames.CONNECTION, HttpHeaderValues.CLOSE);
    var _ = context.writeAndFlush(response);
  }

  /// Logs only at debug level: broken client connections are routine.
  @Override
  public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
    log.atDebug()
        .addKeyValue("from", context.channel().remoteAddress())
        .addKeyValue("reason", cause)
        .log("status port connection failed");
    var _ = context.close();
  }
}
