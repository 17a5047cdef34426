package dev.cairn.net.status;

import dev.cairn.base.env.Loops;
import dev.cairn.net.status.StatusPages.Question;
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
  private static final Logger LOG = LoggerFactory.getLogger(StatusConnection.class);

  /// How long the client may take to send a request or accept a response.
  private static final long PATIENCE_NANOS = TimeUnit.SECONDS.toNanos(30);

  /// The maximum number of pipelined requests awaiting a response.
  private static final int ASKED_MAX = 16;

  /// Response headers are generated here and need no validation.
  private static final HttpHeadersFactory OWN_HEADERS =
      DefaultHttpHeadersFactory.headersFactory().withValidation(false);

  private final StatusPages pages;
  private final Loops loops;
  private final Deque<Question> asked = new ArrayDeque<>();

  /// When the wait for the client began, on the clock of [#now].
  private long waitingSince;

  /// Whether a handler is running, which suspends the client's timeout.
  private boolean isWorking;

  private @Nullable Future<?> patience;

  StatusConnection(StatusPages pages, Loops loops) {
    this.pages = pages;
    this.loops = loops;
  }

  @Override
  public void channelActive(ChannelHandlerContext context) {
    waitingSince = now(context);
    checkIn(context, PATIENCE_NANOS);
    context.fireChannelActive();
  }

  @Override
  public void channelInactive(ChannelHandlerContext context) {
    if (patience != null) {
      patience.cancel(false);
    }
    context.fireChannelInactive();
  }

  private static long now(ChannelHandlerContext context) {
    return context.executor().ticker().nanoTime();
  }

  /// Uses one timer per connection, which is cheaper than one per request.
  private void checkIn(ChannelHandlerContext context, long nanos) {
    patience = context.executor().schedule(() -> check(context), nanos, TimeUnit.NANOSECONDS);
  }

  private void check(ChannelHandlerContext context) {
    long left = isWorking ? PATIENCE_NANOS : waitingSince + PATIENCE_NANOS - now(context);
    if (left > 0) {
      checkIn(context, left);
    } else {
      var _ = context.close();
    }
  }

  @Override
  protected void channelRead0(ChannelHandlerContext context, FullHttpRequest request) {
    if (request.decoderResult().isFailure()) {
      refuse(context, request.decoderResult().cause());
      return;
    }
    Question question;
    try {
      question = question(context, request);
    } catch (URISyntaxException wrong) {
      refuse(context, wrong);
      return;
    }
    if (asked.size() >= ASKED_MAX) {
      var _ = context.close();
      return;
    }
    asked.add(question);
    if (asked.size() == 1) {
      answer(context, question);
    }
  }

  private static Question question(ChannelHandlerContext context, FullHttpRequest request)
      throws URISyntaxException {
    var target = new URI(request.uri());
    var query = target.getRawQuery();
    return new Question(
        request.method().name(),
        target.getPath(),
        query == null ? "" : query,
        request.headers().get(HttpHeaderNames.CONTENT_TYPE),
        request.content().toString(StandardCharsets.UTF_8),
        () -> visitor(context, request.headers()));
  }

  private static Visitor visitor(ChannelHandlerContext context, HttpHeaders headers) {
    var secured = context.pipeline().get(SslHandler.class);
    return Visitor.of(
        context.channel().remoteAddress(),
        context.channel().localAddress(),
        headers::contains,
        secured == null ? null : secured.engine().getSession());
  }

  private void answer(ChannelHandlerContext context, Question question) {
    if (!pages.knows(question)) {
      isWorking = true;
      loops.spawn("status", () -> answerAside(context, question));
      return;
    }
    var response = response(question, pages.answer(question));
    if (context.channel().isWritable()) {
      context.write(response).addListener(ChannelFutureListener.CLOSE_ON_FAILURE);
      next(context);
    } else {
      context.writeAndFlush(response).addListener(sent -> taken(context, sent.isSuccess()));
    }
  }

  @Override
  public void channelReadComplete(ChannelHandlerContext context) {
    context.flush();
    context.fireChannelReadComplete();
  }

  /// Runs on its own virtual thread.
  private void answerAside(ChannelHandlerContext context, Question question) {
    boolean isAnswered = false;
    try {
      var response = response(question, pages.answer(question));
      context
          .executor()
          .execute(() -> {
            isWorking = false;
            waitingSince = now(context);
            context.writeAndFlush(response).addListener(sent -> taken(context, sent.isSuccess()));
          });
      isAnswered = true;
    } finally {
      if (!isAnswered) {
        var _ = context.close();
      }
    }
  }

  /// Continues with the next request after a response was written, or closes on failure.
  private void taken(ChannelHandlerContext context, boolean isTaken) {
    if (isTaken) {
      next(context);
      context.flush();
    } else {
      var _ = context.close();
    }
  }

  private void next(ChannelHandlerContext context) {
    waitingSince = now(context);
    asked.remove();
    var following = asked.peek();
    if (following != null) {
      answer(context, following);
    }
  }

  private DefaultFullHttpResponse response(Question question, StatusReply reply) {
    var response = response(reply);
    if (reply.status() == HttpResponseStatus.METHOD_NOT_ALLOWED.code()) {
      response.headers().set(HttpHeaderNames.ALLOW, pages.methods(question));
    }
    return response;
  }

  private static DefaultFullHttpResponse response(StatusReply reply) {
    var response =
        new DefaultFullHttpResponse(
            HttpVersion.HTTP_1_1,
            HttpResponseStatus.valueOf(reply.status()),
            Unpooled.wrappedBuffer(reply.body().asReadOnlyByteBuffer()),
            OWN_HEADERS,
            OWN_HEADERS);
    if (!reply.body().isEmpty()) {
      response.headers().set(HttpHeaderNames.CONTENT_TYPE, reply.contentType());
    }
    response.headers().set(HttpHeaderNames.CONTENT_LENGTH, reply.body().size());
    return response;
  }

  /// Responds with an error and closes, because input after a malformed request cannot be parsed.
  private static void refuse(ChannelHandlerContext context, Throwable wrong) {
    int status =
        switch (wrong) {
          case TooLongHttpLineException _ -> 414;
          case TooLongHttpHeaderException _ -> 431;
          default -> 400;
        };
    var response = response(StatusReply.text(status, "bad request: " + wrong.getMessage() + "\n"));
    response.headers().set(HttpHeaderNames.CONNECTION, HttpHeaderValues.CLOSE);
    var _ = context.writeAndFlush(response);
  }

  /// Logs only at debug level: broken client connections are routine.
  @Override
  public void exceptionCaught(ChannelHandlerContext context, Throwable broken) {
    LOG.atDebug()
        .addKeyValue("from", context.channel().remoteAddress())
        .addKeyValue("reason", broken)
        .log("status port connection failed");
    var _ = context.close();
  }
}
